package io.stele.gateway.v2;

import io.stele.protocol.JsonText;
import java.time.Instant;

/** Writes v2 responses with etcd's field names, field order and escaping. */
final class KeysJson {
    private static final long MS_PER_SECOND = 1000;

    private final JsonText out = new JsonText();
    private final long nowMs;

    /** {@code nowMs}: the Unix time from which remaining TTLs are computed. */
    KeysJson(long nowMs) {
        this.nowMs = nowMs;
    }

    static String error(KeysException failure) {
        JsonText json = new JsonText().begin();
        json.number("errorCode", failure.error.code);
        json.text("message", failure.error.text);
        json.text("cause", failure.cause);
        json.number("index", failure.index);
        return json.end().take();
    }

    /** An event with its node. {@code previous} may be null. */
    static String event(Action action, V2Node node, V2Node previous, long nowMs) {
        KeysJson json = new KeysJson(nowMs);
        json.begin(action).begin("node");
        boolean isGone = action == Action.DELETE || action == Action.COMPARE_AND_DELETE || action == Action.EXPIRE;
        if (isGone) {
            json.out.text("key", node.path().toString());
            if (node.isDirectory()) {
                json.out.flag("dir", true);
            }
        } else {
            json.fields(node);
        }
        json.close(node);
        if (previous != null) {
            json.out.begin("prevNode");
            json.fields(previous);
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

    JsonText begin(Action action) {
        return out.begin().text("action", action.text);
    }

    /** Starts a node in a list. Its children and {@link #close} must follow. */
    void open(V2Node node) {
        out.begin();
        fields(node);
    }

    /** Writes the first fields of a node whose object has begun. */
    void fields(V2Node node) {
        out.text("key", node.path().toString());
        if (node.isDirectory()) {
            out.flag("dir", true);
        } else {
            out.text("value", node.value().toStringUtf8());
        }
        if (node.expiresMs() != 0) {
            out.text("expiration", Instant.ofEpochMilli(node.expiresMs()).toString());
            long seconds = Math.floorDiv(node.expiresMs() - nowMs + MS_PER_SECOND - 1, MS_PER_SECOND);
            if (seconds > 0) {
                out.number("ttl", seconds);
            }
        }
    }

    /** As {@link #fields} for the root directory, which has no stored node. */
    void rootFields() {
        out.flag("dir", true);
    }

    void closeRoot() {
        out.end();
    }

    void close(V2Node node) {
        out.number("modifiedIndex", node.modifiedIndex());
        out.number("createdIndex", node.createdIndex()).end();
    }

    void openChildren() {
        out.beginList("nodes");
    }

    void closeChildren() {
        out.endList();
    }

    int length() {
        return out.length();
    }

    String take() {
        return out.take();
    }

    String end() {
        return out.end().take();
    }
}
