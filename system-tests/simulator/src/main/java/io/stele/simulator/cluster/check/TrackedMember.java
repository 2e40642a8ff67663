package io.stele.simulator.cluster.check;

import io.stele.machine.StateMachine;
import io.stele.node.Node;
import io.stele.node.sim.SimHost;
import io.stele.simulator.Build;
import io.stele.storage.file.sim.SimDisk;

/** What the checks know about one member across its restarts: its processes, its log and its applied index. */
public final class TrackedMember {
    public final int number;
    public final String name;
    public final SimHost host;
    public final SimDisk disk;
    public final LogTracker log = new LogTracker();
    private Build build;
    private int bootNumber;
    private long applied;
    private int installCount;

    /** The node replaces its state machine when it installs a snapshot. Null while no process runs. */
    private StateMachine machine;

    public TrackedMember(int number, SimHost host) {
        this.number = number;
        this.host = host;
        name = host.name();
        disk = host.disk();
    }

    /** Null while no process runs. */
    public Node node() {
        return host.node();
    }

    public boolean isUp() {
        return node() != null;
    }

    public long memberId() {
        return host.memberId();
    }

    /** The build that its process runs, or ran last. */
    public Build build() {
        return build;
    }

    /** Counts its processes from 1. */
    public int bootNumber() {
        return bootNumber;
    }

    /** The applied index after its last duty cycle. */
    public long applied() {
        return applied;
    }

    /** Snapshots installed by all its processes. */
    public int installCount() {
        return installCount;
    }

    public void onStarting(Build newBuild) {
        bootNumber++;
        build = newBuild;
    }

    public void onOpened() {
        machine = node().machine();
        applied = machine.appliedIndex();
    }

    /** Whether the running process has installed a snapshot that {@link #onInstalled} has not recorded. */
    public boolean hasNewState() {
        return node().machine() != machine;
    }

    public void onInstalled() {
        machine = node().machine();
        applied = machine.installedIndex();
        installCount++;
    }

    public void onApplied(long logIndex) {
        applied = logIndex;
    }

    public void onEnded() {
        machine = null;
    }

    @Override
    public String toString() {
        return name;
    }
}
