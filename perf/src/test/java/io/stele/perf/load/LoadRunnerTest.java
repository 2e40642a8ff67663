package io.stele.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class LoadRunnerTest {
    private static final LoadKeys KEYS = new LoadKeys("test/", 16, 1000, 100, 1);

    private static Phase phase(Operation operation, int slots, long total, long rate) {
        return new Phase(Mix.of(operation), KEYS, slots, total, 0, rate, false, false, 0, 7);
    }

    @ParameterizedTest
    @EnumSource(FakeStore.Replies.class)
    void shouldDoExactlyAsManyOperationsAsAsked(FakeStore.Replies replies) throws InterruptedException {
        try (FakeStore store = new FakeStore(replies);
                LoadRunner runner = new LoadRunner(store, 3)) {
            PhaseResult result = runner.run(phase(Operation.PUT, 16, 20_000, 0), PhaseListener.NONE);
            assertEquals(20_000, result.all().getTotalCount());
            assertEquals(20_000, store.requestCount());
            assertEquals(20_000, result.counts().keys());
            assertEquals(2_000_000, result.counts().bytes());
            assertEquals(Map.of(), result.errors());
            assertTrue(result.throughput() > 0);
        }
    }

    @ParameterizedTest
    @EnumSource(FakeStore.Replies.class)
    void shouldLoadEveryKeyOfTheKeySpaceOnce(FakeStore.Replies replies) throws InterruptedException {
        try (FakeStore store = new FakeStore(replies);
                LoadRunner runner = new LoadRunner(store, 2)) {
            assertEquals(0, runner.count(KEYS));
            PhaseResult result = runner.run(Phase.load(KEYS, 7, 1), PhaseListener.NONE);
            assertEquals(1000, result.all().getTotalCount());
            assertEquals(1000, store.keyCount());
            assertEquals(1000, runner.count(KEYS));
        }
    }

    @ParameterizedTest
    @EnumSource(FakeStore.Replies.class)
    void shouldCountFailuresApartAndGoOn(FakeStore.Replies replies) throws InterruptedException {
        try (FakeStore store = new FakeStore(replies);
                LoadRunner runner = new LoadRunner(store, 2)) {
            store.failEvery(50);
            PhaseResult result = runner.run(phase(Operation.PUT, 8, 1000, 0), PhaseListener.NONE);
            assertEquals(Map.of("refused", 20L), result.errors());
            assertEquals(980, result.counts().operations());
            assertEquals(1000, result.all().getTotalCount());
            assertEquals(20, result.errorCount());
        }
    }

    @Test
    @Tag("slow")
    void shouldEndByDurationAndReportEverySecondOnce() throws InterruptedException {
        Phase phase = new Phase(
                Mix.of(Operation.PUT), KEYS, 4, 0, TimeUnit.MILLISECONDS.toNanos(1200), 0, false, false, 0, 1);
        List<Long> counts = new ArrayList<>();
        try (FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);
                LoadRunner runner = new LoadRunner(store, 1)) {
            PhaseResult result = runner.run(
                    phase,
                    (of, sample, completed, lanes) -> counts.add(lanes.get(0).getTotalCount()));
            assertEquals(
                    result.all().getTotalCount(),
                    counts.stream().mapToLong(Long::longValue).sum());
            assertTrue(result.seconds() > 0);
            assertTrue(result.timeline().size() >= 1);
        }
    }

    @Test
    void shouldKeepGetsAndPutsApartInAMixedLoad() throws InterruptedException {
        try (FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);
                LoadRunner runner = new LoadRunner(store, 2)) {
            PhaseResult result = runner.run(
                    new Phase(
                            new Mix(Map.of(Operation.GET, 1.0, Operation.PUT, 1.0)),
                            KEYS,
                            8,
                            10_000,
                            0,
                            0,
                            false,
                            false,
                            0,
                            7),
                    PhaseListener.NONE);
            long gets = result.lanes().get("get").getTotalCount();
            long puts = result.lanes().get("put").getTotalCount();
            assertEquals(10_000, gets + puts);
            assertTrue(gets > 4500 && gets < 5500, gets + " gets with a read ratio of 0.5");
        }
    }

    @Test
    void shouldChooseOtherKeysWithTheNextSeed() throws InterruptedException {
        try (FakeStore store = new FakeStore(FakeStore.Replies.WITHIN_THE_CALL);
                LoadRunner runner = new LoadRunner(store, 1)) {
            for (long seed = 1; seed <= 3; seed++) {
                runner.run(
                        new Phase(Mix.of(Operation.PUT), KEYS, 1, 100, 0, 0, false, false, 0, seed),
                        PhaseListener.NONE);
            }
            assertTrue(store.keyCount() > 200, store.keyCount() + " keys of 300 draws from 1000");
        }
    }

    @Test
    void shouldNoticeRepliesWithoutAKey() throws InterruptedException {
        try (FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);
                LoadRunner runner = new LoadRunner(store, 1)) {
            assertEquals(
                    100,
                    runner.run(phase(Operation.GET, 1, 100, 0), PhaseListener.NONE)
                            .counts()
                            .empty());
        }
    }

    @Test
    void shouldListTheWholeKeySpaceOrUpToTheLimit() throws InterruptedException {
        try (FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);
                LoadRunner runner = new LoadRunner(store, 1)) {
            runner.run(Phase.load(KEYS, 4, 1), PhaseListener.NONE);
            Phase all = new Phase(Mix.of(Operation.LIST), KEYS, 1, 2, 0, 0, false, false, 0, 1);
            assertEquals(2000, runner.run(all, PhaseListener.NONE).counts().keys());
            Phase limited = new Phase(Mix.of(Operation.LIST), KEYS, 1, 2, 0, 0, false, false, 10, 1);
            assertEquals(20, runner.run(limited, PhaseListener.NONE).counts().keys());
        }
    }

    @Test
    void shouldSendEveryDueOperationWhereTheStoreKeepsUp() throws InterruptedException {
        try (FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);
                LoadRunner runner = new LoadRunner(store, 1)) {
            PhaseResult kept = runner.run(phase(Operation.PUT, 4, 100, 100_000), PhaseListener.NONE);
            assertEquals(0, kept.counts().unsent());
            assertEquals(100, kept.all().getTotalCount());
        }
    }

    @Test
    void shouldCloseEveryClient() {
        try (FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD)) {
            try (LoadRunner runner = new LoadRunner(store, 5)) {
                runner.connect(KEYS);
                assertEquals(5, store.openClients());
            }
            assertEquals(0, store.openClients());
        }
    }
}
