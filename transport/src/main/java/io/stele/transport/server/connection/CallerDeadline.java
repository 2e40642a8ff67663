package io.stele.transport.server.connection;

import io.stele.protocol.codec.SetTimeoutDecoder;
import io.stele.transport.socket.CallerTimeouts;
import java.util.concurrent.TimeUnit;

/** The time that a native connection's requests have left: what its client states, less their wait in the socket. */
final class CallerDeadline {
    /** From the last SetTimeout; 0 for none. */
    private long timeoutNs;

    /**
     * The wait in the client, but no more than the time left. Another member or the network may have caused that wait,
     * and a request that had less than half of its timeout here says little about callers that have all of it.
     */
    private long spentNs;

    /**
     * When the client sent the last SetTimeout, by this member's clock. Each states the time since the one before it,
     * so one that is read later than that has waited in the socket.
     */
    private long sentNs;

    /** Whether the connection was paused since the last sweep, and in the interval before. If not, it has no queue. */
    private boolean hasPaused;

    private boolean hadPaused;

    void onHello(long readNs) {
        sentNs = readNs;
    }

    void onSetting(SetTimeoutDecoder setting, long readNs) {
        timeoutNs = TimeUnit.MILLISECONDS.toNanos(setting.timeoutMs());
        spentNs = Math.min(timeoutNs, TimeUnit.MILLISECONDS.toNanos(setting.spentMs()));
        sentNs = readNs - waitInSocketNs(readNs, TimeUnit.MILLISECONDS.toNanos(setting.intervalMs()));
    }

    void onPause() {
        hasPaused = true;
    }

    void onSweep(boolean isPaused) {
        hadPaused = hasPaused;
        hasPaused = isPaused;
    }

    boolean hadPaused() {
        return hadPaused;
    }

    /** The time left for the request that was just read; 0 for no limit. */
    long leftNs(long readNs) {
        return timeoutNs == 0 ? 0 : Math.max(1, timeoutNs - waitInSocketNs(readNs, timeoutNs / CallerTimeouts.STEPS));
    }

    /** How long the caller of a request with this much time left has waited. */
    long spentNs(long leftNs) {
        return spentNs + timeoutNs - leftNs;
    }

    /** The wait of the frame that was just read, which the client sent at most this long after {@link #sentNs}. */
    private long waitInSocketNs(long readNs, long laterNs) {
        return hasPaused || hadPaused ? Math.max(0, readNs - sentNs - laterNs) : 0;
    }
}
