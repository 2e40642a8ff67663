package io.stele.gateway.grpc;

import io.stele.transport.server.port.FrontEndSettings;
import java.util.concurrent.TimeUnit;

/** gRPC's keepalive rules for one connection: when the server pings, and how often the client may. */
final class Keepalive {
    /** What the server does when its timer fires. */
    enum Action {
        WAIT,
        PING,
        CLOSE
    }

    private static final long IDLE_PING_INTERVAL_MIN_NS = TimeUnit.HOURS.toNanos(2);
    private static final int STRIKES_MAX = 2;

    private final long pingIntervalMinNs;
    private final long intervalNs;
    private final long timeoutNs;

    private long lastReadNs;
    private boolean awaitsAck;
    private long lastPingNs;
    private boolean expectsPing = true;
    private int strikes;

    Keepalive(FrontEndSettings settings, long nowNs) {
        pingIntervalMinNs = TimeUnit.MILLISECONDS.toNanos(settings.keepaliveMinMs());
        intervalNs = TimeUnit.MILLISECONDS.toNanos(settings.keepaliveIntervalMs());
        timeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.keepaliveTimeoutMs());
        lastReadNs = nowNs;
    }

    void onRead(long nowNs) {
        lastReadNs = nowNs;
        awaitsAck = false;
    }

    /** Clients ping when they receive data, to size their flow control window. */
    void onResponse() {
        expectsPing = true;
    }

    /** Returns false if the client has pinged too often and must be disconnected. */
    boolean onPing(long nowNs, boolean hasCalls) {
        long minNs = hasCalls ? pingIntervalMinNs : IDLE_PING_INTERVAL_MIN_NS;
        if (expectsPing) {
            strikes = 0;
        } else if (nowNs - lastPingNs < minNs) {
            return ++strikes <= STRIKES_MAX;
        }
        expectsPing = false;
        lastPingNs = nowNs;
        return true;
    }

    /** To be called {@link #delayNs} after the start and after each call. */
    Action onTimer(long nowNs) {
        if (awaitsAck) {
            return Action.CLOSE;
        }
        awaitsAck = nowNs - lastReadNs >= intervalNs;
        return awaitsAck ? Action.PING : Action.WAIT;
    }

    long delayNs(long nowNs) {
        return awaitsAck ? timeoutNs : intervalNs - (nowNs - lastReadNs);
    }
}
