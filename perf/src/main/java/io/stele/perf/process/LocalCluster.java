package io.stele.perf.process;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/** A cluster of processes in a scratch directory, with the time that each of its faults stopped writes. */
public final class LocalCluster implements AutoCloseable {
    /** A smaller cluster cannot elect a leader while one member is down. */
    public static final int FAILOVER_MEMBERS_MIN = 3;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int AFTER_KILL_MS = 1_500;
    private static final Bytes FIRST_KEY = Bytes.of("leader-kills");

    private final ScratchDirectory directory;
    private final ProcessCluster cluster;
    private final SteleClient client;
    private final ProcessPauses pauses = ProcessPauses.watched();
    private final WriteGaps gaps = new WriteGaps(pauses, System::nanoTime);

    private boolean isPassed;

    public LocalCluster(int memberCount, List<String> flags) throws IOException, InterruptedException {
        this(memberCount, flags, MemberHosts.LOOPBACK);
    }

    public LocalCluster(int memberCount, List<String> flags, MemberHosts hosts)
            throws IOException, InterruptedException {
        directory = new ScratchDirectory("stele-cluster");
        try {
            cluster = ProcessCluster.start(directory.path(), memberCount, flags, hosts);
        } catch (IOException | InterruptedException | RuntimeException e) {
            directory.close(); // prints where the members' logs are
            throw e;
        }
        client = ClusterClients.connect(cluster, TIMEOUT);
    }

    public List<String> endpoints() {
        return cluster.endpoints();
    }

    /** Kills the leader, restarts it after the election, and returns when it serves. */
    public void killLeader() throws IOException, InterruptedException {
        Leader leader = Leader.await(cluster);
        gaps.begin();
        cluster.node(leader.member()).kill();
        client.kv().put(FIRST_KEY, FIRST_KEY).join();
        gaps.onAcknowledged();
        gaps.end();
        leader.awaitSuccessor(cluster);
        Thread.sleep(AFTER_KILL_MS);
        cluster.start(leader.member());
    }

    public WriteGaps gaps() {
        return gaps;
    }

    public ProcessCluster processes() {
        return cluster;
    }

    /** Marks the run as successful, so that its data and logs are deleted. */
    public void onPassed() {
        isPassed = true;
    }

    /** Stops the members with SIGTERM. Their data is kept if the run or the stop failed. */
    @Override
    public void close() {
        pauses.close();
        client.close();
        try (directory;
                cluster) {
            cluster.stop();
            if (isPassed) {
                directory.onPassed();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
