package io.stele.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/** Serves the read-only status page. Its files are static and public; all cluster data is in {@code /ui/data}. */
final class StatusPage {
    private static final String DATA = "/ui/data";
    private static final String HTML = "text/html; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final String STYLE = "text/css; charset=utf-8";

    /** No inline or foreign code runs, and no string can be assigned as markup. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src data:; form-action 'none'; base-uri 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    private static final String CHARTS = "/META-INF/resources/webjars/uplot/" + chartsVersion() + "/dist/";

    private static final Map<String, Asset> ASSETS = Map.of(
            "/", new Asset("ui/index.html", HTML),
            "/ui", new Asset("ui/status.html", HTML),
            "/ui/", new Asset("ui/status.html", HTML),
            "/ui/status.css", new Asset("ui/status.css", STYLE),
            "/ui/status.js", new Asset("ui/status.js", SCRIPT),
            "/ui/charts.js", new Asset("ui/charts.js", SCRIPT),
            "/ui/format.js", new Asset("ui/format.js", SCRIPT),
            "/ui/uplot.js", new Asset(CHARTS + "uPlot.iife.min.js", SCRIPT),
            "/ui/uplot.css", new Asset(CHARTS + "uPlot.min.css", STYLE));

    private record Asset(String resource, String type) {}

    private final NodeCalls node;
    private final String version;
    private final HttpCall call;
    /** That listener takes no passwords: it is often plaintext, and outside the client port's certificate checks. */
    private final boolean isMetricsListener;

    StatusPage(NodeCalls node, String version, HttpCall call, boolean isMetricsListener) {
        this.node = node;
        this.version = version;
        this.call = call;
        this.isMetricsListener = isMetricsListener;
    }

    static boolean serves(String path) {
        return path.equals(DATA) || ASSETS.containsKey(path);
    }

    void answer() {
        Asset asset = ASSETS.get(call.uri().path());
        if (asset != null) {
            reply(HttpResponseStatus.OK, asset.type, read(asset.resource));
            return;
        }
        HttpLogin login = new HttpLogin(node, call);
        if (isMetricsListener && login.hasPassword()) {
            fail(Status.PERMISSION_DENIED.withDescription(
                    "stele: the metrics listener accepts no passwords; open /ui on a client URL"));
            return;
        }
        login.resolve(
                caller -> new StatusData(node, caller, version, this::fail)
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

    private static String chartsVersion() {
        String prefix = "version=";
        return read("/META-INF/maven/org.webjars.npm/uplot/pom.properties")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length());
    }

    private static String read(String resource) {
        try (InputStream in = StatusPage.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException(resource + " is not on the class path");
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
