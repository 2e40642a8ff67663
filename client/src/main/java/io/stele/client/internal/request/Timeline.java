package io.stele.client.internal.request;

import io.stele.client.Header;
import io.stele.client.SteleException;
import io.stele.client.internal.request.Request.Trait;
import io.stele.protocol.TimelineMark;
import io.stele.transport.dial.ServerIdentity;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timeline that this client has seen, and the rule for when it has ended: <em>a member serves another timeline,
 * which does not continue this one from beyond the client's revision.</em> Only a take-over from etcd continues one.
 *
 * <p>A member names its timeline by its cluster ID and a {@link TimelineMark}, before any reply from it. etcd has only
 * the ID, and a sole voter cannot know that its disk was rolled back. So each new connection also compares revisions. A
 * member that lags reports a low revision too; only a linearizable read proves that the revision went back.
 */
public final class Timeline {
    public static final String RESTORED = "stele: the cluster was restored or replaced";
    public static final String BEHIND = "stele: the member has not reached a revision that this client has seen";

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final System.Logger LOG = System.getLogger(Timeline.class.getName());

    private final ClientCore client;
    private final Runnable onRestore;

    /** A server of the current timeline; null before the first connection. */
    private @Nullable ServerIdentity known;

    /** A server of the timeline before the last restore or recovery; or null. */
    private @Nullable ServerIdentity superseded;

    private volatile long highestRevision;
    private boolean isVerifying;
    private boolean mustVerifyAgain;
    private boolean isInDoubt;
    private volatile long restoreCount;

    Timeline(ClientCore client, Runnable onRestore) {
        this.client = client;
        this.onRestore = onRestore;
    }

    public long restoreCount() {
        return restoreCount;
    }

    /** Whether requests currently go to this server's timeline. A watch on another would not match their results. */
    public synchronized boolean isCurrent(ServerIdentity server) {
        return known != null && mayShareTimeline(known, server);
    }

    /** Whether the server is of the timeline that the client has left, as a member is that a recovery has given up. */
    public synchronized boolean isSuperseded(ServerIdentity server) {
        return superseded != null
                && server.timeline().timelineId() != 0
                && server.clusterId() == superseded.clusterId()
                && server.timeline().timelineId() == superseded.timeline().timelineId();
    }

    private static boolean mayShareTimeline(ServerIdentity one, ServerIdentity other) {
        long oneId = one.timeline().timelineId();
        long otherId = other.timeline().timelineId();
        return one.clusterId() == other.clusterId() && (oneId == otherId || oneId == 0 || otherId == 0);
    }

    /** A superseded timeline has shown that it has a quorum, so the operator has gone back to it. */
    public synchronized void forgetSuperseded() {
        superseded = null;
    }

    /** Whether the client has reconnected and does not know yet if the cluster was restored meanwhile. */
    public synchronized boolean isInDoubt() {
        return isInDoubt;
    }

    /** The highest revision that the client has seen of the current timeline. */
    public long revision() {
        return highestRevision;
    }

    /** Call before the application can see the revision. */
    public void onRevision(ServerIdentity server, long revision) {
        if (revision > highestRevision) {
            raise(server, revision);
        }
    }

    private synchronized void raise(ServerIdentity server, long revision) {
        if (isCurrent(server)) {
            highestRevision = Math.max(highestRevision, revision);
        }
    }

    /** Call before the application can see any reply from this server. */
    public void onServer(ServerIdentity server) {
        report(adopt(server));
    }

    /** Likewise for a server that the requests do not use, and that therefore cannot lead them to another timeline. */
    public void onOtherServer(ServerIdentity server) {
        String evidence;
        synchronized (this) {
            evidence = isCurrent(server) ? adopt(server) : null;
        }
        report(evidence);
    }

    /** Returns the evidence for a restore, or null. */
    private synchronized @Nullable String adopt(ServerIdentity server) {
        if (known == null || known.timeline().isPending()) {
            highestRevision = isCurrent(server) ? highestRevision : 0;
            known = server;
            return null;
        }
        if (server.timeline().isPending()) {
            return null;
        }
        boolean sharesTimeline = isCurrent(server);
        String evidence = sharesTimeline ? null : evidenceOfOtherTimeline(server);
        if (evidence != null) {
            superseded = known;
            highestRevision = 0;
            restoreCount++;
        }
        if (!sharesTimeline || known.timeline().timelineId() == 0) {
            known = server;
        }
        return evidence;
    }

    private @Nullable String evidenceOfOtherTimeline(ServerIdentity server) {
        TimelineMark next = server.timeline();
        if (server.clusterId() == Objects.requireNonNull(known).clusterId()) {
            return "its timeline changed from "
                    + Long.toHexString(known.timeline().timelineId()) + " to " + Long.toHexString(next.timelineId());
        }
        if (next.etcdClusterId() == 0 || next.etcdClusterId() != known.clusterId()) {
            return "its ID changed from " + Long.toHexString(known.clusterId()) + " to "
                    + Long.toHexString(server.clusterId());
        }
        return next.startRevision() < highestRevision
                ? "it took over from etcd at revision " + next.startRevision() + ", but etcd had " + highestRevision
                : null;
    }

    /** Checks, in the background, that the cluster has reached every revision seen so far. */
    public void verify() {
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
        call.request().mark(Trait.UNREPORTED);
        var unused = client.startInternal(call).whenComplete((header, failure) -> {
            report(header == null ? null : compare(header.revision(), expected, count));
            finish(failure instanceof SteleException e && e.isTransient());
        });
    }

    private synchronized @Nullable String compare(long revision, long expected, long count) {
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

    private void report(@Nullable String evidence) {
        if (evidence != null) {
            onRestore.run();
            LOG.log(System.Logger.Level.WARNING, "{0}: {1}; watches end and leases are lost", RESTORED, evidence);
        }
    }
}
