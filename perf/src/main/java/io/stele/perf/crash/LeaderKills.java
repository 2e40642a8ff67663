package io.stele.perf.crash;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.perf.load.Completion;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.ScratchDirectory;
import io.stele.perf.process.ServerProcess;
import io.stele.perf.process.Standstills;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/** A cluster of real processes, in a directory of its own, whose leader is killed whenever that is asked for. */
public final class LeaderKills implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int AFTER_KILL_MS = 1_500;
    private static final Bytes PROBE = Bytes.of("leader-kills");

    private final ScratchDirectory directory;
    private final ProcessCluster cluster;
    private final SteleClient client;
    private final Standstills standstills = Standstills.watched();
    private final WriteGaps gaps = new WriteGaps(standstills, System::nanoTime);
    private int count;
    private boolean isPassed;

    public LeaderKills(int memberCount, List<String> flags) throws IOException, InterruptedException {
        directory = new ScratchDirectory("stele-kills");
        try {
            cluster = ProcessCluster.start(directory.path(), memberCount, flags);
        } catch (IOException | InterruptedException | RuntimeException e) {
            directory.close(); // says where the log of the member is that did not start
            throw e;
        }
        client = SteleClient.connect(new ClientContext()
                .endpoints(String.join(",", cluster.endpoints()))
                .requestTimeout(TIMEOUT));
    }

    public List<String> endpoints() {
        return cluster.endpoints();
    }

    /** A put that is done once whatever happens to the leader. */
    public void put(byte[] key, byte[] value, Completion completion) {
        var unused = client.kv().put(Bytes.of(key), Bytes.of(value)).whenComplete((result, failure) -> {
            if (failure == null) {
                completion.onSuccess(1, value.length);
            } else {
                completion.onFailure(failure.getMessage());
            }
        });
    }

    /** Kills the leader, and starts it again when the others have gone on; returns once it serves. */
    public void killLeader() throws InterruptedException {
        int leader = Math.max(0, cluster.leader(client));
        gaps.begin();
        cluster.node(leader).kill();
        client.kv().put(PROBE, PROBE).join();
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

    /** Milliseconds from a kill to the next write acknowledged that so much of the kills did not exceed. */
    public long gapMs(double share) {
        return gaps.percentileMs(share);
    }

    /** Memory of the member that has most, without what only caches files. */
    public long memoryBytes() {
        long most = 0;
        for (int i = 0; i < cluster.count(); i++) {
            most = Math.max(most, anonymousBytes(cluster.node(i)));
        }
        return most;
    }

    /** The anonymous resident memory of a server, or 0 if it is down or the host has no /proc. */
    static long anonymousBytes(ServerProcess node) {
        try {
            return node.anonymousBytes();
        } catch (IOException e) {
            return 0;
        }
    }

    /** What was done with them went well: nobody is going to look into what they stored and said. */
    public void onPassed() {
        isPassed = true;
    }

    /** Stops all members in good order; what they stored is deleted if all went well, this included. */
    @Override
    public void close() {
        standstills.close();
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
