package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.protocol.ApiError;
import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Now and then slows the leader's node thread, its disk or its link, and offers calls with deadlines: steadily, or in
 * bursts with idle gaps. Two rules hold:
 *
 * <ul>
 *   <li>Nothing is refused for overload while the queue is empty. A refused call has waited itself, and meanwhile
 *       another call was unanswered for half of its timeout.
 *   <li>A refused write never becomes an entry, which the check of the replies shows.
 * </ul>
 */
final class Overloads {
    private static final int CLIENT_NUMBER = 530;
    private static final int EPISODES_MAX = 3;
    private static final byte[] KEY = "overload".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "overload!".getBytes(StandardCharsets.US_ASCII);

    private static final int BURST_MAX = 60;

    /** The member spares a call for a quarter of its timeout. The rest allows for the drift of its clock. */
    private static final int SPARED_FRACTION = 5;

    private record Sent(Call call, long timeoutNs) {}

    private final List<Sent> sent = new ArrayList<>();
    private final ClusterWorld world;
    private final SplittableRandom random;
    private final ClusterClient client;
    private final int slot;
    private int episodeCount;
    private long endNs;
    private long intervalNs;
    private long timeoutNs;
    private int readPercent;
    private int burstCount;

    Overloads(ClusterWorld world) {
        this.world = world;
        random = world.prng.stream(Decision.OVERLOAD, 0, 0);
        client = ClusterClient.passive(world, CLIENT_NUMBER);
        client.listener(this::onAnswered);
        world.clients.add(client);
        slot = world.scheduler.add(this::turn);
    }

    void schedule() {
        endNs = 0;
        long calmNs = random.nextLong(world.options.chaosNs / EPISODES_MAX);
        world.scheduler.set(slot, world.time.nanoTime() + (episodeCount == 0 ? world.options.agingNs() : 0) + calmNs);
    }

    private void turn() {
        long nowNs = world.time.nanoTime();
        if (world.run.isFaultPhaseOver || (endNs == 0 && episodeCount == EPISODES_MAX)) {
            return;
        }
        if (endNs == 0) {
            begin(nowNs);
        }
        if (nowNs >= endNs) {
            schedule();
            return;
        }
        for (int i = 0; i < burstCount && client.ensureConnected(random); i++) {
            send();
        }
        world.scheduler.set(slot, nowNs + ClusterOptions.around(random, burstCount * intervalNs));
    }

    private void begin(long nowNs) {
        episodeCount++;
        long cycleNs = world.options.heartbeatMs * MS_NS / 5;
        intervalNs = cycleNs / (2 + random.nextInt(3));
        endNs = nowNs + SECOND_NS / 2 + random.nextLong(SECOND_NS / 2);
        timeoutNs = Prng.logUniform(random, 20 * MS_NS, SECOND_NS);
        readPercent = 50 * random.nextInt(3);
        burstCount = random.nextBoolean() ? 1 : 1 + random.nextInt(BURST_MAX);
        SimMember leader = world.leader();
        if (leader == null) {
            return;
        }
        world.log(leader + " gets calls with a timeout of " + timeoutNs / MS_NS + " ms, " + burstCount + " at a time");
        // The load may outlast each cause, so that an idle member follows an overloaded one.
        if (random.nextInt(4) != 0) {
            leader.slowDown(cycleNs, causeEndNs(nowNs));
        }
        if (random.nextInt(3) == 0 && !leader.threads.delay.isActive(nowNs)) {
            long syncNs = Prng.logUniform(random, cycleNs, 2 * timeoutNs + cycleNs);
            leader.threads.delay.begin(EnumSet.of(DiskDelay.Calls.WAL_SYNCS), syncNs, causeEndNs(nowNs));
        }
        if (random.nextInt(3) == 0) {
            world.networkFaults.narrow(leader, Prng.logUniform(random, cycleNs, 8 * cycleNs), causeEndNs(nowNs));
        }
    }

    private long causeEndNs(long nowNs) {
        return random.nextBoolean() ? endNs : (nowNs + endNs) / 2;
    }

    private void send() {
        boolean isRead = random.nextInt(100) < readPercent;
        RequestWriter request = new RequestWriter();
        client.connection().timeoutNs(timeoutNs);
        Call made = client.send(id -> {
            Call call = isRead
                    ? request.between(KEY, END).call(id, "read under overload")
                    : request.put(KEY, KEY, 0, 0).call(id, "put under overload");
            call.isOfOwnKey = true;
            return call;
        });
        sent.add(new Sent(made, timeoutNs));
    }

    private void onAnswered(Call call) {
        if (!ApiError.OVERLOADED.text().equals(call.error())) {
            return;
        }
        world.coverage.note(call.mayWrite() ? Sometimes.WRITE_REFUSED_AS_LATE : Sometimes.READ_REFUSED_AS_LATE);
        long nowNs = world.time.nanoTime();
        boolean hasWaited = false;
        boolean hasSeenMiss = false;
        for (Sent each : sent) {
            Call other = each.call;
            long leftNs = other.returnedNs == 0 ? nowNs : other.returnedNs;
            if (other.correlationId == call.correlationId) {
                hasWaited = nowNs - call.invokedNs > each.timeoutNs / SPARED_FRACTION;
            } else {
                hasSeenMiss |= leftNs >= call.invokedNs && leftNs - other.invokedNs >= each.timeoutNs / 2;
            }
        }
        if (!hasWaited || !hasSeenMiss) {
            throw new Violation(
                    "no false refusal",
                    call + " was refused for overload, but " + (hasWaited ? "no call was late" : "had not waited"));
        }
    }
}
