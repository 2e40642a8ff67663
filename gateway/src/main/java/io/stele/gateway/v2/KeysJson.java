package io.stele.gateway.v2;

import io.stele.transport.JsonString;
import java.time.Instant;

/** Writes v2 responses with etcd's field names, field order and escaping. */
final class KeysJson {
    private static final long MS_PER_SECOND = 1000;

    private final StringBuilder out = new StringBuilder(256);
    private final long nowMs;

    /** {@code nowMs}: the Unix time from which remaining TTLs are computed. */
    KeysJson(long nowMs) {
        this.nowMs = nowMs;
    }

    static String error(KeysException failure) {
        KeysJson json = new KeysJson(0);
        json.out.append("{\"errorCode\":").append(failure.error.code);
        json.out.append(",\"message\":").append(JsonString.quotedForHtml(failure.error.text));
        json.out.append(",\"cause\":").append(JsonString.quotedForHtml(failure.cause));
        json.out.append(",\"index\":").append(failure.index).append('}');
        return json.out.toString();
    }

    /** An event with its node. {@code previous} may be null. */
    static String event(Action action, Node node, Node previous, long nowMs) {
        KeysJson json = new KeysJson(nowMs);
        json.begin(action).append(",\"node\":");
        boolean isGone = action == Action.DELETE || action == Action.COMPARE_AND_DELETE || action == Action.EXPIRE;
        if (isGone) {
            json.key(node.path());
            json.out.append(node.isDirectory() ? ",\"dir\":true" : "");
        } else {
            json.open(node);
        }
        json.close(node);
        if (previous != null) {
            json.out.append(",\"prevNode\":");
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

    StringBuilder begin(Action action) {
        return out.append("{\"action\":\"").append(action.text).append('"');
    }

    /** Starts a node. Its children and {@link #close} must follow. */
    void open(Node node) {
        key(node.path());
        if (node.isDirectory()) {
            out.append(",\"dir\":true");
        } else {
            out.append(",\"value\":")
                    .append(JsonString.quotedForHtml(node.value().toStringUtf8()));
        }
        if (node.expiresMs() != 0) {
            out.append(",\"expiration\":\"").append(Instant.ofEpochMilli(node.expiresMs()));
            out.append('"');
            long seconds = Math.floorDiv(node.expiresMs() - nowMs + MS_PER_SECOND - 1, MS_PER_SECOND);
            if (seconds > 0) {
                out.append(",\"ttl\":").append(seconds);
            }
        }
    }

    private void key(KeyPath path) {
        out.append("{\"key\":").append(JsonString.quotedForHtml(path.toString()));
    }

    /** Starts the root directory, which has no stored node. */
    void openRoot() {
        out.append(",\"node\":{\"dir\":true");
    }

    void closeRoot() {
        out.append('}');
    }

    void close(Node node) {
        out.append(",\"modifiedIndex\":").append(node.modifiedIndex());
        out.append(",\"createdIndex\":").append(node.createdIndex()).append('}');
    }

    void raw(String text) {
        out.append(text);
    }

    int length() {
        return out.length();
    }

    String take() {
        String text = out.toString();
        out.setLength(0);
        out.trimToSize(); // no budget counts the heap that a paused reader would keep here
        return text;
    }

    String end() {
        return out.append('}').toString();
    }
}
