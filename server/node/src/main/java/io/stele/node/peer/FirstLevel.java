package io.stele.node.peer;

import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.node.log.MemberLevel;
import io.stele.node.state.StateView;

/**
 * The feature level at which a new cluster starts: the highest that its running members offer. The leader takes no
 * write before that level, and waits for no member that has yet to start.
 *
 * <p>The level is an entry of the log, and not part of the initial state. An empty member cannot tell whether its
 * cluster is new, or one of a lower level whose log it is about to replay.
 */
public final class FirstLevel {
    private static final long FIRST_REVISION = 1;

    private FirstLevel() {}

    /** {@link FeatureLevel#BASE} once the cluster has a higher level, or has had a key. */
    public static int of(RaftStatus raft, MemberLevel level, StateView state, Peers peers) {
        if (state.machine().featureLevel() > FeatureLevel.BASE
                || state.machine().revision() > FIRST_REVISION) {
            return FeatureLevel.BASE;
        }
        int first = level.offered();
        for (long memberId : raft.membership().memberIds()) {
            PeerVersion version = peers.version(memberId);
            if (version != null) {
                first = Math.min(first, version.offeredLevel());
            }
        }
        return first;
    }
}
