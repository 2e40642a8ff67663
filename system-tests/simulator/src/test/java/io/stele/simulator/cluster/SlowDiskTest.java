package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.cluster.DiskDelay.Calls;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One member's reads, writes or syncs hang or are slow. With a healthy majority, writes resume within 5 s. With or
 * without one, every member keeps answering keep-alives, and no renewed lease expires. The simulator's other checks run
 * too. {@code -Dslowdisk.seeds=N} runs more.
 */
class SlowDiskTest {
    private static final int SEEDS = Integer.getInteger("slowdisk.seeds", 6);
    private static final long RESUME_NS = 5 * SECOND_NS;
    private static final long FAULT_NS = 16 * SECOND_NS;
    private static final long TIMEOUT_NS = 30 * SECOND_NS;
    private static final int TTL = 3;
    private static final int KEYS = 40;

    enum Fault {
        READS(EnumSet.of(Calls.READS)),
        WRITES(EnumSet.of(Calls.VALUE_WRITES, Calls.CHECKPOINTS)),
        SYNCS(EnumSet.of(Calls.WAL_SYNCS)),
        ALL(EnumSet.allOf(Calls.class));

        @SuppressWarnings("ImmutableEnumChecker") // never changed
        private final Set<Calls> calls;

        Fault(Set<Calls> calls) {
            this.calls = calls;
        }
    }

    @Test
    void shouldReplaceALeaderWhoseReadsHang() {
        onClusters(1, run -> {
            SimMember leader = run.world.leader();
            run.checkWritesResume(leader, Fault.READS, DiskDelay.HANG_NS);
            assertNotSame(leader, run.world.leader());
        });
    }

    @Tag("slow")
    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void shouldResumeWritesWhenTheLeadersDiskHangs(Fault fault) {
        onClusters(SEEDS, run -> run.checkWritesResume(run.world.leader(), fault, DiskDelay.HANG_NS));
    }

    @Tag("slow")
    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void shouldResumeWritesWhenTheLeadersDiskIsSlow(Fault fault) {
        onClusters(
                SEEDS,
                run -> run.checkWritesResume(
                        run.world.leader(), fault, Prng.logUniform(run.random, 20 * MS_NS, 4 * SECOND_NS)));
    }

    @Tag("slow")
    @Tag("long")
    @Test
    void shouldKeepItsLeaderWhenAFollowersDiskHangs() {
        onClusters(SEEDS, run -> {
            SimMember leader = run.world.leader();
            SimMember follower = run.world.members.get((leader.number + 1) % run.world.members.size());
            run.checkWritesResume(follower, Fault.ALL, DiskDelay.HANG_NS);
            assertSame(leader, run.world.leader());
        });
    }

    /** The backoff between transfers for slowness must not keep a leader whose disk hangs. */
    @Tag("slow")
    @Tag("long")
    @Test
    void shouldReplaceTheSameLeaderAgainSoonAfter() {
        onClusters(SEEDS, run -> {
            SimMember first = run.world.leader();
            run.checkWritesResume(first, Fault.READS, DiskDelay.HANG_NS);
            while (run.world.leader() != first) {
                run.world.up().forEach(member -> member.node().raft().transferLeadership(first.memberId()));
                run.load(SECOND_NS);
            }
            run.checkWritesResume(first, Fault.READS, DiskDelay.HANG_NS);
        });
    }

    @Tag("slow")
    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"READS", "SYNCS"})
    void shouldRenewLeasesWhileNoMemberCanApply(Fault fault) {
        onClusters(1, run -> {
            run.world.members.forEach(member -> run.delay(member, fault, DiskDelay.HANG_NS));
            run.load(FAULT_NS + TTL * SECOND_NS);
            assertTrue(run.longestWriteGapNs > FAULT_NS / 2, "the fault stopped no write");
        });
    }

    private static void onClusters(int count, Consumer<Run> test) {
        Seeds.onQuietClusters(count, world -> {
            if (world.options.leaseCheckpointMs < TTL * 1000) {
                return false; // it treats the leases as long ones, which are renewed through the log and can wait
            }
            Run run = new Run(world);
            test.accept(run);
            world.answers.checkLinearizability();
            return true;
        });
    }

    private static final class Run {
        private final ClusterWorld world;
        private final SplittableRandom random;
        private final List<Holder> holders = new ArrayList<>();
        private final List<ClusterClient> writers = new ArrayList<>();
        private final List<Call> writes = new ArrayList<>();
        private final List<SimMember> delayed = new ArrayList<>();
        private long writtenNs;
        private long longestWriteGapNs;

        Run(ClusterWorld world) {
            this.world = world;
            random = world.prng.stream(Decision.ADMIN, 0, 0);
            world.members.forEach(SimMember::useReaderThreads);
            Seeds.bootAll(world, TIMEOUT_NS);
            for (SimMember member : world.members) {
                writers.add(connect(100 + member.number, member));
                holders.add(new Holder(world, connect(150 + member.number, member)));
            }
            writtenNs = world.time.nanoTime();
            load(2 * SECOND_NS);
        }

        private ClusterClient connect(int number, SimMember member) {
            ClusterClient client = ClusterClient.passive(world, number);
            client.connect(member);
            return client;
        }

        void delay(SimMember member, Fault fault, long callNs) {
            member.threads.delay.begin(fault.calls, callNs, world.time.nanoTime() + FAULT_NS);
            delayed.add(member);
        }

        void checkWritesResume(SimMember victim, Fault fault, long callNs) {
            delay(victim, fault, callNs);
            load(FAULT_NS);
            assertTrue(
                    longestWriteGapNs <= RESUME_NS,
                    "no write succeeded for " + longestWriteGapNs / MS_NS + " ms while " + victim.threads.delay);
            delayed.clear();
            load(SECOND_NS);
        }

        /** Overwrites values, and reads the previous ones, through the healthy members if there are any. */
        void load(long durationNs) {
            for (long endNs = world.time.nanoTime() + durationNs; world.time.nanoTime() < endNs; ) {
                delayed.forEach(member -> member.disk.evict(random.nextLong(), 1));
                ClusterClient writer = writers.get(random.nextInt(writers.size()));
                boolean isHealthy = !delayed.contains(writer.member()) || delayed.size() == writers.size();
                if (isHealthy && writes.size() < 48) {
                    byte[] key = ("s" + random.nextInt(KEYS)).getBytes(US_ASCII);
                    byte[] value = new byte[1500 + random.nextInt(3000)];
                    random.nextBytes(value);
                    writes.add(writer.send(new RequestWriter().put(key, value, 0, RequestWriter.PREVIOUS), "put"));
                }
                holders.forEach(Holder::renew);
                world.runTo(world.time.nanoTime() + ClusterOptions.around(random, 40 * MS_NS));
                noteWrites();
            }
        }

        private void noteWrites() {
            for (Call write : writes) {
                if (write.outcome == Call.Outcome.ANSWERED && write.error() == null) {
                    writtenNs = Math.max(writtenNs, write.returnedNs);
                }
            }
            writes.removeIf(write -> write.outcome != Call.Outcome.WAITING);
            longestWriteGapNs = Math.max(longestWriteGapNs, world.time.nanoTime() - writtenNs);
        }
    }

    /** Like etcd's client, it renews after a third of the TTL, and gives the lease up after a TTL without a reply. */
    private static final class Holder {
        private final ClusterWorld world;
        private final ClusterClient client;
        private final long leaseId;
        private Call last;
        private long renewedNs;

        Holder(ClusterWorld world, ClusterClient client) {
            this.world = world;
            this.client = client;
            leaseId = 1000L + client.member().number;
            last = client.send(new RequestWriter().leaseGrant(leaseId, TTL), "grant");
            world.runUntil("the grant", TIMEOUT_NS, client::isQuiet);
            assertNull(last.error());
        }

        void renew() {
            long nowNs = world.time.nanoTime();
            if (last.outcome == Call.Outcome.ANSWERED && last.error() == null) {
                renewedNs = last.returnedNs;
            }
            assertTrue(world.answers.model().hasLease(leaseId), "the lease of " + client.member() + " has expired");
            assertTrue(
                    nowNs - renewedNs < TTL * SECOND_NS,
                    () -> client.member() + " has answered no keep-alive for a TTL" + world.describe());
            if (last.outcome != Call.Outcome.WAITING && nowNs - renewedNs >= TTL * SECOND_NS / 3) {
                last = client.send(new RequestWriter().leaseKeepAlive(leaseId), "keep-alive");
            }
        }
    }
}
