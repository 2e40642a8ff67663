package io.stele.gateway.json;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.stele.gateway.call.Method;
import io.stele.gateway.wire.WireMarshaller;

/** Finds the default instances of a method's request and response types. */
final class Prototypes {
    private Prototypes() {}

    static Message request(Method<?, ?> method) {
        return prototype(method.descriptor().getRequestMarshaller());
    }

    /** The response type of a method whose responses are encoded directly. */
    static Message response(Method<?, ?> method) {
        return ((WireMarshaller) method.descriptor().getResponseMarshaller()).prototype();
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message) ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype();
    }
}
