package io.stele.transport.peer;

import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * Logs rejected frames and network errors, rate-limited by member and reason. A transient reason is logged only if it
 * persists. Any thread.
 */
final class RefusalLog implements FrameGate.RefusalListener {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PERSISTENT_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * After a longer pause, a reason no longer counts as persistent. Members send to each other more often than this.
     */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(3);

    private record Source(String label, Map<PeerRefusal, Series> series) {}

    private final Consumer<String> log;
    private final NanoClock clock;
    private final Long2ObjectHashMap<Source> peers = new Long2ObjectHashMap<>();
    private final Map<PeerRefusal, Series> others = new EnumMap<>(PeerRefusal.class);
    private final Series errors = new Series();
    private final Series resets = new Series();

    RefusalLog(Consumer<String> log, NanoClock clock) {
        this.log = log;
        this.clock = clock;
    }

    synchronized void addPeer(long memberId, String label) {
        peers.put(memberId, new Source(label, new EnumMap<>(PeerRefusal.class)));
    }

    synchronized void removePeer(long memberId) {
        peers.remove(memberId);
    }

    @Override
    public synchronized void onRefused(PeerRefusal reason, long claimedSender, long claimedCluster) {
        Source peer = peers.get(claimedSender);
        long count = count(peer == null ? others : peer.series, reason);
        if (count > 0) {
            String unknown = claimedSender == 0 ? "an unknown sender" : "member " + Long.toHexString(claimedSender);
            String cluster =
                    reason == PeerRefusal.FOREIGN_CLUSTER ? " of cluster " + Long.toHexString(claimedCluster) : "";
            log(count, (peer == null ? unknown : peer.label) + cluster, reason);
        }
    }

    synchronized void onDatagramRefused(PeerRefusal reason, InetSocketAddress source) {
        long count = count(others, reason);
        if (count > 0) {
            log(count, PeerTarget.endpoint(source), reason);
        }
    }

    synchronized void onReset(long memberId, String damage) {
        Source peer = peers.get(memberId);
        long count = resets.add(clock.nanoTime(), false);
        if (count > 0) {
            log.accept("reset a stream from " + (peer == null ? "a removed member" : peer.label) + " (" + count
                    + " since the last report): " + damage + "; check the network, and what else can reach the peer"
                    + " port");
        }
    }

    synchronized void onError(Throwable error) {
        long count = errors.add(clock.nanoTime(), false);
        if (count > 0) {
            log.accept("peer network error (" + count + " since the last report): " + error);
        }
    }

    private long count(Map<PeerRefusal, Series> series, PeerRefusal reason) {
        return series.computeIfAbsent(reason, none -> new Series()).add(clock.nanoTime(), reason.isTransient());
    }

    private void log(long count, String sender, PeerRefusal reason) {
        log.accept(
                "rejected " + count + (count == 1 ? " frame" : " frames") + " from " + sender + ": " + reason.text());
    }

    private static final class Series {
        private long total;
        private long reported;
        private long firstNs;
        private long lastNs;
        private long reportedNs;

        /** Counts an event; returns how many are to be reported now. */
        long add(long nowNs, boolean mustPersist) {
            if (total++ == 0 || nowNs - lastNs > PAUSE_NS) {
                firstNs = nowNs;
            }
            lastNs = nowNs;
            if ((mustPersist && nowNs - firstNs < PERSISTENT_NS)
                    || (reported > 0 && nowNs - reportedNs < INTERVAL_NS)) {
                return 0;
            }
            long count = total - reported;
            reported = total;
            reportedNs = nowNs;
            return count;
        }
    }
}
