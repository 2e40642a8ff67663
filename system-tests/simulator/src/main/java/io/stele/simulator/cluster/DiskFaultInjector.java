package io.stele.simulator.cluster;

import io.stele.simulator.Coverage.Total;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.wal.Superblock;

/** Observes the disk calls of one member process, and injects a fault at one of them on request. */
final class DiskFaultInjector implements FaultPlan {
    private final ClusterRun run;
    private final String memberName;
    private long callsLeft;
    private DiskFault fault = DiskFault.NONE;
    private boolean errorHappened;
    private boolean pageSyncFailed;
    private boolean voteSynced = true;

    DiskFaultInjector(ClusterRun run, String memberName) {
        this.run = run;
        this.memberName = memberName;
    }

    /** Injects the fault after skipping this many calls. */
    void arm(long calls, DiskFault newFault) {
        callsLeft = calls;
        fault = newFault;
    }

    /** Whether a call has failed with an error, so that the node may stop. */
    boolean errorHappened() {
        return errorHappened;
    }

    boolean pageSyncFailed() {
        return pageSyncFailed;
    }

    /** Whether the superblock was synced since the previous call. */
    boolean takeVoteSynced() {
        boolean answer = voteSynced;
        voteSynced = false;
        return answer;
    }

    @Override
    public DiskFault onCall(long call, DiskOperation operation, String name) {
        run.coverage.note(Total.PORT_CALLS);
        if (operation == DiskOperation.SYNC && name.startsWith(Superblock.NAME)) {
            voteSynced = true;
        }
        if (fault == DiskFault.NONE || callsLeft-- > 0) {
            return DiskFault.NONE;
        }
        DiskFault now = fault;
        fault = DiskFault.NONE;
        errorHappened = now == DiskFault.EIO || now == DiskFault.NO_SPACE;
        pageSyncFailed = errorHappened && operation == DiskOperation.SYNC && name.startsWith("pages");
        run.coverage.note(Total.FAULTS);
        run.coverage.note(errorHappened ? ClusterFault.ERROR_AT_CALL : ClusterFault.CRASH_AT_CALL);
        run.log(memberName + ": " + now + " at " + operation + " " + name);
        return now;
    }
}
