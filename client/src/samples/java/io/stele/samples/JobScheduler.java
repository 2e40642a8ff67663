package io.stele.samples;

import io.stele.client.Codec;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Setting;
import io.stele.client.recipes.Shards;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * One instance of a sharded job scheduler. The leader numbers the jobs, and puts each into the queue of its account's
 * shard. The owner of that shard charges the account. Each job is done once, whichever instances die.
 *
 * <pre>
 *   JobScheduler ENDPOINTS ID                  start several, each with another ID
 *   stelectl put scheduler/config/jobs 600     how many jobs there are to be
 *   stelectl get scheduler/accounts/ --prefix
 * </pre>
 */
public final class JobScheduler {
    private static final int SHARD_COUNT = 8;
    private static final int ACCOUNT_COUNT = 40;
    private static final int BATCH_MAX = 20;
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration IDLE_PAUSE = Duration.ofMillis(200);

    private final SteleClient client;
    private final Setting<Long> jobCount;
    private final LeaderLatch latch;
    private final Shards shards;
    private final List<WorkQueue> queues;

    private JobScheduler(SteleClient client, String id) {
        this.client = client;
        jobCount = Setting.open(client, "scheduler/config/jobs", Codec.LONG, 0L).join();
        latch = LeaderLatch.start(client, "scheduler/leader", id, TTL);
        shards = Shards.start(client, "scheduler/workers", id, SHARD_COUNT, TTL);
        queues = IntStream.range(0, SHARD_COUNT)
                .mapToObj(shard -> new WorkQueue(client, "scheduler/queues/" + shard))
                .toList();
    }

    public static void main(String[] args) throws InterruptedException {
        try (SteleClient client = SteleClient.connect(args[0])) {
            Runtime.getRuntime().addShutdownHook(new Thread(client::close)); // hands over without waiting for the TTL
            JobScheduler scheduler = new JobScheduler(client, args[1]);
            while (!client.isClosed()) {
                if (!scheduler.step()) {
                    Thread.sleep(IDLE_PAUSE.toMillis());
                }
            }
        }
    }

    /** Returns whether it has done anything. A failed transaction needs no repair: it was applied whole or not. */
    private boolean step() {
        try {
            boolean isBusy = latch.term().map(this::schedule).orElse(false);
            for (var shard : shards.owned().entrySet()) {
                isBusy |= work(queues.get(shard.getKey()), shard.getValue());
            }
            return isBusy;
        } catch (RecipeException | SteleException | CompletionException e) {
            System.err.println("going on after: " + e);
            return false;
        }
    }

    private boolean schedule(LeaderLatch.Term leadership) {
        return Stm.run(client, stm -> {
            long first = stm.find("scheduler/next", Codec.LONG).orElse(0L);
            long end = Math.min(jobCount.get(), first + BATCH_MAX);
            if (first >= end) {
                return false;
            }
            stm.require(leadership.isStillLeading());
            for (long job = first; job < end; job++) {
                queues.get(shards.shardOf(accountOf(job))).put(stm, Codec.LONG.toBytes(job));
            }
            stm.put("scheduler/next", end, Codec.LONG);
            return true;
        });
    }

    private boolean work(WorkQueue queue, LeaderLatch.Term ownership) {
        var reserved = queue.tryReserve(TTL, Duration.ZERO).join();
        if (reserved.isEmpty()) {
            return false;
        }
        try (var reservation = reserved.get()) {
            long job = Codec.LONG.fromBytes(reservation.item());
            Stm.commit(client, stm -> {
                stm.require(ownership.isStillLeading());
                add(stm, accountOf(job), job);
                add(stm, "scheduler/runs/" + job, 1);
                reservation.acknowledge(stm);
            });
            return true;
        }
    }

    private static String accountOf(long job) {
        return "scheduler/accounts/" + job % ACCOUNT_COUNT;
    }

    private static void add(Stm stm, String key, long amount) {
        stm.put(key, stm.find(key, Codec.LONG).orElse(0L) + amount, Codec.LONG);
    }
}
