package io.stele.gateway.wire;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.io.InputStream;

/** The marshaller of responses that are already encoded. */
public final class WireMarshaller implements MethodDescriptor.Marshaller<WireMessage> {
    private final Message prototype;

    private WireMarshaller(Message prototype) {
        this.prototype = prototype;
    }

    /** The default instance of the response type. */
    public Message prototype() {
        return prototype;
    }

    @Override
    public InputStream stream(WireMessage message) {
        return message;
    }

    @Override
    public WireMessage parse(InputStream stream) {
        throw new UnsupportedOperationException("answers are sent, not received");
    }

    /** The method's descriptor, with {@link WireMessage} as its response type. */
    public static <Q> MethodDescriptor<Q, WireMessage> of(MethodDescriptor<Q, ?> method) {
        var messages = (MethodDescriptor.PrototypeMarshaller<?>) method.getResponseMarshaller();
        return MethodDescriptor.<Q, WireMessage>newBuilder()
                .setType(method.getType())
                .setFullMethodName(method.getFullMethodName())
                .setRequestMarshaller(method.getRequestMarshaller())
                .setResponseMarshaller(new WireMarshaller((Message) messages.getMessagePrototype()))
                .build();
    }
}
