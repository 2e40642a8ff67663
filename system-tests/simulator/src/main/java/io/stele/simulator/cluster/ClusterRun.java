package io.stele.simulator.cluster;

import io.stele.simulator.Coverage;
import io.stele.simulator.Prng;
import io.stele.simulator.SimTime;
import io.stele.simulator.Trace;
import io.stele.simulator.check.CommittedPrefix;
import java.util.function.Consumer;

/** What all parts of one cluster run share. It knows no member and no client. */
final class ClusterRun {
    final Prng prng;
    final ClusterOptions options;
    final ClusterPorts ports;
    final SimTime time = new SimTime();
    final Scheduler scheduler = new Scheduler(time);
    final Coverage coverage = new Coverage();
    final Trace trace;
    final CommittedPrefix prefix = new CommittedPrefix();

    /** In force during the faults and the progress check. */
    Environment environment;

    boolean isFaultPhaseOver;

    /** Whether the administrator waits for an answer. */
    boolean isChangeRequested;

    ClusterRun(Prng prng, ClusterOptions options, ClusterPorts ports, Consumer<String> listener) {
        this.prng = prng;
        this.options = options;
        this.ports = ports;
        environment = options.environment;
        trace = new Trace(time, listener);
    }

    /** Adds a line to the trace. */
    void log(String line) {
        trace.log(line);
    }
}
