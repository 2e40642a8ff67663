package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A follower catches up over a link on which appends queue, while heartbeats overtake them as on a node's two streams.
 * However many heartbeats the follower answers meanwhile, the leader sends each entry once and keeps its window.
 */
final class NarrowLinkTest {
    private static final int SEEDS = Integer.getInteger("stele.seeds", Tier.count(10, 100));
    private static final long FOLLOWER = 3;
    private static final int TICKS_MAX = 100_000;

    @Test
    void shouldSendEachEntryOnce() {
        TimedCluster.forSeeds(SEEDS, seed -> {
            Link link = new Link(seed);
            long missingCount = link.missingCount();
            missingCount += link.catchUp();
            assertEquals(missingCount, link.sentCount);
        });
    }

    @Test
    void shouldQueueNoMoreThanTheWindow() {
        TimedCluster.forSeeds(SEEDS, seed -> {
            Link link = new Link(seed);
            link.catchUp();
            assertTrue(link.queuedMax <= link.window, link.queuedMax + " appends in a window of " + link.window);
        });
    }

    /** Each read starts a heartbeat round. */
    @Test
    void shouldSendNoMoreAppendsForMoreReads() {
        TimedCluster.forSeeds(SEEDS, seed -> {
            Link link = new Link(seed);
            link.ticksPerEntry = TICKS_MAX;
            link.run(10);
            int before = link.queue.size();
            link.run(1);
            for (int i = 0; i < 20; i++) {
                link.cluster.read(link.leader.id());
                link.settle();
            }
            assertEquals(20, link.leader.reads().size());
            assertEquals(before + 1, link.queue.size());
        });
    }

    /** A follower with a full disk drops the appends that have entries, and answers the others. */
    @Test
    void shouldSendOneAppendAtATimeToAFollowerThatDropsEntries() {
        TimedCluster.forSeeds(SEEDS, seed -> {
            Link link = new Link(seed);
            link.cluster.filter(packet -> packet.to() != FOLLOWER || entryCount(packet) == 0);
            link.run(1000); // the leader fills its window once, when it has found the follower's last entry
            link.queuedMax = 0;
            link.run(500);
            assertEquals(1, link.queuedMax);
            link.cluster.heal();
            link.catchUp();
        });
    }

    private static int entryCount(Packet packet) {
        return packet.message().entryCount();
    }

    /** Three voters, of which the follower is behind a new leader and gets its appends at a fixed rate. */
    private static final class Link {
        private final SplittableRandom random;
        private final Cluster cluster;
        private final TestMember leader;
        private final ArrayDeque<Packet> queue = new ArrayDeque<>();
        private final int window;
        private int ticksPerEntry;
        private int headTicks;
        private long sentCount;
        private long queuedMax;

        Link(long seed) {
            random = new SplittableRandom(seed);
            window = random.nextInt(2, 9);
            ticksPerEntry = random.nextInt(1, 6);
            int batch = random.nextInt(1, 17);
            cluster = Cluster.ofVoters(
                    3, id -> Cluster.config(id).inflightMessagesMax(window).appendEntriesMax(batch));
            cluster.elect(1);
            cluster.cutOff(FOLLOWER);
            for (int i = random.nextInt(1, 200); i > 0; i--) {
                cluster.member(1).propose("missed " + i);
                cluster.settle();
            }
            cluster.raft(1).transferLeadership(2);
            cluster.settle();
            leader = cluster.member(2);
            assertEquals(Role.LEADER, leader.raft().role());
            cluster.heal();
        }

        long missingCount() {
            return leader.raft().lastIndex() - cluster.raft(FOLLOWER).durableIndex();
        }

        /** Runs beside writes that take up to half of the link. Returns their number. */
        long catchUp() {
            long writeCount = 0;
            boolean hasWrites = random.nextBoolean();
            for (int tick = 0; missingCount() > 0 || !queue.isEmpty(); tick++) {
                assertTrue(tick < TICKS_MAX, cluster::describe);
                if (hasWrites && random.nextInt(2 * ticksPerEntry) == 0) {
                    leader.propose("write " + writeCount++);
                }
                tick();
            }
            return writeCount;
        }

        void run(int ticks) {
            for (int i = 0; i < ticks; i++) {
                tick();
            }
        }

        private void tick() {
            cluster.tickAll();
            headTicks = queue.isEmpty() ? 0 : headTicks + 1;
            while (!queue.isEmpty() && headTicks >= entryCount(queue.peek()) * ticksPerEntry) {
                headTicks -= entryCount(queue.peek()) * ticksPerEntry;
                cluster.deliver(queue.poll());
            }
            settle();
        }

        void settle() {
            for (boolean isBusy = true; isBusy; ) {
                isBusy = false;
                for (TestMember member : cluster.members().values()) {
                    isBusy |= cluster.work(member);
                    isBusy |= member.sync();
                }
                List<Packet> leaving = List.copyOf(cluster.inFlight());
                cluster.inFlight().clear();
                leaving.forEach(this::send);
                isBusy |= !leaving.isEmpty();
            }
        }

        private void send(Packet packet) {
            if (packet.to() != FOLLOWER || packet.message().type() != MessageType.APPEND) {
                cluster.deliver(packet);
                return;
            }
            queue.add(packet);
            sentCount += entryCount(packet);
            queuedMax = Math.max(
                    queuedMax,
                    queue.stream().filter(each -> entryCount(each) > 0).count());
        }
    }
}
