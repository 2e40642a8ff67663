package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Codec;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.client.recipes.Election;
import io.stele.harness.Program;
import io.stele.samples.JobScheduler;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the sample as three processes. */
@Tag("slow")
@Tag("long")
@Timeout(240)
final class JobSchedulerTest {
    @RegisterExtension
    static final SteleExtension STELE = new SteleExtension(3);

    private static final int JOB_COUNT = 600;

    private final TreeMap<String, Process> instances = new TreeMap<>();

    @AfterEach
    void killAll() {
        instances.values().forEach(Process::destroyForcibly);
    }

    @Test
    void shouldDoEachJobOnceAlthoughBothLeadersAndAnInstanceDie(EmbeddedStele stele, SteleClient client)
            throws IOException, InterruptedException {
        for (String id : List.of("a", "b", "c")) {
            ProcessBuilder instance = Program.java(JobScheduler.class.getName())
                    .builder(List.of(stele.endpoints(), id))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            instances.put(id, instance.start());
        }
        awaitCount(client, "scheduler/workers/instances/", 3);
        awaitCount(client, "scheduler/leader/", 3);

        // Each loss leaves jobs that have yet to be scheduled, however fast the instances are.
        client.blocking().put("scheduler/config/jobs", "200");
        awaitCount(client, "scheduler/runs/", 50);
        instances.remove(leader(client)).destroyForcibly().waitFor();
        client.blocking().put("scheduler/config/jobs", "400");
        client.blocking().put("scheduler/config/jobs", "many");
        awaitCount(client, "scheduler/runs/", 250);
        String leader = leader(client);
        String other = leader.equals(instances.firstKey()) ? instances.lastKey() : instances.firstKey();
        instances.remove(other).destroyForcibly().waitFor();
        client.blocking().put("scheduler/config/jobs", Integer.toString(JOB_COUNT));
        stele.stopLeader();
        awaitCount(client, "scheduler/runs/", JOB_COUNT);

        assertEquals(Collections.nCopies(JOB_COUNT, 1L), numbers(client, "scheduler/runs/"));
        assertEquals(
                JOB_COUNT * (JOB_COUNT - 1L) / 2,
                numbers(client, "scheduler/accounts/").stream()
                        .mapToLong(Long::longValue)
                        .sum());
        assertEquals(
                List.of(),
                list(client, "scheduler/queues/").stream()
                        .filter(pair -> pair.lease() == 0)
                        .toList());
    }

    private static String leader(SteleClient client) {
        return new Election(client, "scheduler/leader").leader().join().value().utf8();
    }

    private void awaitCount(SteleClient client, String prefix, int count) throws InterruptedException {
        while (list(client, prefix).size() < count) {
            assertTrue(instances.values().stream().allMatch(Process::isAlive), "an instance has ended");
            Thread.sleep(50);
        }
    }

    private static List<Long> numbers(SteleClient client, String prefix) {
        return list(client, prefix).stream()
                .map(pair -> Codec.LONG.fromBytes(pair.value()))
                .toList();
    }

    private static List<KeyValue> list(SteleClient client, String prefix) {
        return client.blocking().get(prefix, GetOptions.DEFAULT.withPrefix()).pairs();
    }
}
