package io.stele.perf.process;

import io.stele.client.ClientContext;
import io.stele.client.StatusResult;
import io.stele.client.SteleClient;
import io.stele.perf.load.BenchException;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The member that leads a cluster, and its term. An election afterwards proves that a fault has hit it. */
public record Leader(int member, long term) {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int ASK_INTERVAL_MS = 20;

    /** Waits until the first member knows a leader. */
    public static Leader await(ProcessCluster cluster) throws InterruptedException {
        return await(cluster, 0, leader -> true, "the cluster has no leader");
    }

    /** Waits until the other members have replaced this leader, if they are enough to do so. */
    public void awaitSuccessor(ProcessCluster cluster) throws InterruptedException {
        if (cluster.count() >= LocalCluster.FAILOVER_MEMBERS_MIN) {
            await(cluster, (member + 1) % cluster.count(), next -> next.term > term, "the fault caused no election");
        }
    }

    private static Leader await(ProcessCluster cluster, int bystander, Predicate<Leader> isAwaited, String complaint)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        try (SteleClient client = SteleClient.connect(
                new ClientContext().endpoints(cluster.endpoint(bystander)).requestTimeout(TIMEOUT))) {
            while (System.nanoTime() - deadlineNs < 0) {
                StatusResult status = client.maintenance().status().join();
                var leader = IntStream.range(0, cluster.count())
                        .filter(i -> cluster.memberId(i) == status.leaderId())
                        .mapToObj(i -> new Leader(i, status.header().raftTerm()))
                        .filter(isAwaited)
                        .findFirst();
                if (leader.isPresent()) {
                    return leader.get();
                }
                Thread.sleep(ASK_INTERVAL_MS);
            }
        }
        throw new BenchException(complaint + " within " + TIMEOUT.toSeconds() + " s");
    }
}
