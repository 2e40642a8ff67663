package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.machine.MachineView;
import io.stele.machine.history.HistoryScan;
import io.stele.node.queue.InternalRequests;
import io.stele.node.state.HistoryBudget;
import io.stele.node.state.StateView;
import io.stele.settings.ServerConfig;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the oldest history while the keys and their history exceed the {@link HistoryBudget}, and at no other
 * time. The newest writes always stay, as many as fill a quarter of the budget, so watches and paged reads work even if
 * the live keys alone exceed it.
 *
 * <p>The leader decides from the pages in use, the {@linkplain DiskReporter reported disks} and the stored versions.
 * All of those are durable, so a new leader continues where the last one stopped.
 *
 * <p>What a compaction frees is known only after its sweep. So a step is short, and the next waits for that sweep.
 */
public final class BudgetCompactor {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetCompactor.class);

    // These are shares of the budget.
    private static final int KEPT_SHARE = 4;
    private static final int STEP_SHARE = 16;
    private static final int GRAIN_SHARE = 1024;

    /** An excess of less than a whole step waits this long after the last one. So does a proposal that was lost. */
    private static final long STEP_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RaftStatus raft;
    private final StateView state;
    private final InternalRequests requests;
    private final ServerConfig config;
    private long nextCheckNs;
    private long nextStepNs;
    private long proposedRevision;
    private long loggedBytes;
    private boolean isExceeded;

    public BudgetCompactor(
            RaftStatus raft, StateView state, InternalRequests requests, ServerConfig config, long nowNs) {
        this.raft = raft;
        this.state = state;
        this.requests = requests;
        this.config = config;
        nextCheckNs = nowNs;
        nextStepNs = nowNs;
    }

    public int doWork(long nowNs) {
        if (nowNs - nextCheckNs < 0) {
            return 0;
        }
        nextCheckNs = nowNs + CHECK_NS;
        long budget = state.serves() ? HistoryBudget.bytes(config, state.machine()) : 0;
        isExceeded = budget > 0 && state.spaceUsed() > budget;
        if (!isExceeded || !raft.isLeader()) {
            return 0;
        }
        HistoryScan scan = state.machine().historyScan();
        long neededBytes = budget / STEP_SHARE + budget / KEPT_SHARE;
        if (!scan.covers(neededBytes)) {
            boolean hasAdvanced = scan.advance(budget / GRAIN_SHARE);
            if (!scan.covers(neededBytes)) {
                nextCheckNs = nowNs;
                return hasAdvanced ? 1 : 0;
            }
        }
        return step(budget, nowNs) ? 1 : 0;
    }

    /** Whether this member's pages exceeded the budget at the last check, so that its sweep should not wait. */
    public boolean isExceeded() {
        return isExceeded;
    }

    private boolean step(long budget, long nowNs) {
        MachineView machine = state.machine();
        long excess = state.spaceUsed() - budget;
        long stepBytes = budget / STEP_SHARE;
        boolean isUrgent = excess >= stepBytes && machine.compactRevision() >= proposedRevision;
        if (!(isUrgent || nowNs - nextStepNs >= 0) || !machine.hasSwept(machine.compactRevision())) {
            return false;
        }
        long revision = machine.historyScan().revisionAfter(Math.min(excess, stepBytes), budget / KEPT_SHARE);
        if (revision == 0 || !AutoCompactor.propose(requests, revision)) {
            return false;
        }
        proposedRevision = revision;
        nextStepNs = nowNs + STEP_NS;
        if (budget != loggedBytes) {
            loggedBytes = budget;
            LOG.info(
                    "the keys and their history exceed their budget of {} bytes, so the oldest history is compacted"
                            + " from now on; --auto-compaction-retention overrides the budget",
                    budget);
        }
        return true;
    }
}
