package io.stele.gateway.v2;

import com.google.protobuf.ByteString;

/**
 * Records which path a transaction deleted and by which action, since a deleted key has no value to tell watchers. A
 * node that disappears without this record has expired with its lease.
 */
record Removal(Action action, KeyPath path) {
    static ByteString encode(Action action, KeyPath path) {
        return ByteString.copyFromUtf8((char) action.code + path.toString());
    }

    static Removal decode(ByteString bytes) {
        return new Removal(
                Action.of(bytes.byteAt(0)), KeyPath.parse(bytes.substring(1).toStringUtf8()));
    }
}
