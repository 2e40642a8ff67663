package io.stele.node.read;

import io.stele.consensus.RaftStatus;
import io.stele.machine.cluster.MemberTable;
import io.stele.node.log.NodeConfig;
import io.stele.node.queue.ReadBarrier;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.ErrorCode;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this member is a read replica that is behind. A replica makes a linearizable read once a second, and
 * its state is at most as old as the beginning of the last one that succeeded. That covers a lost link, a lost quorum,
 * a slow disk and a snapshot alike. The leader's messages could not tell: their commit index waits in the same queue as
 * the entries.
 *
 * <p>A replica starts as behind. A voter that is demoted does not, so that it keeps its clients while it makes its
 * first read. No guarantee of a read or a watch depends on these times.
 */
public final class ReplicaLag {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLag.class);

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** A read must take less than this part of the limit to end the lag, so that a replica near it does not flap. */
    private static final int CATCH_UP_DIVISOR = 4;

    private final RaftStatus raft;
    private final StateView state;
    private final ReadBarrier barrier;
    private final NanoClock clock;
    private final long retryNs;
    private final long ageNsMax;

    private boolean isCurrent;
    private boolean isReading;
    private long beganNs;

    /** When the last successful read began, or the member last was a voter. */
    private long confirmedNs;

    private volatile OptionalLong currentAsOfNs = OptionalLong.empty();

    public ReplicaLag(NodeConfig config, RaftStatus raft, StateView state, ReadBarrier barrier, NanoClock clock) {
        this.raft = raft;
        this.state = state;
        this.barrier = barrier;
        this.clock = clock;
        retryNs = config.heartbeatNs();
        ageNsMax = config.leaderlessNs() + 2 * INTERVAL_NS; // an election ends no watch
        beganNs = clock.nanoTime() - retryNs;
    }

    /** A demotion takes effect in Raft before it is applied. */
    public boolean isReplica() {
        MemberTable members = state.machine().members();
        long memberId = raft.memberId();
        return raft.membership().isLearner(memberId)
                && (members.isReplica(memberId) || members.membership().isVoter(memberId));
    }

    public boolean isBehind() {
        return !isCurrent && isReplica();
    }

    /** The beginning of the last read that succeeded; any thread. */
    public OptionalLong currentAsOfNs() {
        return currentAsOfNs;
    }

    public int onTick(long nowNs) {
        if (!isReplica()) {
            isCurrent = raft.membership().isVoter(raft.memberId());
            confirmedNs = nowNs;
            currentAsOfNs = OptionalLong.empty();
            return 0;
        }
        if (isCurrent && nowNs - confirmedNs >= ageNsMax) {
            isCurrent = false;
            LOG.warn(
                    "this replica may be {} s behind its cluster; it ends its watches, and serves only serializable"
                            + " reads until it has caught up. Check the voters, the network path to them, and its disk",
                    TimeUnit.NANOSECONDS.toSeconds(nowNs - confirmedNs));
        }
        if (isReading || nowNs - beganNs < (isCurrent ? INTERVAL_NS : retryNs)) {
            return 0;
        }
        isReading = true;
        beganNs = nowNs;
        barrier.begin(nowNs, (done, outcome, reply, offset) -> onRead(outcome));
        return 1;
    }

    private void onRead(ErrorCode outcome) {
        isReading = false;
        if (outcome != ErrorCode.OK) {
            return;
        }
        confirmedNs = beganNs;
        currentAsOfNs = OptionalLong.of(beganNs);
        if (!isCurrent && clock.nanoTime() - beganNs < ageNsMax / CATCH_UP_DIVISOR) {
            isCurrent = true;
            LOG.info(
                    "this replica has caught up, at revision {}",
                    state.machine().revision());
        }
    }
}
