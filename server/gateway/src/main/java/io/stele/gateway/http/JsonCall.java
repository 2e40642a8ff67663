package io.stele.gateway.http;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.stele.gateway.call.CallCounts;
import io.stele.gateway.call.Callers;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.json.Json;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.TraceParent;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.ChannelCaller;
import java.util.List;

/**
 * The identity, metadata and counters of one v3 call over JSON or WebSocket.
 *
 * <p>As in etcd, only a token names the user here. {@link BrowserCertificate} has the reasons, and one exception.
 */
final class JsonCall {
    private static final String METADATA = "Grpc-Metadata-";
    private static final Status COMMON_NAME_IGNORED = Status.INVALID_ARGUMENT.withDescription(
            "CommonName of client sending a request against gateway will be ignored and not used as expected");

    private final Channel channel;
    private final HttpHeaders headers;
    private final Caller caller;
    private final CallCounts counts;
    private final long startedNs;

    JsonCall(Channel channel, HttpHeaders headers, Method<?, ?> method, MethodTable methods) {
        this.channel = channel;
        this.headers = headers;
        counts = methods.counts(method);
        TraceParent trace = methods.isTracing()
                ? TraceParent.parse(headers.get(TraceParent.HEADER, metadata(TraceParent.HEADER)), traceStates())
                : null;
        Caller untraced = BrowserCertificate.appliesTo(channel, headers, method)
                ? Callers.of(channel, credentials(headers))
                : Callers.withoutCertificate(channel, credentials(headers));
        caller = untraced.withTrace(trace);
        startedNs = counts.onStarted(metadata("client-api-version"));
    }

    /** Empty if there are none. */
    static String credentials(HttpHeaders headers) {
        return headers.get(METADATA + "token", headers.get(HttpHeaderNames.AUTHORIZATION, ""));
    }

    Caller caller() {
        return caller;
    }

    /** The header that stands for this gRPC metadata, or null. */
    String metadata(String name) {
        return headers.get(METADATA + name);
    }

    void onEnd(Status.Code code) {
        counts.onHandled(code, startedNs);
    }

    /** The JSON form of a failure. A client that relied on its certificate is told why that did not work. */
    String failure(Status status) {
        boolean reliedOnCertificate = ErrorTexts.etcdError(status.getDescription()) == ApiError.USER_NAME_EMPTY
                && caller.token().isEmpty()
                && !ChannelCaller.of(channel).certificateName().isEmpty();
        return Json.failure(reliedOnCertificate ? COMMON_NAME_IGNORED : status);
    }

    private List<String> traceStates() {
        String prefixed = metadata(TraceParent.STATE_HEADER);
        return prefixed == null ? headers.getAll(TraceParent.STATE_HEADER) : List.of(prefixed);
    }
}
