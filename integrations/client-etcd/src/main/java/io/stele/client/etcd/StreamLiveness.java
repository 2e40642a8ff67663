package io.stele.client.etcd;

import io.stele.gateway.etcdserverpb.WatchResponse;

/**
 * Decides from a watch stream's own responses whether it lives. A proxy may send every other call to another member, so
 * those prove nothing. Time is counted in the link's ticks, which stand still while a listener blocks the thread.
 */
final class StreamLiveness {
    private static final int CHECK_TICKS = 3;
    private static final int SILENT_TICKS_MAX = 6;

    private int silentTicks;
    private boolean hasResponded;

    /** The highest revision of the stream's member. */
    private long revision;

    /** The highest revision that any member had reported at the last tick. */
    private long clusterRevision;

    void onTick(long reportedRevision) {
        silentTicks++;
        clusterRevision = Math.max(clusterRevision, reportedRevision);
    }

    /** A part of a long response has arrived. */
    void onBytes() {
        silentTicks = 0;
    }

    /**
     * etcd's proxy answers cancellations and some creations by itself. A member that responds, but stays behind the
     * others at one revision, does not apply its log.
     */
    void onResponse(WatchResponse response, boolean isDenial) {
        hasResponded = true;
        long reached = response.getHeader().getRevision();
        boolean isFromMember =
                response.getHeader().getClusterId() != 0 && (response.getCreated() || !response.getCanceled());
        boolean isApplying = response.getEventsCount() > 0 || reached > revision || reached >= clusterRevision;
        if (isDenial || (isFromMember && (isApplying || response.getCanceled()))) {
            silentTicks = 0;
            revision = Math.max(revision, reached);
        }
    }

    /** Whether the stream's first request has waited for at least one whole tick. */
    boolean isUnopened() {
        return !hasResponded && silentTicks > 1;
    }

    boolean needsCheck() {
        return silentTicks >= CHECK_TICKS;
    }

    boolean isDead() {
        return silentTicks > SILENT_TICKS_MAX;
    }
}
