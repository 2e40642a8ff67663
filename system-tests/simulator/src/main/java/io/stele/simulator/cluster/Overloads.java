package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.protocol.ApiError;
import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/**
 * Now and then slows a member's node thread, and offers several times what it does, with deadlines. The check of the
 * replies shows that a refused write never becomes an entry.
 */
final class Overloads {
    private static final int CLIENT_NUMBER = 530;
    private static final int EPISODES_MAX = 3;
    private static final byte[] KEY = "overload".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "overload!".getBytes(StandardCharsets.US_ASCII);

    private final ClusterWorld world;
    private final SplittableRandom random;
    private final ClusterClient client;
    private final int slot;
    private int episodeCount;
    private long endNs;
    private long intervalNs;
    private long timeoutNs;
    private int readPercent;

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
        if (client.ensureConnected(random)) {
            send();
        }
        world.scheduler.set(slot, nowNs + ClusterOptions.around(random, intervalNs));
    }

    private void begin(long nowNs) {
        episodeCount++;
        long cycleNs = world.options.heartbeatMs * MS_NS / 5;
        intervalNs = cycleNs / (2 + random.nextInt(3));
        endNs = nowNs + SECOND_NS / 2 + random.nextLong(SECOND_NS / 2);
        timeoutNs = Prng.logUniform(random, 20 * MS_NS, SECOND_NS);
        readPercent = 50 * random.nextInt(3);
        SimMember leader = world.leader();
        if (leader != null) {
            world.log(leader + " is overloaded by calls with a timeout of " + timeoutNs / MS_NS + " ms");
            leader.slowDown(cycleNs, endNs);
        }
    }

    private void send() {
        boolean isRead = random.nextInt(100) < readPercent;
        RequestWriter request = new RequestWriter();
        client.connection().timeoutNs(timeoutNs);
        client.send(id -> {
            Call call = isRead
                    ? request.between(KEY, END).call(id, "read under overload")
                    : request.put(KEY, KEY, 0, 0).call(id, "put under overload");
            call.isOfOwnKey = true;
            return call;
        });
    }

    private void onAnswered(Call call) {
        if (ApiError.OVERLOADED.text().equals(call.error())) {
            world.coverage.note(call.mayWrite() ? Sometimes.WRITE_REFUSED_AS_LATE : Sometimes.READ_REFUSED_AS_LATE);
        }
    }
}
