package io.stele.perf.dev.crash;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.perf.load.Completion;
import io.stele.perf.process.ClusterClients;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.ProcessPauses;
import io.stele.perf.process.ScratchDirectory;
import io.stele.perf.process.ServerProcess;
import io.stele.perf.watch.WatchedServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/** A cluster of processes in a scratch directory, whose leader is killed on request. */
public final class LeaderKills implements WatchedServers, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int AFTER_KILL_MS = 1_500;
    private static final Bytes FIRST_KEY = Bytes.of("leader-kills");

    private final ScratchDirectory directory;
    private final ProcessCluster cluster;
    private final SteleClient client;
    private final ProcessPauses pauses = ProcessPauses.watched();
    private final WriteGaps gaps = new WriteGaps(pauses, System::nanoTime);
    private int count;
    private boolean isPassed;

    public LeaderKills(int memberCount, List<String> flags) throws IOException, InterruptedException {
        directory = new ScratchDirectory("stele-kills");
        try {
            cluster = ProcessCluster.start(directory.path(), memberCount, flags);
        } catch (IOException | InterruptedException | RuntimeException e) {
            directory.close(); // prints where the members' logs are
            throw e;
        }
        client = ClusterClients.connect(cluster, TIMEOUT);
    }

    @Override
    public List<String> endpoints() {
        return cluster.endpoints();
    }

    /** A put that is applied exactly once, also across a leader change. */
    public void put(byte[] key, byte[] value, Completion completion) {
        completion.after(client.kv().put(Bytes.of(key), Bytes.of(value)), put -> 1, value.length);
    }

    /** Kills the leader, restarts it after the election, and returns when it serves. */
    @Override
    public void killLeader() throws InterruptedException {
        int leader = Math.max(0, cluster.leader(client));
        gaps.begin();
        cluster.node(leader).kill();
        client.kv().put(FIRST_KEY, FIRST_KEY).join();
        gaps.onAcknowledged();
        gaps.end();
        Thread.sleep(AFTER_KILL_MS);
        try {
            cluster.start(leader);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        count++;
    }

    public int count() {
        return count;
    }

    /** The given percentile, from 0 to 1, of the time from a kill to the next acknowledged write. */
    public long gapMs(double share) {
        return gaps.percentileMs(share);
    }

    /** The highest held memory of any member. */
    @Override
    public long memoryBytes() {
        long most = 0;
        for (int i = 0; i < cluster.count(); i++) {
            most = Math.max(most, heldBytes(cluster.node(i)));
        }
        return most;
    }

    /** The held memory of a server, or 0 if it is down or the host has no /proc. */
    private static long heldBytes(ServerProcess node) {
        try {
            return node.heldBytes();
        } catch (IOException e) {
            return 0;
        }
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
