package io.stele.client.etcd;

import io.grpc.Metadata;

/**
 * The metadata of a call.
 *
 * @param token empty for none
 * @param needsLeader whether a member without a leader rejects the call at once, before it can have had an effect
 * @param traceparent the W3C header that names the caller's span, or null
 */
record Caller(String token, boolean needsLeader, String traceparent) {
    static final Caller ANONYMOUS = new Caller("", false, null);

    private static final Metadata.Key<String> TOKEN = key("token");
    private static final Metadata.Key<String> HAS_LEADER = key("hasleader");
    private static final Metadata.Key<String> TRACEPARENT = key("traceparent");

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    Caller withLeader(boolean isNeeded) {
        return new Caller(token, isNeeded, traceparent);
    }

    Caller withoutToken() {
        return new Caller("", needsLeader, traceparent);
    }

    /** gRPC would drop any other token, and write it to the log. */
    boolean hasPrintableToken() {
        for (int i = 0; i < token.length(); i++) {
            if (token.charAt(i) < ' ' || token.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    Metadata metadata() {
        Metadata metadata = new Metadata();
        if (!token.isEmpty()) {
            metadata.put(TOKEN, token);
        }
        if (needsLeader) {
            metadata.put(HAS_LEADER, "true");
        }
        if (traceparent != null) {
            metadata.put(TRACEPARENT, traceparent);
        }
        return metadata;
    }
}
