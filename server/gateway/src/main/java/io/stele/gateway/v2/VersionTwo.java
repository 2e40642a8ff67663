package io.stele.gateway.v2;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpMethod;
import io.stele.gateway.http.HttpCall;
import io.stele.gateway.http.HttpLogin;
import io.stele.gateway.http.HttpSite;
import io.stele.gateway.node.NodeCalls;
import io.stele.transport.server.port.Caller;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves etcd's v2 API as a tree of files and directories in the v3 key space. Each write is one transaction, and each
 * index is a revision. It keeps no state.
 */
public final class VersionTwo implements HttpSite {
    private static final String KEYS = "/v2/keys";

    private final Supplier<NodeCalls> calls;
    private final String memberName;
    private final String version;
    private final KeysStats stats = new KeysStats();

    public VersionTwo(Supplier<NodeCalls> calls, String memberName, String version) {
        this.calls = calls;
        this.memberName = memberName;
        this.version = version;
    }

    @Override
    public String root() {
        return "/v2/";
    }

    @Override
    public Opened open(HttpCall call) {
        KeysSink sink = new KeysSink(call);
        String path = call.uri().path();
        String clean = clean(path);
        if (!clean.equals(path)) {
            String query = call.uri().rawQuery();
            return begin(sink, () -> sink.redirect(query.isEmpty() ? clean : clean + '?' + query));
        }
        if (path.equals(KEYS) || path.startsWith(KEYS + '/')) {
            return keys(call, sink, path.substring(KEYS.length()));
        }
        HttpMethod method = call.request().method();
        return afterLogin(
                call,
                sink,
                caller -> new MemberPages(calls.get(), caller, sink, stats, memberName, version).open(method, path));
    }

    @Override
    public Opened refuse(HttpCall call, Status failure) {
        KeysSink sink = new KeysSink(call);
        return begin(sink, () -> sink.fail(KeysException.of(failure), clusterId()));
    }

    private Opened keys(HttpCall call, KeysSink sink, String path) {
        HttpMethod method = call.request().method();
        if (method.equals(HttpMethod.OPTIONS)) {
            return begin(sink, () -> sink.text(200, ""));
        }
        if (!isKnown(method)) {
            return begin(
                    sink,
                    () -> sink.notAllowed(
                            HttpMethod.HEAD, HttpMethod.GET, HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE));
        }
        try {
            KeysRequest request = KeysRequest.parse(
                    method, KeyPath.parse(path), form(call), calls.get().limits());
            return afterLogin(call, sink, caller -> new KeysCall(request, sink, stats, calls.get(), caller, version));
        } catch (KeysException e) {
            return begin(sink, () -> sink.fail(e, clusterId()));
        }
    }

    /** Every step of the request, its clean-up included, runs with the caller's own permissions. */
    private Opened afterLogin(HttpCall call, KeysSink sink, Function<Caller, Opened> open) {
        HttpLogin login = new HttpLogin(calls.get(), call);
        return new Opened() {
            private Opened request;

            @Override
            public void start() {
                login.resolve(this::startAs, failure -> {
                    if (!sink.isOver()) {
                        sink.fail(KeysException.of(failure), clusterId());
                    }
                });
            }

            private void startAs(Caller caller) {
                if (!sink.isOver()) {
                    request = open.apply(caller);
                    request.start();
                }
            }

            @Override
            public void cancel() {
                sink.cancel();
                if (request != null) {
                    request.cancel();
                }
            }
        };
    }

    private String clusterId() {
        return Long.toHexString(calls.get().reader().member().getClusterId());
    }

    private static boolean isKnown(HttpMethod method) {
        return method.equals(HttpMethod.GET)
                || method.equals(HttpMethod.HEAD)
                || method.equals(HttpMethod.PUT)
                || method.equals(HttpMethod.POST)
                || method.equals(HttpMethod.DELETE);
    }

    private static Form form(HttpCall call) throws KeysException {
        Form form = new Form();
        HttpMethod method = call.request().method();
        String type = call.request().headers().get("content-type", "");
        if ((method.equals(HttpMethod.PUT) || method.equals(HttpMethod.POST))
                && type.startsWith("application/x-www-form-urlencoded")) {
            form.add(call.request().content().toString(StandardCharsets.UTF_8));
        }
        form.add(call.uri().rawQuery());
        return form;
    }

    /** The path without empty and dot segments. A trailing slash is kept. */
    private static String clean(String path) {
        String clean = KeyPath.parse(path).toString();
        return path.endsWith("/") && clean.length() > 1 ? clean + '/' : clean;
    }

    static Opened begin(KeysSink sink, Runnable task) {
        return new Opened() {
            @Override
            public void start() {
                task.run();
            }

            @Override
            public void cancel() {
                sink.cancel();
            }
        };
    }
}
