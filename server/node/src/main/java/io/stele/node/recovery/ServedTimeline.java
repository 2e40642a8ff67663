package io.stele.node.recovery;

import io.stele.machine.MachineView;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.state.StateView;
import io.stele.protocol.TimelineMark;
import io.stele.storage.wal.TimelineId;
import java.util.function.Consumer;

/** Tells the clients' link which timeline this member serves, so that clients notice a restore or a recovery. */
public final class ServedTimeline {
    private final Consumer<TimelineMark> clients;
    private final ReplicatedLog log;
    private final StateView state;
    private TimelineMark reported = TimelineMark.PENDING;
    private boolean hasCaughtUp;

    public ServedTimeline(Consumer<TimelineMark> clients, ReplicatedLog log, StateView state) {
        this.clients = clients;
        this.log = log;
        this.state = state;
    }

    /** Call before the member serves its first client. */
    public void onCaughtUp() {
        hasCaughtUp = true;
        update();
    }

    /** Call after each entry, before a client can learn of it, and in each duty cycle. */
    public void update() {
        MachineView machine = state.machine();
        if (!hasCaughtUp || !state.serves() || machine.followsEtcd()) {
            if (!reported.isPending()) {
                report(TimelineMark.PENDING);
            }
            return;
        }
        long timelineId = idOf(log.timelineId());
        if (reported.isPending()
                || reported.timelineId() != timelineId
                || reported.startRevision() != machine.startRevision()) {
            report(new TimelineMark(timelineId, machine.startRevision(), machine.etcdClusterId(), false));
        }
    }

    private static long idOf(TimelineId timelineId) {
        return switch (timelineId.status()) {
            case LEGACY -> TimelineMark.LEGACY_TIMELINE_ID;
            case PROVISIONAL -> 0;
            case SETTLED -> timelineId.id();
        };
    }

    private void report(TimelineMark timeline) {
        reported = timeline;
        clients.accept(timeline);
    }
}
