package io.stele.node.read;

import io.stele.consensus.RaftStatus;
import io.stele.machine.MachineView;
import io.stele.machine.cluster.AlarmTable;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.read.PublishedView.Standing;
import io.stele.node.state.StateView;
import io.stele.transport.server.port.Caller;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Keeps the {@link PublishedView} current, on the node thread. Linearizable reads rest on when it is called: a term or
 * a commit index is published before a peer can learn of it, and a revision before a client can.
 */
@SuppressWarnings("ReferenceEquality") // the compared objects are replaced when they change
public final class ViewPublisher {
    /** Further callers are served by the node until permits expire. */
    static final int PERMITS_MAX = 4096;

    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final StateView state;
    private final BooleanSupplier servesAsFollower;
    private final Runnable publishTimeline;

    private volatile PublishedView view;
    private MachineView machine;
    private StateReaders readers;
    private long accessChangeCount;
    private boolean mayPermit;

    public ViewPublisher(
            ReplicatedLog log, StateView state, BooleanSupplier servesAsFollower, Runnable publishTimeline) {
        this.publishTimeline = publishTimeline;
        this.servesAsFollower = servesAsFollower;
        this.log = log;
        this.state = state;
        raft = log.status();
        machine = state.machine();
        readers = new StateReaders(machine.indexedReads());
        replace(standing(), machine.appliedIndex(), machine.revision());
    }

    /** Any thread. */
    PublishedView view() {
        return view;
    }

    /** Any thread. Fencing takes effect at once, without a new view. */
    boolean serves() {
        return state.serves();
    }

    /** Publishes Raft's state. It may be called in the middle of an apply. */
    public void publishRaft() {
        PublishedView current = view;
        Standing was = current.standing;
        if (was.term() == raft.term()
                && was.timelineId() == timelineId()
                && was.confirms() == confirms()
                && was.voters() == raft.readVoters()
                && was.refusesReadIndex() == refusesReadIndex()) {
            current.onCommitted(raft.commitIndex());
        } else {
            replace(standing(), current.appliedIndex(), current.revision());
        }
    }

    /** Publishes the applied state, between two entries. */
    public void publishState() {
        publishTimeline.run();
        MachineView current = state.machine();
        long changeCount = current.authorizer().changeCount() + current.tokens().changeCount();
        boolean isOpen = log.authFloor().isReachedBy(current)
                && !current.alarms().isRaised(AlarmTable.CORRUPT)
                && !current.followsEtcd();
        if (current == machine && changeCount == accessChangeCount && isOpen == mayPermit) {
            view.onApplied(current.appliedIndex(), current.revision());
        } else {
            readers = current == machine ? readers : new StateReaders(current.indexedReads());
            machine = current;
            accessChangeCount = changeCount;
            mayPermit = isOpen;
            replace(standing(), current.appliedIndex(), current.revision());
        }
    }

    /** From now on the member confirms no term, and the I/O threads answer no read. */
    public void publishStop() {
        replace(new Standing(raft.term(), timelineId(), false, null, false), view.appliedIndex(), view.revision());
    }

    /** Null if the caller has none in the current view. It may have expired. */
    public ReadPermit permitOf(Caller caller) {
        return view.permits.get(caller);
    }

    /** Whether {@link #permit} may be called, as of the last {@link #publishState}. */
    public boolean takesPermit() {
        return mayPermit && view.permits.size() < PERMITS_MAX;
    }

    /** The permit must follow from the state that was published last. */
    public void permit(ReadPermit permit) {
        view.permits.put(permit.caller(), permit);
    }

    public void removePermits(Predicate<ReadPermit> filter) {
        if (!view.permits.isEmpty()) {
            view.permits.values().removeIf(filter);
        }
    }

    private void replace(Standing standing, long appliedIndex, long revision) {
        PublishedView next = new PublishedView(standing, readers);
        next.onCommitted(raft.commitIndex());
        next.onApplied(appliedIndex, revision);
        view = next;
    }

    private Standing standing() {
        return new Standing(raft.term(), timelineId(), confirms(), raft.readVoters(), refusesReadIndex());
    }

    private long timelineId() {
        return log.timelineId().isLegacy() ? 0 : log.timelineId().id();
    }

    private boolean confirms() {
        return raft.confirmsReads() && !log.awaitsTimelineId();
    }

    private boolean refusesReadIndex() {
        return !servesAsFollower.getAsBoolean();
    }
}
