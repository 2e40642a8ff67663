package io.stele.server.network;

import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.connection.GoodbyeListener;
import io.stele.transport.server.port.ChannelCaller;
import java.net.SocketAddress;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/**
 * Logs the connections that the server closes for an error: one line for each reason in ten seconds, with a count of
 * the suppressed ones. TLS failures get a few lines, one for each cause, so that one client does not hide another.
 */
final class GoodbyeLog implements GoodbyeListener {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private static final int TLS_CAUSES_MAX = 8;

    private final NanoClock clock;
    private final Consumer<String> log;
    private final EnumMap<GoodbyeReason, Entry> entries = new EnumMap<>(GoodbyeReason.class);

    private static final class Entry {
        private final Set<String> texts = new HashSet<>();
        private long lastNs;
        private long suppressed;
    }

    GoodbyeLog(NanoClock clock, Consumer<String> log) {
        this.clock = clock;
        this.log = log;
    }

    @Override
    public synchronized void onGoodbye(GoodbyeReason reason, SocketAddress remote, String text) {
        if (reason == GoodbyeReason.CLOSING || reason == GoodbyeReason.IDLE) {
            return;
        }
        long nowNs = clock.nanoTime();
        Entry entry = entries.computeIfAbsent(reason, unused -> new Entry());
        if (entry.texts.isEmpty() || nowNs - entry.lastNs >= INTERVAL_NS) {
            entry.texts.clear();
            entry.lastNs = nowNs;
        }
        if (entry.texts.size() == (reason == GoodbyeReason.UNAUTHENTICATED ? TLS_CAUSES_MAX : 1)
                || !entry.texts.add(text)) {
            entry.suppressed++;
            return;
        }
        String event = remote == null ? "" : "closed the connection from " + ChannelCaller.address(remote) + ": ";
        log.accept(
                event + text + (entry.suppressed == 0 ? "" : " (" + entry.suppressed + " similar lines suppressed)"));
        entry.suppressed = 0;
    }
}
