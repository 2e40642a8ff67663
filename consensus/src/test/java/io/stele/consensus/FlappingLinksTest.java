package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.TimedCluster.Pace;
import io.stele.harness.Tier;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Links that lose every message for a fixed part of a fixed period. Random loss spares some exchange of any length, but
 * such links never let through one that is longer than their time up. The longest that Raft needs is an election
 * with the first commit of the new leader, which loses the quorum again in the next outage.
 */
final class FlappingLinksTest {
    private static final int SEEDS = Integer.getInteger("stele.seeds", Tier.count(20, 300));
    private static final long HEARTBEAT_MS = 50;
    private static final long MESSAGE_MS = 1;
    private static final long FSYNC_MS = 3;

    /** An election succeeds only in some periods, because its timeouts are random. */
    private static final int PERIODS_MAX = 30;

    @Test
    void shouldCommitIfLinksStayUpForAnElectionAndACommit() {
        TimedCluster.forSeeds(SEEDS, FlappingLinksTest::run);
    }

    private static void run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int voters = random.nextBoolean() ? 3 : 5;
        long syncMs = random.nextBoolean() ? 0 : random.nextLong(300);
        long roundTripMs = random.nextBoolean() ? 0 : random.nextLong(100);
        // Pre-vote, vote and append each take a round trip. Candidate and voter save with two fsyncs, the entry with
        // one.
        long upMs = 2 * HEARTBEAT_MS + 3 * (roundTripMs + 2 * MESSAGE_MS) + 5 * (syncMs + FSYNC_MS);
        upMs += random.nextBoolean() ? 0 : random.nextLong(1000);
        long anyPeriodMs = upMs + 1 + random.nextLong(random.nextBoolean() ? 300 : 3000);
        // With a multiple of the heartbeat interval and punctual ticks, heartbeats keep their place in the period.
        long periodMs = random.nextBoolean() ? anyPeriodMs : (anyPeriodMs / HEARTBEAT_MS + 1) * HEARTBEAT_MS;
        int lateUs = random.nextBoolean() ? 0 : 1000;

        TimedCluster timed =
                new TimedCluster(voters, seed, new Pace((int) MESSAGE_MS * 1000, (int) FSYNC_MS * 1000, lateUs));
        timed.awaitLeader(5000);
        timed.slowDown(id -> syncMs * 1000, id -> roundTripMs * 500);
        if (random.nextBoolean()) {
            timed.killLeader();
        }
        Predicate<Packet> flaps = links(random, voters);
        long phaseMs = random.nextLong(periodMs);
        long upUs = upMs * 1000;
        timed.cluster()
                .filter(packet -> !flaps.test(packet) || (timed.nowUs() + phaseMs * 1000) % (periodMs * 1000) < upUs);
        for (int i = 0; i < 2; i++) {
            timed.run(random.nextLong(2 * periodMs));
            assertTrue(
                    commitsWithin(timed, PERIODS_MAX * Math.max(periodMs, 1000)),
                    () -> "up for " + upUs / 1000 + " of " + periodMs + " ms:"
                            + timed.cluster().describe());
        }
    }

    private static Predicate<Packet> links(SplittableRandom random, int voters) {
        long one = 1L + random.nextInt(voters);
        long other = one % voters + 1;
        return switch (random.nextInt(6)) {
            case 0 -> packet -> packet.from() == one;
            case 1 -> packet -> packet.to() == one;
            case 2 -> packet -> packet.from() == one || packet.to() == one;
            case 3 ->
                packet -> (packet.from() == one && packet.to() == other)
                        || (packet.from() == other && packet.to() == one);
            default -> packet -> true;
        };
    }

    private static boolean commitsWithin(TimedCluster timed, long timeoutMs) {
        long next = 1
                + timed.cluster().members().values().stream()
                        .filter(TestMember::isUp)
                        .mapToLong(member -> member.raft().commitIndex())
                        .max()
                        .orElseThrow();
        for (long endUs = timed.nowUs() + timeoutMs * 1000; timed.nowUs() < endUs; timed.run(20)) {
            TestMember leader = timed.cluster().leader();
            if (leader != null && leader.raft().commitIndex() >= next) {
                return true;
            }
            if (leader != null && leader.raft().lastIndex() < next) {
                leader.propose("a write");
            }
        }
        return false;
    }
}
