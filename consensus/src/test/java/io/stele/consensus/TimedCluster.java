package io.stele.consensus;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/**
 * Voters in simulated time, each with its own tick phase, and with message and fsync latencies. Deterministic for a
 * seed.
 */
final class TimedCluster {
    static final int TICK_US = 25_000;

    /** The maximum delay of a message, an fsync and a tick, in microseconds. */
    record Pace(int messageUs, int fsyncUs, int lateUs) {}

    private record Event(long atUs, long sequence, Runnable what) {}

    private final Cluster cluster;
    private final SplittableRandom random;
    private Pace pace;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atUs).thenComparingLong(Event::sequence));
    private long nowUs;
    private long sequence;
    private boolean tellsOfTheDead;
    private LongUnaryOperator syncUs = id -> 0;
    private LongUnaryOperator oneWayUs = id -> 0;

    TimedCluster(int voters, long seed, Pace pace) {
        this.pace = pace;
        random = new SplittableRandom(seed);
        cluster = Cluster.ofVoters(
                voters, id -> Cluster.config(id).seed(seed * 31 + id).heartbeatTicks(2));
        for (TestMember member : cluster.members().values()) {
            member.savesSlowly(true);
            at(random.nextInt(TICK_US), () -> tick(member));
        }
    }

    /** Runs a test for each seed, and names the one that fails. */
    static void forSeeds(int count, LongConsumer test) {
        for (int seed = 0; seed < count; seed++) {
            try {
                test.accept(seed);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** The highest term of a running member. */
    long term() {
        return cluster.members().values().stream()
                .filter(TestMember::isUp)
                .mapToLong(member -> member.raft().term())
                .max()
                .orElseThrow();
    }

    long nowUs() {
        return nowUs;
    }

    Cluster cluster() {
        return cluster;
    }

    /** From now on a follower with a silent leader learns whether its process has exited, as a kernel would report. */
    void reportStoppedPeers() {
        tellsOfTheDead = true;
    }

    /** Adds to every fsync of a member, and to every message from or to it. */
    void slowDown(LongUnaryOperator syncUsById, LongUnaryOperator oneWayUsById) {
        syncUs = syncUsById;
        oneWayUs = oneWayUsById;
    }

    /** Ends the fsyncs that are under way, and makes later ones fast. */
    void recoverDisks() {
        syncUs = id -> 0;
        pace = new Pace(pace.messageUs(), 3_000, pace.lateUs());
        for (TestMember member : cluster.members().values()) {
            if (member.saving() != null) {
                endSave(member, member.saving());
            }
            endSync(member);
        }
    }

    private void at(long delayUs, Runnable what) {
        events.add(new Event(nowUs + delayUs, sequence++, what));
    }

    private long upTo(int mostUs) {
        return 1L + random.nextInt(mostUs);
    }

    private void tick(TestMember member) {
        at(TICK_US + (pace.lateUs() == 0 ? 0 : random.nextInt(pace.lateUs())), () -> tick(member));
        if (!member.isUp()) {
            return;
        }
        Raft raft = member.raft();
        long syncTicks = syncUs.applyAsLong(member.id()) / TICK_US;
        raft.writeDelay(syncTicks, syncTicks);
        raft.tick();
        if (tellsOfTheDead && raft.leaderSilentTicks() > 2) {
            long leaderId = raft.leaderId();
            at(upTo(pace.messageUs()), () -> transcribe(member, leaderId));
        }
        work(member);
    }

    private void transcribe(TestMember member, long leaderId) {
        if (member.isUp() && !cluster.member(leaderId).isUp()) {
            member.raft().onPeerStopped(leaderId);
        }
    }

    private void work(TestMember member) {
        HardState before = member.saving();
        cluster.work(member);
        HardState saving = member.saving();
        if (saving != null && !saving.equals(before)) {
            at(upTo(pace.fsyncUs()) + 2 * syncUs.applyAsLong(member.id()), () -> endSave(member, saving));
        }
        List<Packet> leaving = new ArrayList<>(cluster.inFlight());
        cluster.inFlight().clear();
        for (Packet packet : leaving) {
            at(
                    Math.max(oneWayUs.applyAsLong(member.id()), oneWayUs.applyAsLong(packet.to()))
                            + upTo(pace.messageUs()),
                    () -> deliver(packet));
        }
        if (member.beginSync()) {
            at(upTo(pace.fsyncUs()) + syncUs.applyAsLong(member.id()), () -> endSync(member));
        }
    }

    private void deliver(Packet packet) {
        cluster.deliver(packet);
        TestMember receiver = cluster.member(packet.to());
        if (receiver.isUp()) {
            work(receiver);
        }
    }

    private void endSave(TestMember member, HardState saved) {
        if (saved.equals(member.saving())) {
            member.endSave();
            work(member);
        }
    }

    private void endSync(TestMember member) {
        if (member.isUp() && member.endSync()) {
            work(member);
        }
    }

    /** Runs until there is a leader that could acknowledge a write; returns how many milliseconds that took. */
    long awaitLeader(long timeoutMs) {
        long beganUs = nowUs;
        while (leader() == null) {
            if (nowUs - beganUs > timeoutMs * 1000) {
                throw new AssertionError("no leader after " + timeoutMs + " ms:" + cluster.describe());
            }
            next();
        }
        return (nowUs - beganUs) / 1000;
    }

    private TestMember leader() {
        TestMember leader = cluster.leader();
        return leader != null && leader.raft().hasCommittedInTerm() ? leader : null;
    }

    void run(long ms) {
        long untilUs = nowUs + ms * 1000;
        while (nowUs < untilUs) {
            next();
        }
    }

    private void next() {
        Event event = events.poll();
        nowUs = event.atUs();
        event.what().run();
    }

    /** Kills the leader after a random delay; returns its ID. */
    long killLeader() {
        run(200 + random.nextInt(300));
        TestMember leader = cluster.leader();
        leader.crash(0);
        return leader.id();
    }
}
