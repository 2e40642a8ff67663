package io.stele.client;

import io.stele.client.Request.Trait;
import java.util.concurrent.TimeUnit;

/**
 * Detects that the cluster no longer has the timeline that this client has seen, as after a restore.
 *
 * <p>A new cluster ID shows that at once. The ID stays the same when a snapshot is restored twice or the data
 * directories are wiped or rolled back, so each new connection also compares revisions. A member that lags reports a
 * low revision too; only a linearizable read proves that the revision went back.
 */
final class Timeline {
    static final String RESTORED = "stele: the cluster was restored or replaced";
    static final String BEHIND = "stele: the member has not reached a revision that this client has seen";

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final System.Logger LOG = System.getLogger(Timeline.class.getName());

    private final SteleClient client;
    private final Runnable onRestore;
    private long clusterId;
    private volatile long highestRevision;
    private boolean isVerifying;
    private boolean mustVerifyAgain;
    private boolean isInDoubt;
    private volatile long restoreCount;

    Timeline(SteleClient client, Runnable onRestore) {
        this.client = client;
        this.onRestore = onRestore;
    }

    long restoreCount() {
        return restoreCount;
    }

    /** Whether requests currently go to this cluster. A watch on another would not match their results. */
    synchronized boolean isCurrent(long otherClusterId) {
        return clusterId == otherClusterId;
    }

    /** Whether the client has reconnected and does not know yet if the cluster was restored meanwhile. */
    synchronized boolean isInDoubt() {
        return isInDoubt;
    }

    /** The highest revision that the client has seen of the current timeline. */
    long revision() {
        return highestRevision;
    }

    /** Call before the application can see the revision. */
    void onRevision(long otherClusterId, long revision) {
        if (revision > highestRevision) {
            raise(otherClusterId, revision);
        }
    }

    private synchronized void raise(long otherClusterId, long revision) {
        if (clusterId == otherClusterId) {
            highestRevision = Math.max(highestRevision, revision);
        }
    }

    /** Call before a new connection carries requests. */
    void onConnecting(long newClusterId) {
        String evidence = null;
        synchronized (this) {
            if (clusterId != 0 && clusterId != newClusterId) {
                evidence =
                        "its ID changed from " + Long.toHexString(clusterId) + " to " + Long.toHexString(newClusterId);
                highestRevision = 0;
                restoreCount++;
            }
            clusterId = newClusterId;
        }
        report(evidence);
    }

    /** Checks, in the background, that the cluster has reached every revision seen so far. */
    void verify() {
        long expected;
        long count;
        synchronized (this) {
            mustVerifyAgain = isVerifying;
            if (isVerifying || highestRevision == 0 || client.isClosed()) {
                return;
            }
            isVerifying = true;
            isInDoubt = true;
            expected = highestRevision;
            count = restoreCount;
        }
        // No lease has ID 0. The leader answers after a read index, and the user needs no permission on any key.
        Call<Header> call = Call.of(
                client,
                client.writer().leaseTimeToLive(0, false),
                false,
                (reader, reply) -> reader.leaseTimeToLive(reply).header());
        call.request.mark(Trait.UNREPORTED);
        var unused = client.startInternal(call).whenComplete((header, failure) -> {
            report(header == null ? null : compare(header.revision(), expected, count));
            finish(failure instanceof SteleException e && e.isTransient());
        });
    }

    private synchronized String compare(long revision, long expected, long count) {
        if (count != restoreCount || revision == 0 || revision >= expected) {
            return null;
        }
        highestRevision = revision;
        restoreCount++;
        return "its revision went back from " + expected + " to " + revision;
    }

    private synchronized void finish(boolean mustRetry) {
        isVerifying = false;
        isInDoubt = mustRetry || mustVerifyAgain;
        if (isInDoubt) {
            client.schedule(this::verify, mustRetry ? RETRY_NS : 0);
        }
    }

    private void report(String evidence) {
        if (evidence != null) {
            onRestore.run();
            LOG.log(System.Logger.Level.WARNING, "{0}: {1}; watches end and leases are lost", RESTORED, evidence);
        }
    }
}
