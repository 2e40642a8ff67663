package io.stele.gateway.http;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.gateway.call.Callers;
import io.stele.gateway.json.Json;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import io.stele.transport.frontend.FrontEndContext;

/** Serves {@code /ui}. The status page reads {@code /ui/data}, and the key browser reads the v3 JSON API. */
final class StatusPage {
    private static final String DATA = "/ui/data";
    private static final String SESSION = "/ui/session";

    /** No inline or foreign code runs, and no string can be assigned as markup. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src data:; form-action 'none'; base-uri 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    private final NodeCalls node;
    private final FrontEndContext context;
    private final HttpCall call;
    /** That listener takes no passwords: it is often plaintext, and outside the client port's certificate checks. */
    private final boolean isMetricsListener;

    StatusPage(NodeCalls node, FrontEndContext context, HttpCall call, boolean isMetricsListener) {
        this.node = node;
        this.context = context;
        this.call = call;
        this.isMetricsListener = isMetricsListener;
    }

    static boolean serves(String path) {
        return path.equals(DATA) || path.equals(SESSION) || PageFiles.has(path);
    }

    static boolean isSignOut(HttpCall call) {
        return call.uri().path().equals(SESSION) && call.request().method().equals(HttpMethod.DELETE);
    }

    /** Revokes the request's token, for which etcd's API has no call. */
    void signOut() {
        String token = call.request().headers().get(HttpHeaderNames.AUTHORIZATION);
        node.call(
                Callers.withoutCertificate(call.channel(), token),
                node.writer().logout(),
                reply -> reply(HttpResponseStatus.OK, HttpReplies.JSON, "{}"),
                this::fail);
    }

    void answer() {
        String path = call.uri().path();
        switch (path) {
            case DATA -> answerData();
            case SESSION -> answerSession();
            default -> reply(HttpResponseStatus.OK, PageFiles.type(path), PageFiles.content(path));
        }
    }

    /** Tells the page's script the facts about its connection that the browser hides from it. */
    private void answerSession() {
        JsonObject body = new JsonObject();
        body.addProperty("acceptsPassword", !isMetricsListener);
        body.addProperty(
                "servesKeys", !isMetricsListener && context.settings().http().servesJson());
        body.addProperty(
                "certificateUser",
                BrowserCertificate.user(call.channel(), call.request().headers()));
        reply(HttpResponseStatus.OK, HttpReplies.JSON, body.toString());
    }

    private void answerData() {
        HttpLogin login = new HttpLogin(node, call);
        if (isMetricsListener && login.hasPassword()) {
            fail(Status.PERMISSION_DENIED.withDescription(
                    "stele: the metrics listener accepts no passwords; open /ui on a client URL"));
            return;
        }
        login.resolve(
                caller -> new StatusData(node, caller, context.serverVersion(), this::fail)
                        .collect(!isMetricsListener, json -> reply(HttpResponseStatus.OK, HttpReplies.JSON, json)),
                this::fail);
    }

    private void fail(Status status) {
        boolean needsLogin = Statuses.isAuthFailure(status) && status.getCode() != Status.Code.PERMISSION_DENIED;
        JsonObject body = JsonParser.parseString(Json.failure(status)).getAsJsonObject();
        body.addProperty("acceptsPassword", !isMetricsListener);
        reply(
                needsLogin ? HttpResponseStatus.UNAUTHORIZED : HttpReplies.status(status.getCode()),
                HttpReplies.JSON,
                body.toString());
    }

    private void reply(HttpResponseStatus status, String type, String body) {
        FullHttpResponse response = HttpReplies.response(call.channel(), status, type, body);
        response.headers()
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("X-Content-Type-Options", "nosniff");
        HttpReplies.send(call.channel(), call.keepAlive(), response);
        call.onDone().run();
    }
}
