package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineView;
import io.stele.machine.cluster.MemberTable;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.HistoryBudget;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.DiskSizeRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.settings.ServerConfig;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;

/**
 * Records a voter's disk space in the replicated state, for the {@link HistoryBudget}. So it counts even while the
 * voter is down, which is when it comes to need a repair. The space is the page file and what is free beside it,
 * because other files may share the disk.
 */
public final class DiskReporter {
    /** A request may be lost, so it is repeated after this time. */
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** Less space is reported only after this time, so that a short-lived file costs no history. */
    private static final long SHRUNK_NS = TimeUnit.MINUTES.toNanos(5);

    /** A change by less than this share is not worth an entry. */
    private static final int NOTICEABLE_SHARE = 8;

    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final ServerConfig config;
    private long nextCheckNs;
    private long notShrunkNs;

    public DiskReporter(RaftStatus raft, StateView state, InternalRequests requests, ServerConfig config, long nowNs) {
        this.raft = raft;
        this.state = state;
        this.requests = requests;
        this.config = config;
        nextCheckNs = nowNs;
        notShrunkNs = nowNs;
    }

    public void onTick(long nowNs) {
        if (nowNs - nextCheckNs < 0) {
            return;
        }
        if (!mayReport(state.machine())) {
            notShrunkNs = nowNs; // an operator may copy the data during an outage
            return;
        }
        nextCheckNs = nowNs + CHECK_NS;
        long bytes = state.fileLength() + Math.min(state.dataFreeBytes(), Long.MAX_VALUE / 2);
        long reported = state.machine().members().diskBytes(raft.memberId());
        long noticeable = reported / NOTICEABLE_SHARE;
        if (bytes >= reported - noticeable) {
            notShrunkNs = nowNs;
        }
        if (reported == MemberTable.UNKNOWN_DISK || bytes > reported + noticeable || nowNs - notShrunkNs >= SHRUNK_NS) {
            submit(bytes);
        }
    }

    private boolean mayReport(MachineView machine) {
        return HistoryBudget.isWanted(config, machine)
                && machine.featureLevel() >= FeatureLevel.HISTORY_BUDGET
                && machine.members().membership().isVoter(raft.memberId())
                && raft.isLed()
                && state.serves();
    }

    private void submit(long bytes) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        DiskSizeRequestEncoder request = new DiskSizeRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(0)
                .memberId(raft.memberId())
                .diskBytes(bytes);
        requests.submit(buffer, request.limit());
    }
}
