package io.stele.testkit;

import static io.stele.client.BlockingClient.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.Codec;
import io.stele.client.CodecException;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.Op;
import io.stele.client.Permission;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Setting;
import io.stele.client.recipes.Shards;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.Stm.Isolation;
import io.stele.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Transactions with guards and queues, shards and settings. Each test has its own namespace. */
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class CombinedRecipesTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    private ClientView client;

    @BeforeEach
    void enter(TestInfo test, SteleClient whole) {
        client = whole.namespace(test.getTestMethod().orElseThrow().getName() + "/");
    }

    private void assertNotHeld(Consumer<Stm> function) {
        assertEquals(
                RecipeException.Reason.NOT_HELD,
                assertThrows(RecipeException.class, () -> Stm.commit(client, function))
                        .reason());
    }

    @Test
    void shouldRetryAConflictUnderALockAndWriteNothingWithoutIt() {
        Mutex.Held held = await(new Mutex(await(LeaseSession.open(client, 600)), "lock").lock());
        WorkQueue queue = new WorkQueue(client, "queue");
        AtomicInteger runs = new AtomicInteger();
        Consumer<Stm> increment = stm -> {
            stm.require(held.isStillHeld());
            stm.put("n", stm.find("n", Codec.LONG).orElse(0L) + 1, Codec.LONG);
            queue.put(stm, Bytes.of("item"));
            switch (runs.incrementAndGet()) {
                case 1 -> client.blocking().put("n", "10");
                case 3 -> client.blocking().delete(held.key());
                default -> {}
            }
        };

        Stm.commit(client, increment);
        assertNotHeld(increment);
        assertNotHeld(stm -> stm.require(held.isStillHeld()));

        assertEquals(3, runs.get());
        assertEquals(Optional.of("11"), client.blocking().value("n"));
        assertEquals(1, await(queue.size()));
    }

    @Test
    void shouldAcknowledgeWithTheResultOnlyWhileTheItemIsReserved() {
        WorkQueue queue = new WorkQueue(client, "queue");
        await(queue.put(Bytes.of("job")));
        WorkQueue.Reservation first = await(queue.reserve(TTL));
        client.blocking().delete(first.isStillReserved().key());
        WorkQueue.Reservation second = await(queue.reserve(TTL));

        assertNotHeld(stm -> finish(stm, first, "first"));
        await(first.lost());
        assertEquals(1, await(queue.size()));
        Stm.commit(client, stm -> finish(stm, second, "second"));
        assertNotHeld(stm -> finish(stm, second, "again"));

        assertTrue(await(second.acknowledge()));
        await(second.release());
        assertFalse(second.isValid() || second.lost().isDone());
        assertEquals(Optional.of("second"), client.blocking().value("result"));
        assertEquals(
                List.of(),
                client.blocking().get("queue/", GetOptions.DEFAULT.withPrefix()).pairs());
    }

    private static void finish(Stm stm, WorkQueue.Reservation job, String result) {
        stm.put("result", result);
        job.acknowledge(stm);
    }

    @Test
    void shouldKeepTheOrderOfAQueueAndRefuseOneOfAnotherNamespace() {
        WorkQueue queue = new WorkQueue(client, "queue");
        await(new WorkQueue(client, "queue").put(Bytes.of("b")));
        Stm.commit(client, stm -> {
            List.of("c", "d").forEach(item -> queue.put(stm, Bytes.of(item)));
            queue.put(stm, Bytes.of("z"), 1);
        });
        await(new WorkQueue(client, "queue").put(Bytes.of("e")));

        for (String item : List.of("b", "c", "d", "e", "z")) {
            assertEquals(item, await(queue.reserve(TTL)).item().utf8());
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> Stm.commit(client.namespace("other/"), stm -> queue.put(stm, Bytes.EMPTY)));
    }

    @Test
    void shouldTakeAnyChangeOfAPrefixThatWasReadForAConflict() {
        List<Op> changes = List.of(Op.put("p/new", "4"), Op.put("p/a", "8"), Op.delete("p/b"));
        for (Isolation isolation : List.of(Isolation.SERIALIZABLE_SNAPSHOT, Isolation.REPEATABLE_READS)) {
            Stm.commit(client, stm -> stm.add(Op.delete("p/", DeleteOptions.DEFAULT.withPrefix())));
            List.of("p/a", "p/b", "p/c", "q").forEach(key -> client.blocking().put(key, "1"));
            AtomicInteger runs = new AtomicInteger();

            String seen = Stm.run(client, isolation, stm -> {
                stm.delete("p/c");
                stm.put("p/own", "2");
                stm.put("q", "3");
                String all = stm.findAll("p/").toString();
                if (runs.get() < changes.size()) {
                    await(client.kv().txn().then(changes.get(runs.get())).commit());
                }
                runs.incrementAndGet();
                return all;
            });

            assertEquals("{p/a=8, p/new=4, p/own=2}", seen);
            assertEquals(4, runs.get());
        }
    }

    @Test
    void shouldPutAKeyOnALeaseAndTakeItOff() {
        long lease = client.blocking().grant(600).leaseId();

        Stm.commit(client, stm -> stm.put("key", "a", lease));
        assertEquals(lease, client.blocking().get("key").first().lease());
        Stm.commit(client, stm -> stm.put("key", stm.get("key").plus("b"), 0));
        assertEquals(0, client.blocking().get("key").first().lease());
    }

    @Test
    void shouldKeepALeaseUpToTheLimitsOfATransaction() {
        long lease = client.blocking().grant(600).leaseId();
        Stm.commit(client, stm -> stm.put("k0", "old", lease));

        for (int count : List.of(1, 127, 128)) {
            Stm.commit(client, stm -> IntStream.range(0, count).forEach(i -> stm.put("k" + i, "of " + count)));
            assertEquals(Optional.of("of " + count), client.blocking().value("k" + (count - 1)));
        }
        for (int length : List.of(900_000, 1_400_000)) { // twice that is too long for Raft, and for gRPC
            Stm.commit(client, stm -> stm.put("k0", "v".repeat(length)));
            assertEquals(length, client.blocking().get("k0").first().value().length());
        }

        assertEquals(lease, client.blocking().get("k0").first().lease());
        SteleException refusal = assertThrows(
                SteleException.class,
                () -> Stm.commit(client, stm -> IntStream.range(0, 129).forEach(i -> stm.put("k" + i, "more"))));
        assertEquals(SteleException.Reason.TOO_MANY_OPERATIONS, refusal.reason());
    }

    @Test
    void shouldTakeNoRefusalForAConflict() {
        long future = client.blocking().put("key", "value").header().revision() + 1_000_000;
        List<Consumer<Stm>> refused = List.of(
                stm -> stm.add(Op.put("none", "value", PutOptions.DEFAULT.withIgnoreLease())),
                stm -> stm.add(Op.put("none", "", PutOptions.DEFAULT.withIgnoreValue())),
                stm -> stm.add(Op.get("key", GetOptions.DEFAULT.withRevision(future))),
                stm -> client.blocking().get("key", GetOptions.DEFAULT.withRevision(future)));

        for (Consumer<Stm> step : refused) {
            AtomicInteger runs = new AtomicInteger();
            assertThrows(
                    SteleException.class,
                    () -> Stm.commit(client, stm -> {
                        assertEquals(1, runs.incrementAndGet());
                        stm.put("key", stm.get("key").plus("!"));
                        step.accept(stm);
                    }));
        }
        assertEquals(Optional.of("value"), client.blocking().value("key"));
    }

    @Test
    void shouldReadOnlyWhatExistedUnderTheCondition() {
        for (Compare isFinal :
                List.of(Compare.absent("editing/1"), Compare.absent("editing/").withPrefix())) {
            List.of("editing/1", "text").forEach(key -> client.blocking().put(key, "draft"));

            String text = Stm.run(client, stm -> {
                stm.require(isFinal);
                String seen = stm.find("text", Codec.STRING).orElseThrow();
                await(client.kv()
                        .txn()
                        .then(Op.put("text", "final"), Op.delete("editing/1"))
                        .commit());
                return seen;
            });

            assertEquals("final", text);
        }
    }

    @Test
    void shouldUseACodecWithTheKeysOfAPrefix() {
        List.of("p/a", "p/b").forEach(key -> client.blocking().put(key, "1"));

        Stm.commit(client, stm -> {
            for (Bytes key : stm.findAll("p/").keySet()) {
                stm.put(key, stm.find(key, Codec.LONG).orElseThrow() + 1, Codec.LONG);
            }
        });

        assertEquals("{p/a=2, p/b=2}", Stm.run(client, stm -> stm.findAll("p/")).toString());
    }

    @Test
    void shouldKeepTheOldNumberOfShardsUntilItsLastInstanceHasLeft() throws InterruptedException {
        Shards old = Shards.start(client, "service", "a", 4, TTL);
        Conditions.await(() -> old.owned().size() == 4);
        try (Shards next = Shards.start(client, "service", "0", 8, TTL)) {
            Conditions.await(
                    () -> client.blocking().value("service/instances/0").isPresent());
            try (old;
                    Shards other = Shards.start(client, "service", "b", 4, TTL)) {
                Conditions.await(() -> old.owned().size() == 2 && other.owned().size() == 2);
                assertEquals(Map.of(), next.owned());
            }
            Conditions.await(() -> next.owned().size() == 8);
        }
    }

    /** The keys are those that release 0.10.0 writes for an instance that owns shard 1 of 2. */
    @Test
    void shouldOwnShardsBesideAnOlderReleaseButNotBesideItsOtherNumber() throws InterruptedException {
        client.blocking().put("service/instances/old", "2");
        client.blocking().put("service/shards/1/7f", "old");
        try (Shards same = Shards.start(client, "service", "same", 2, TTL)) {
            Conditions.await(() -> same.term(0).isPresent());
        }
        client.blocking().delete("service/instances/old");
        try (Shards next = Shards.start(client, "service", "next", 4, TTL)) {
            GetOptions all = GetOptions.DEFAULT.withPrefix();
            Conditions.await(() ->
                    client.blocking().get(Bytes.of("service/shards/"), all).count() == 5);
            assertEquals(Map.of(), next.owned());

            client.blocking().delete("service/shards/1/7f");
            Conditions.await(() -> next.owned().size() == 4);
        }
    }

    @Test
    void shouldFollowASettingWithAPermissionForOnlyItsKey() throws InterruptedException {
        try (EmbeddedStele stele = EmbeddedStele.start(1, "--bcrypt-cost=4");
                SteleClient root = SteleClient.connect(new ClientContext()
                        .endpoints(stele.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .credentials("root", "secret"))) {
            for (String name : List.of("root", "app")) {
                await(root.auth().addUser(name, "secret"));
                await(root.auth().addRole(name));
                await(root.auth().grantRole(name, name));
            }
            await(root.auth().grantPermission("app", new Permission(Permission.Type.READ, "limit", "")));
            await(root.auth().enable());
            root.blocking().put("limit", "8");

            try (SteleClient app = SteleClient.connect(new ClientContext()
                            .endpoints(stele.endpoints())
                            .connectTimeout(Duration.ofMinutes(1))
                            .credentials("app", "secret"));
                    Setting<Long> limit = await(Setting.open(app, "limit", Codec.LONG, 7L))) {
                assertEquals(8, limit.get());
                root.blocking().put("limit", "9");
                Conditions.await(() -> limit.get() == 9);
            }
        }
    }

    @Test
    void shouldMoveOnlyTheShardsThatANewInstanceNeeds() throws InterruptedException {
        try (Shards a = Shards.start(client, "service", "a", 6, TTL);
                Shards b = Shards.start(client, "service", "b", 6, TTL)) {
            Conditions.await(() -> a.owned().size() == 3 && b.owned().size() == 3);
            Map<Integer, LeaderLatch.Term> before = a.owned();
            try (Shards c = Shards.start(client, "service", "0", 6, TTL)) {
                Conditions.await(() -> c.owned().size() == 2);

                assertEquals(2, a.owned().size());
                assertTrue(before.entrySet().containsAll(a.owned().entrySet()));
                before.keySet().removeAll(a.owned().keySet());
                before.forEach((shard, term) -> {
                    assertTrue(c.term(shard).orElseThrow().token() > term.token());
                    assertNotHeld(stm -> stm.require(term.isStillLeading()));
                });
            }
            Conditions.await(() -> a.owned().size() == 3 && b.owned().size() == 3);
            assertEquals(0xCBF43926L % 6, a.shardOf("123456789")); // the check value of CRC-32
        }
    }

    @Test
    void shouldKeepTheLastGoodValueOfASetting() throws InterruptedException {
        try (Setting<Long> limit = await(Setting.open(client, "limit", Codec.LONG, 7L))) {
            assertEquals(7, limit.get());
            client.blocking().put("limit", "8"); // it is never read while it is the stored value
            client.blocking().put("limits", "9");
            client.blocking().put("limit", "many");
            Conditions.await(() -> limit.failure().isPresent());

            assertEquals(8, limit.get());
            assertThrows(CodecException.class, () -> await(Setting.open(client, "limit", Codec.LONG, 7L)));
            client.blocking().delete("limit");
            Conditions.await(() -> limit.failure().isEmpty());
            assertEquals(7, limit.get());
        }
    }
}
