package io.stele.perf.check;

import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.Access;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.option.Usage;
import io.stele.perf.process.LocalCluster;
import io.stele.perf.report.Findings;
import io.stele.perf.target.Link;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * A workload with a checker. Its options are picocli's fields, and it runs once. The command opens the servers,
 * reserves the keys, prints the findings and cleans up.
 */
public abstract class Check {
    /**
     * What a check runs on.
     *
     * @param prefix of its keys, to which no other client writes
     * @param own null unless the command has started the servers
     * @param progress receives lines that cannot wait for the end
     */
    public record Subject(
            Target target,
            List<String> endpoints,
            Access access,
            String prefix,
            Permit permit,
            LocalCluster own,
            Consumer<String> progress) {}

    protected Subject subject;
    protected Supervisor supervisor;
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    /** What {@code --target} may say. The first is the default. */
    public List<String> protocols() {
        return List.of("stele", "etcd");
    }

    /** Whether stelectl's context and variables may choose the cluster. */
    public boolean followsContext() {
        return true;
    }

    /** Flags for the members that {@code --members} starts. The user's own override them. */
    public List<String> serverFlags() {
        return List.of();
    }

    /** Refuses wrong options through {@link Usage}. {@code members} is the size of the command's own cluster, or 0. */
    public abstract void checkOptions(int members);

    /** Throws if the check must not run on this store. */
    public abstract StoreFootprint footprint(Target target);

    /** Sends the loads through the supervisor, and makes the final checks. A stop can end it anywhere. */
    protected abstract void offer() throws IOException, InterruptedException;

    /** Adds what has been measured and found, however far the run got. */
    protected abstract void report(Findings findings);

    public final Findings run(Subject on, Supervisor by) {
        subject = on;
        supervisor = by;
        try {
            supervisor.run(this::offer);
            Findings findings = new Findings();
            report(findings);
            findings.add(supervisor);
            return findings;
        } finally {
            CloseHelper.closeAll(opened);
        }
    }

    /** Closes it after the report, and before anything that was opened earlier. */
    protected final <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Starts work beside the load, which ends with the run at the latest. */
    protected final Future<?> beside(Supervisor.Work work) {
        Future<?> task = Pacing.beside(work);
        opened.push(() -> task.cancel(true));
        return task;
    }

    /** Opens a connection with a thread of its own. Their numbers spread them over the endpoints. */
    protected final Link openLink(int number) {
        return Link.open(subject.target.protocol(), subject.endpoints, subject.access, number);
    }
}
