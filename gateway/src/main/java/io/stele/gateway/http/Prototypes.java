package io.stele.gateway.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.stele.gateway.call.Method;
import io.stele.gateway.wire.WireMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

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

    /** The response as a message object, parsing it if it is already encoded. Printing JSON costs more than that. */
    static <R> Message plain(Method<?, R> method, R message) {
        if (message instanceof Message plain) {
            return plain;
        }
        try (InputStream stream = method.descriptor().getResponseMarshaller().stream(message)) {
            return response(method).newBuilderForType().mergeFrom(stream).build();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message) ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype();
    }
}
