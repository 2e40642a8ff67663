package io.stele.gateway.http;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.StatusReader;
import io.stele.transport.frontend.FrontEndContext;
import java.util.List;
import java.util.function.Supplier;

/** The HTTP routes outside the API: version, health, metrics and the status page. */
final class PageRoutes {
    private final Supplier<NodeCalls> calls;
    private final FrontEndContext context;
    private final String version;
    private final MethodTable methods;
    private final HealthCounts health = new HealthCounts();

    PageRoutes(Supplier<NodeCalls> calls, FrontEndContext context, MethodTable methods) {
        this.calls = calls;
        this.context = context;
        version = context.serverVersion();
        this.methods = methods;
    }

    void answer(HttpCall call) {
        answer(call, false);
    }

    private void answer(HttpCall call, boolean isMetricsListener) {
        String path = call.uri().path();
        boolean isCheck = path.equals("/livez")
                || path.equals("/readyz")
                || path.startsWith("/livez/")
                || path.startsWith("/readyz/");
        if (!isCheck && !List.of("/version", "/health", "/metrics").contains(path) && !StatusPage.serves(path)) {
            notFound(call);
        } else if (!isMetricsListener && StatusPage.isSignOut(call)) {
            new StatusPage(calls.get(), context, call, false).signOut();
        } else if (!call.request().method().equals(HttpMethod.GET)) {
            HttpReplies.notAllowed(call.channel(), call.keepAlive());
            call.onDone().run();
        } else if (isCheck) {
            new HealthChecks(calls.get(), health).answer(call);
        } else if (path.equals("/version")) {
            call.reply(HttpResponseStatus.OK, HttpReplies.JSON, versions());
        } else if (path.equals("/health")) {
            new HealthChecks(calls.get(), health).health(call);
        } else if (path.equals("/metrics")) {
            new MetricsPage(calls.get(), context, methods, health).answer(call);
        } else {
            new StatusPage(calls.get(), context, call, isMetricsListener).answer();
        }
    }

    /** Health, metrics, and the status page without key names. */
    void answerMetrics(HttpCall call) {
        if (call.uri().path().equals("/version")) {
            notFound(call);
        } else {
            answer(call, true);
        }
    }

    private static void notFound(HttpCall call) {
        call.reply(HttpResponseStatus.NOT_FOUND, HttpReplies.TEXT, "404 page not found\n");
    }

    private String versions() {
        String minor = StatusReader.minor(version);
        JsonObject json = new JsonObject();
        json.addProperty("etcdserver", version);
        json.addProperty("etcdcluster", minor);
        json.addProperty("storage", minor);
        return json.toString();
    }

    /** etcd's error text for a failed health check. */
    static String text(Status status) {
        return status.getDescription() == null ? status.getCode().name() : status.getDescription();
    }
}
