package io.stele.gateway.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.util.AsciiString;
import io.stele.gateway.call.CallCounts;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.MethodTable;
import java.util.HashMap;
import java.util.Map;

/** Finds the method of a request by its exact path, {@code /package.Service/Method}. */
final class Routes {
    /** A method with what each of its calls needs. */
    record Route<Q, R>(
            Method<Q, R> method, CallCounts counts, Parser<?> parser, Descriptor descriptor, Class<Q> requestType) {
        boolean takesOneRequest() {
            return method.descriptor().getType().clientSendsOneMessage();
        }

        /** What a call gets at a limit. etcd's clients open a stream again only after UNAVAILABLE. */
        Status refusal(Status status) {
            return takesOneRequest() ? status : Status.UNAVAILABLE.withDescription(status.getDescription());
        }
    }

    private final MethodTable methods;
    private final Map<AsciiString, Route<?, ?>> routes = new HashMap<>();

    Routes(MethodTable methods) {
        this.methods = methods;
        methods.all().forEach(this::add);
    }

    private <Q, R> void add(Method<Q, R> method) {
        var requests =
                (MethodDescriptor.PrototypeMarshaller<Q>) method.descriptor().getRequestMarshaller();
        Message prototype = (Message) requests.getMessagePrototype();
        // Unknown fields, if kept, would take a hundred times their length in heap.
        Parser<?> parser = DiscardUnknownFieldsParser.wrap(prototype.getParserForType());
        routes.put(
                new AsciiString("/" + method.descriptor().getFullMethodName()),
                new Route<>(
                        method,
                        methods.counts(method),
                        parser,
                        prototype.getDescriptorForType(),
                        requests.getMessageClass()));
    }

    /** The route of this path, or null. */
    Route<?, ?> find(CharSequence path) {
        return routes.get(AsciiString.of(path));
    }

    /** etcd's error for a path without a route. */
    Status unknown(String path) {
        int slash = path.lastIndexOf('/');
        if (!path.startsWith("/") || slash == 0) {
            return Status.UNIMPLEMENTED.withDescription("malformed method name: \"" + path + '"');
        }
        String service = path.substring(1, slash);
        boolean isKnown =
                methods.counts().stream().anyMatch(one -> one.service().equals(service));
        return Status.UNIMPLEMENTED.withDescription(
                isKnown
                        ? "unknown method " + path.substring(slash + 1) + " for service " + service
                        : "unknown service " + service);
    }
}
