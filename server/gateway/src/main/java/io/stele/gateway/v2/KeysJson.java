package io.stele.gateway.v2;

import java.time.Instant;

/** Writes v2 responses with etcd's field names, field order and escaping. */
final class KeysJson {
    private static final long MS_PER_SECOND = 1000;

    private final GoJson out = new GoJson();
    private final long nowMs;

    /** {@code nowMs}: the Unix time from which remaining TTLs are computed. */
    KeysJson(long nowMs) {
        this.nowMs = nowMs;
    }

    static String error(KeysException failure) {
        GoJson json = new GoJson().beginObject();
        json.name("errorCode").value(failure.error.code);
        json.name("message").value(failure.error.text);
        json.name("cause").value(failure.cause);
        json.name("index").value(failure.index);
        return json.endObject().take();
    }

    /** An event with its node. {@code previous} may be null. */
    static String event(Action action, V2Node node, V2Node previous, long nowMs) {
        KeysJson json = new KeysJson(nowMs);
        json.begin(action).name("node");
        boolean isGone = action == Action.DELETE || action == Action.COMPARE_AND_DELETE || action == Action.EXPIRE;
        if (isGone) {
            json.key(node.path());
            if (node.isDirectory()) {
                json.out.name("dir").value(true);
            }
        } else {
            json.open(node);
        }
        json.close(node);
        if (previous != null) {
            json.out.name("prevNode");
            json.open(previous);
            json.close(previous);
        }
        return json.end();
    }

    /** An event with only its action, for {@code noValueOnSuccess}. */
    static String done(Action action) {
        KeysJson json = new KeysJson(0);
        json.begin(action);
        return json.end();
    }

    GoJson begin(Action action) {
        return out.beginObject().name("action").value(action.text);
    }

    /** Starts a node. Its children and {@link #close} must follow. */
    void open(V2Node node) {
        key(node.path());
        if (node.isDirectory()) {
            out.name("dir").value(true);
        } else {
            out.name("value").value(node.value().toStringUtf8());
        }
        if (node.expiresMs() != 0) {
            out.name("expiration").value(Instant.ofEpochMilli(node.expiresMs()).toString());
            long seconds = Math.floorDiv(node.expiresMs() - nowMs + MS_PER_SECOND - 1, MS_PER_SECOND);
            if (seconds > 0) {
                out.name("ttl").value(seconds);
            }
        }
    }

    private void key(KeyPath path) {
        out.beginObject().name("key").value(path.toString());
    }

    /** Starts the root directory, which has no stored node. */
    void openRoot() {
        out.beginObject().name("dir").value(true);
    }

    void closeRoot() {
        out.endObject();
    }

    void close(V2Node node) {
        out.name("modifiedIndex").value(node.modifiedIndex());
        out.name("createdIndex").value(node.createdIndex()).endObject();
    }

    void openChildren() {
        out.name("nodes").beginArray();
    }

    void closeChildren() {
        out.endArray();
    }

    int length() {
        return out.length();
    }

    String take() {
        return out.take();
    }

    String end() {
        return out.endObject().take();
    }
}
