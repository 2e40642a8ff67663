package io.stele.gateway.call;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.stele.gateway.port.UnreadAnswers;
import java.io.InputStream;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** All methods, by full name. */
public final class MethodTable {
    /** For messages that nobody looks at. */
    private static final MethodDescriptor.Marshaller<InputStream> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    };

    private final Map<String, Method<?, ?>> methods = new HashMap<>();
    private final Map<String, CallCounts> counts = new LinkedHashMap<>();
    private final Map<String, ServerMethodDefinition<?, ?>> definitions = new HashMap<>();
    private final Traffic traffic = new Traffic();
    private final boolean measures;
    private final Supplier<UnreadAnswers> unread;

    /**
     * {@code measures}: whether it is measured how long calls take; {@code unread}: of the connection whose call by
     * gRPC begins.
     */
    public MethodTable(boolean measures, Supplier<UnreadAnswers> unread) {
        this.measures = measures;
        this.unread = unread;
    }

    public Collection<CallCounts> counts() {
        return counts.values();
    }

    public CallCounts counts(Method<?, ?> method) {
        return counts.get(method.descriptor().getFullMethodName());
    }

    /** What went to and fro by gRPC; counts where gRPC's server is told of it. */
    public Traffic traffic() {
        return traffic;
    }

    public void addAll(List<Method<?, ?>> more) {
        for (Method<?, ?> method : more) {
            add(method);
        }
    }

    private <Q, R> void add(Method<Q, R> method) {
        String name = method.descriptor().getFullMethodName();
        methods.put(name, method);
        CallCounts callCounts = new CallCounts(method.descriptor(), measures);
        counts.put(name, callCounts);
        definitions.put(
                name,
                ServerMethodDefinition.create(
                        flushing(method.descriptor()), new GrpcCalls<>(method, callCounts, unread)));
    }

    /**
     * An only answer leaves with the end of its call, unless gRPC takes it for one of many. A long one is to leave
     * before, so that it can be seen how much of it has left. On the wire there is no difference.
     */
    private static <Q, R> MethodDescriptor<Q, R> flushing(MethodDescriptor<Q, R> descriptor) {
        MethodType type = descriptor.getType() == MethodType.UNARY ? MethodType.SERVER_STREAMING : descriptor.getType();
        return descriptor.toBuilder(
                        new Lenient<>(descriptor.getRequestMarshaller()), descriptor.getResponseMarshaller())
                .setType(type)
                .build();
    }

    /** Makes null of what is no message, so that it can be answered; gRPC would make an error of it in this server. */
    private record Lenient<Q>(MethodDescriptor.Marshaller<Q> strict) implements MethodDescriptor.Marshaller<Q> {
        @Override
        public InputStream stream(Q message) {
            return strict.stream(message);
        }

        @Override
        public Q parse(InputStream stream) {
            try {
                return strict.parse(stream);
            } catch (StatusRuntimeException e) {
                return null;
            }
        }
    }

    /** The method of this name, or null. */
    public Method<?, ?> find(String fullName) {
        return methods.get(fullName);
    }

    /** The same for gRPC. */
    public HandlerRegistry registry() {
        return new HandlerRegistry() {
            @Override
            public ServerMethodDefinition<?, ?> lookupMethod(String fullName, String authority) {
                ServerMethodDefinition<?, ?> definition = definitions.get(fullName);
                return definition == null ? refused(fullName) : definition;
            }
        };
    }

    /** One that is not there, in the words of etcd's gRPC. */
    private ServerMethodDefinition<?, ?> refused(String fullName) {
        String service = MethodDescriptor.extractFullServiceName(fullName);
        boolean isKnown = counts().stream().anyMatch(one -> one.service().equals(service));
        String text = isKnown
                ? "unknown method " + MethodDescriptor.extractBareMethodName(fullName) + " for service " + service
                : "unknown service " + service;
        MethodDescriptor<InputStream, InputStream> descriptor = MethodDescriptor.newBuilder(BYTES, BYTES)
                .setFullMethodName(fullName)
                .setType(MethodType.UNKNOWN)
                .build();
        return ServerMethodDefinition.create(descriptor, (call, headers) -> {
            call.close(Status.UNIMPLEMENTED.withDescription(text), new Metadata());
            return new ServerCall.Listener<>() {};
        });
    }
}
