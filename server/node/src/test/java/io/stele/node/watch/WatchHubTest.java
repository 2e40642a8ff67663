package io.stele.node.watch;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.machine.MachineRestore;
import io.stele.machine.StateBootstrap;
import io.stele.machine.model.Request;
import io.stele.protocol.ApiError;
import io.stele.storage.page.PageStore;
import io.stele.transport.server.limit.ClientBudget;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** One test for each behaviour of etcd's watches. */
class WatchHubTest {
    @AutoClose
    private WatchFixture fixture = new WatchFixture();

    private void limits(WatchLimits limits) {
        fixture.close();
        fixture = new WatchFixture(limits);
    }

    private Set<Long> revisions(long connectionId, long watchId) {
        return fixture.watch(connectionId, watchId).revisions.keySet();
    }

    private void puts(int count) {
        for (int i = 0; i < count; i++) {
            fixture.put("k" + i % 10, "v" + i);
        }
    }

    @Test
    void shouldDeliverTheNextChange() {
        fixture.put("a", "1");
        fixture.create(1, 7, "a", "", 0);
        assertEquals(2, fixture.watch(1, 7).createdRevision);
        fixture.putAndDeliver("a", "2");
        fixture.putAndDeliver("b", "2");
        fixture.apply(Request.delete("a"));
        fixture.deliver();
        assertEquals(Set.of(3L, 5L), revisions(1, 7));
        assertTrue(fixture.watch(1, 7).revisions.get(5L).get(0).isDeletion());
    }

    @Test
    void shouldReplayHistory() {
        puts(30);
        fixture.create(1, 7, "k3", "", 5);
        fixture.catchUp();
        assertEquals(Set.of(5L, 15L, 25L), revisions(1, 7));
        fixture.putAndDeliver("k3", "new");
        assertEquals(Set.of(5L, 15L, 25L, 32L), revisions(1, 7));
    }

    /** The link refuses a frame although this connection has capacity, because others have used up the shared limit. */
    @Test
    void shouldReportNoWorkForARefusedFrame() {
        fixture.create(1, 7, "k", "", 0);
        fixture.create(1, 8, "k", "", 0, "previous");
        fixture.connection(1).takesFrame = () -> false;
        fixture.putAndDeliver("k", "1");
        fixture.putAndDeliver("k", "2");
        for (int i = 0; i < 3; i++) {
            assertEquals(0, fixture.hub.catchUp(4096, fixture.nowNs));
        }
        fixture.connection(1).takesFrame = () -> true;
        fixture.catchUp();
        assertEquals(Set.of(2L, 3L), revisions(1, 7));
        assertEquals(Set.of(2L, 3L), revisions(1, 8));
    }

    @Test
    void shouldStaySilentUntilAFutureRevision() {
        fixture.create(1, 7, "k", "", 5);
        for (int i = 0; i < 5; i++) {
            fixture.putAndDeliver("k", "v" + i);
        }
        assertEquals(Set.of(5L, 6L), revisions(1, 7));
    }

    @Test
    void shouldForgetTheStartRevisionOfAnEndedWatch() {
        fixture.create(1, 7, "k", "", 0);
        fixture.create(1, 8, "k", "", 1000);
        fixture.progress(1);
        assertFalse(fixture.received(1).isProgressSynced);
        fixture.cancel(1, 8);
        fixture.progress(1);
        assertTrue(fixture.received(1).isProgressSynced);
    }

    @Test
    void shouldBatchEventsThatFollowADeliveryClosely() {
        limits(new WatchLimits().restNs(100, 250));
        fixture.create(1, 7, "a", "z", 0);
        fixture.create(2, 7, "a", "z", 0);
        fixture.putAndDeliver("k", "first");
        assertEquals(Set.of(2L), revisions(1, 7));
        fixture.putAndDeliver("k", "second");
        fixture.nowNs += 199;
        fixture.putAndDeliver("k", "third");
        assertEquals(Set.of(2L), revisions(1, 7));
        assertEquals(1, fixture.hub.restingNs(fixture.nowNs));
        fixture.nowNs += 1;
        fixture.deliver();
        assertEquals(Set.of(2L, 3L, 4L), revisions(1, 7));
        assertEquals(Set.of(2L, 3L, 4L), revisions(2, 7));
        assertEquals(0, fixture.hub.restingNs(fixture.nowNs));
        fixture.create(3, 7, "a", "z", 0);
        fixture.put("k", "fifth");
        fixture.nowNs += 200;
        fixture.deliver();
        fixture.put("k", "sixth");
        assertEquals(250, fixture.hub.restingNs(fixture.nowNs), "the delay is bounded");
    }

    @Test
    void shouldSendNoProgressToAWatchOfAFutureRevision() {
        fixture.create(1, 7, "k", "", 9, "progress");
        fixture.progress(1);
        assertFalse(fixture.received(1).isProgressSynced);
        assertTrue(fixture.received(1).progressRevision < 9);
        fixture.nowNs += 601_000_000_000L;
        fixture.deliver();
        assertEquals(fixture.received(1).progressRevision, fixture.watch(1, 7).bookmark);
    }

    @Test
    void shouldWatchEverythingForAnEmptyKeyWithoutEnd() {
        fixture.create(1, 7, "", "\0", 0);
        fixture.create(1, 8, "", "", 0);
        fixture.putAndDeliver("\0", "1");
        fixture.putAndDeliver("\u00ff", "2");
        assertEquals(Set.of(2L, 3L), revisions(1, 7));
        assertEquals(Set.of(2L), revisions(1, 8));
    }

    @Test
    void shouldRejectInvalidWatches() {
        fixture.create(1, 7, "b", "b", 0);
        assertEquals("mvcc: watcher range is empty", fixture.watch(1, -1).reason);
        fixture.create(2, 7, "b", "a", 0);
        assertEquals("mvcc: watcher range is empty", fixture.watch(2, -1).reason);
        fixture.create(3, 7, "b", "", -1);
        assertEquals("etcdserver: mvcc: required revision has been compacted", fixture.watch(3, -1).reason);
        fixture.create(4, 7, "b", "", 0);
        fixture.create(4, 7, "c", "", 0);
        assertEquals("mvcc: duplicate watch ID provided on the WatchStream", fixture.watch(4, -1).reason);
        assertFalse(fixture.watch(4, 7).isCanceled);
        assertEquals(1, fixture.hub.watchCount());
    }

    @Test
    void shouldAssignIdsFromZeroAndSkipThoseChosenByTheClient() {
        fixture.create(1, 1, "a", "", 0);
        fixture.create(1, 0, "a", "", 0);
        fixture.create(1, 0, "a", "", 0);
        assertEquals(Set.of(0L, 1L, 2L), fixture.received(1).watches.keySet());
        fixture.cancel(1, 2);
        fixture.create(1, 0, "a", "", 0);
        assertTrue(fixture.received(1).watches.containsKey(3L), "an ID is not reused");
    }

    @Test
    void shouldAnswerACancelWhetherOrNotThereIsSuchAWatch() {
        fixture.create(1, 7, "a", "", 0);
        fixture.cancel(1, 7);
        fixture.cancel(1, 99);
        assertTrue(fixture.watch(1, 7).isCanceled);
        assertTrue(fixture.watch(1, 99).isCanceled);
        fixture.putAndDeliver("a", "1");
        assertEquals(0, fixture.received(1).eventCount);
        assertEquals(0, fixture.hub.watchCount());
    }

    @Test
    void shouldReplyCreatedAndThenCompacted() {
        puts(20);
        fixture.apply(new Request.Compact(10));
        fixture.sweep();
        fixture.create(1, 7, "k", "l", 9);
        assertEquals(21, fixture.watch(1, 7).createdRevision);
        assertEquals(10, fixture.watch(1, 7).compactRevision);
        assertEquals("", fixture.watch(1, 7).reason);
        fixture.create(1, 8, "k", "l", 10);
        fixture.catchUp();
        assertEquals(12, revisions(1, 8).size());
    }

    @Test
    void shouldDeliverATombstoneAtTheCompactRevision() {
        fixture.put("a", "1");
        fixture.apply(Request.delete("a"));
        fixture.put("b", "1");
        fixture.apply(new Request.Compact(3));
        fixture.sweep();
        fixture.create(1, 7, "a", "z", 3);
        fixture.catchUp();
        assertEquals(Set.of(3L, 4L), revisions(1, 7));
    }

    @Test
    void shouldWatchFromTheCompactedRevisionOfARestoredState() {
        fixture.put("a", "1");
        fixture.changeOffline(store -> MachineRestore.begin(store, List.of(), 1_000, true));
        assertEquals(1_002, fixture.machine.revision());
        shouldWatchFromTheNewestRevision();
    }

    @Test
    void shouldWatchFromTheCompactedRevisionOfAnImportedState() {
        fixture.changeOffline(WatchHubTest::importOneKey);
        shouldWatchFromTheNewestRevision();
    }

    /** No change has that revision: an import brings no tombstone, and a restore chooses the revision. */
    private void shouldWatchFromTheNewestRevision() {
        fixture.restartHub();
        long newest = fixture.machine.revision();
        fixture.create(1, 7, "a", "", newest);
        fixture.catchUp();
        fixture.create(2, 7, "a", "", newest);
        fixture.put("a", "2");
        fixture.catchUp();
        fixture.create(3, 7, "a", "", newest);
        fixture.catchUp();
        for (long connectionId = 1; connectionId <= 3; connectionId++) {
            assertEquals(Set.of(newest + 1), revisions(connectionId, 7));
            fixture.progress(connectionId);
            assertTrue(fixture.received(connectionId).isProgressSynced);
        }
    }

    @Test
    void shouldContinueInAStateWithoutAChangeAtItsCompactRevision() {
        fixture.create(1, 7, "a", "", 0);
        fixture.create(1, 8, "a", "", 7);
        fixture.create(1, 9, "a", "", 9);
        fixture.replaceState(state -> state.changeOffline(WatchHubTest::importOneKey), List.of());
        fixture.catchUp();
        assertEquals(7, fixture.watch(1, 7).compactRevision);
        fixture.putAndDeliver("a", "2");
        fixture.putAndDeliver("a", "3");
        assertEquals(Set.of(8L, 9L), revisions(1, 8));
        assertEquals(Set.of(9L), revisions(1, 9));
    }

    /** The last change there, at revision 7, was the deletion of another key. */
    private static void importOneKey(PageStore store) {
        StateBootstrap bootstrap = new StateBootstrap(store);
        bootstrap.key(new UnsafeBuffer(new byte[] {'a'}), new UnsafeBuffer(new byte[] {'1'}), 2, 5, 3, 0);
        bootstrap.finish(7, List.of());
    }

    @Test
    void shouldApplyEventFilters() {
        fixture.create(1, 7, "a", "", 0, "noPut");
        fixture.create(1, 8, "a", "", 0, "noDelete");
        fixture.putAndDeliver("a", "1");
        fixture.apply(Request.delete("a"));
        fixture.deliver();
        assertEquals(Set.of(3L), revisions(1, 7));
        assertEquals(Set.of(2L), revisions(1, 8));
    }

    @Test
    void shouldIncludeThePreviousKeyValue() {
        fixture.put("a", "1");
        fixture.create(1, 7, "a", "", 0, "previous");
        fixture.putAndDeliver("a", "2");
        fixture.apply(Request.delete("a"));
        fixture.putAndDeliver("a", "3");
        assertEquals(
                "1", fixture.watch(1, 7).revisions.get(3L).get(0).previous().value());
        assertEquals(
                "2", fixture.watch(1, 7).revisions.get(4L).get(0).previous().value());
        assertNull(fixture.watch(1, 7).revisions.get(5L).get(0).previous());
    }

    @Test
    void shouldSendOneFrameForAllWatchesOfAConnection() {
        for (int i = 1; i <= 50; i++) {
            fixture.create(1, i, "k", "l", 0);
        }
        int frames = fixture.received(1).frameCount;
        fixture.put("ka", "1");
        fixture.put("kb", "2");
        fixture.deliver();
        assertEquals(frames + 1, fixture.received(1).frameCount);
        assertEquals(Set.of(2L, 3L), revisions(1, 33));
    }

    @Test
    void shouldDeliverATransactionInOneFrameWhereItsKeysAreWatchedAlike() {
        fixture.create(1, 7, "a", "z", 0);
        int frames = fixture.received(1).frameCount;
        fixture.apply(Request.txn(Request.put("a", "1"), Request.put("b", "2"), Request.put("c", "3")));
        fixture.deliver();
        assertEquals(frames + 1, fixture.received(1).frameCount);
        assertEquals(3, fixture.watch(1, 7).revisions.get(2L).size());
    }

    @Test
    void shouldKeepATransactionTogetherWhereWatchesDiffer() {
        fixture.create(1, 7, "a", "z", 0);
        fixture.create(1, 8, "b", "", 0);
        fixture.apply(Request.txn(Request.put("a", "1"), Request.put("b", "2"), Request.put("c", "3")));
        fixture.deliver();
        assertEquals(3, fixture.watch(1, 7).revisions.get(2L).size());
        assertEquals(1, fixture.watch(1, 8).revisions.get(2L).size());
    }

    /** The next revision does not fit into the frame, and may be sent much later. */
    @Test
    void shouldMarkARevisionAsCompleteWithoutWaitingForTheNext() {
        limits(new WatchLimits().batch(64 * 1024, 64, 2000));
        fixture.create(1, 7, "k", "l", 0);
        String value = "v".repeat(700);
        for (int i = 0; i < 2; i++) {
            fixture.apply(Request.txn(Request.put("k1", value), Request.put("k2", value)));
        }
        AtomicInteger frames = new AtomicInteger();
        fixture.connection(1).takesFrame = () -> frames.getAndIncrement() == 0;
        fixture.deliver();
        assertEquals(Set.of(2L), revisions(1, 7));
    }

    @Test
    void shouldSplitAHugeRevisionAndStillDeliverItWhole() {
        limits(new WatchLimits().logBytes(8192).logRevisionsMax(64).batch(2048, 64, 1024));
        fixture.create(1, 7, "k", "l", 0, "previous");
        fixture.create(2, 7, "k", "l", 0);
        for (int i = 0; i < 1000; i++) {
            fixture.put("k" + i, "value");
        }
        fixture.connection(2).hasCapacity = false;
        fixture.catchUp();
        fixture.apply(Request.deleteRange("k", "l"));
        fixture.deliver();
        fixture.connection(2).hasCapacity = true;
        fixture.catchUp();
        assertEquals(1000, fixture.watch(1, 7).revisions.get(1002L).size());
        assertEquals(1000, fixture.watch(2, 7).revisions.get(1002L).size());
        assertEquals(1001, revisions(2, 7).size());
    }

    @Test
    void shouldServeOtherWatchersWhileOneStopsReading() {
        limits(new WatchLimits().logBytes(4096).logRevisionsMax(16));
        fixture.create(1, 7, "k", "l", 0);
        fixture.create(2, 7, "k", "l", 0);
        fixture.connection(1).hasCapacity = false;
        for (int i = 0; i < 200; i++) {
            fixture.putAndDeliver("k" + i % 10, "v");
        }
        assertEquals(0, fixture.received(1).eventCount);
        assertEquals(200, fixture.received(2).eventCount);
        assertEquals(1, fixture.hub.sessionsBehind());
        fixture.progress(1);
        assertEquals(1, fixture.received(1).progressRevision);
        fixture.connection(1).hasCapacity = true;
        fixture.catchUp();
        assertEquals(200, fixture.received(1).eventCount);
        assertEquals(0, fixture.hub.sessionsBehind());
        fixture.progress(1);
        assertTrue(fixture.received(1).isProgressSynced);
    }

    @Test
    void shouldCancelAWatchThatCompactionHasOvertaken() {
        limits(new WatchLimits().logBytes(1024).logRevisionsMax(4));
        fixture.create(1, 7, "k", "l", 0);
        fixture.create(1, 8, "other", "", 0);
        fixture.connection(1).hasCapacity = false;
        for (int i = 0; i < 100; i++) {
            fixture.putAndDeliver("k" + i % 10, "v");
        }
        fixture.apply(new Request.Compact(50));
        fixture.sweep();
        fixture.connection(1).hasCapacity = true;
        fixture.catchUp();
        assertTrue(fixture.watch(1, 7).isCanceled);
        assertEquals(50, fixture.watch(1, 7).compactRevision);
        assertEquals(0, fixture.watch(1, 7).revisions.size());
        assertFalse(fixture.watch(1, 8).isCanceled, "none of its events was lost");
    }

    /** A revision that is longer than the log is read from history, and takes many cycles. */
    @Test
    void shouldNotCancelASyncedWatchWhenALongRevisionIsCompactedAtOnce() {
        limits(new WatchLimits().logBytes(1024).logRevisionsMax(4));
        fixture.create(1, 7, "other", "", 0);
        for (int i = 0; i < 100; i++) {
            fixture.putAndDeliver("k" + i, "v");
        }
        fixture.apply(new Request.DeleteRange("k", "l", false));
        fixture.put("x", "1");
        fixture.apply(new Request.Compact(fixture.machine.revision()));
        fixture.sweep();
        fixture.catchUp();
        assertFalse(fixture.watch(1, 7).isCanceled);
        fixture.putAndDeliver("other", "1");
        assertEquals(1, revisions(1, 7).size());
    }

    @Test
    void shouldDeliverCompactedEventsFromTheEventLog() {
        fixture.create(1, 7, "k", "l", 0);
        fixture.connection(1).hasCapacity = false;
        puts(20);
        fixture.deliver();
        fixture.apply(new Request.Compact(15));
        fixture.sweep();
        fixture.connection(1).hasCapacity = true;
        fixture.catchUp();
        assertEquals(20, revisions(1, 7).size());
    }

    @Test
    void shouldReadNoHistoryForAStalledWatcher() {
        limits(new WatchLimits().logBytes(4096).logRevisionsMax(16));
        fixture.create(1, 7, "k", "l", 0);
        fixture.connection(1).hasCapacity = false;
        for (int i = 0; i < 200; i++) {
            fixture.putAndDeliver("k" + i, "v");
        }
        fixture.eraseHistory();

        assertDoesNotThrow(fixture::catchUp);

        fixture.connection(1).hasCapacity = true;
        assertThrows(RuntimeException.class, fixture::catchUp, "the watcher does need the history");
    }

    @Test
    void shouldReadHistoryOnceForAllConnectionsThatNeedIt() {
        limits(new WatchLimits().logBytes(4096).logRevisionsMax(16));
        puts(500);
        fixture.create(1, 7, "k", "l", 2);
        fixture.catchUp();
        fixture.eraseHistory();

        for (int connection = 2; connection <= 20; connection++) {
            fixture.create(connection, 7, "k", "l", 2);
        }
        fixture.catchUp();

        for (int connection = 1; connection <= 20; connection++) {
            assertEquals(500, revisions(connection, 7).size());
        }
    }

    @Test
    void shouldSendProgressToAnIdleWatch() {
        fixture.create(1, 7, "quiet", "", 0, "progress");
        fixture.create(1, 8, "k0", "", 0, "progress");
        fixture.put("k0", "v");
        fixture.put("k1", "v");
        fixture.nowNs += 300_000_000_000L;
        fixture.deliver();
        fixture.nowNs += 301_000_000_000L;
        fixture.deliver();
        assertEquals(3, fixture.watch(1, 7).bookmark);
        assertEquals(2, fixture.watch(1, 8).bookmark, "the watch received an event meanwhile");
    }

    @Test
    void shouldSendProgressToAnIdleWatchAfterBatchedEvents() {
        long restNs = 1_000_000;
        limits(new WatchLimits().restNs(restNs, restNs));
        fixture.create(1, 7, "quiet", "", 0, "progress");
        fixture.create(2, 7, "k", "", 0);
        fixture.nowNs += 599_999_999_999L;
        fixture.putAndDeliver("k", "first");
        fixture.put("k", "second");
        fixture.nowNs += 1;
        fixture.deliver();
        assertEquals(restNs - 1, fixture.hub.restingNs(fixture.nowNs));
        fixture.nowNs += restNs;
        fixture.deliver();
        assertEquals(3, fixture.watch(1, 7).bookmark);
    }

    @Test
    void shouldContinueAfterASnapshotInstallWithoutAGap() {
        fixture.create(1, 7, "k", "l", 0);
        List<Request> past = List.of(Request.put("k1", "1"), Request.put("k2", "2"));
        fixture.apply(past.get(0));
        fixture.deliver();
        fixture.replaceState(ignored -> puts(30), past);
        fixture.catchUp();
        assertEquals(32, revisions(1, 7).size());
        fixture.putAndDeliver("k", "last");
        assertEquals(33, revisions(1, 7).size());
    }

    @Test
    void shouldCancelWatchesThatAnInstalledSnapshotHasCompacted() {
        fixture.create(1, 7, "k", "l", 0);
        List<Request> past = List.of(Request.put("k1", "1"));
        fixture.apply(past.get(0));
        fixture.deliver();
        fixture.replaceState(
                other -> {
                    puts(30);
                    other.apply(new Request.Compact(20));
                    other.sweep();
                },
                past);
        fixture.catchUp();
        assertEquals(20, fixture.watch(1, 7).compactRevision);
        assertEquals(Set.of(2L), revisions(1, 7));
    }

    @Test
    void shouldCancelWatchesThatRequireALeader() {
        fixture.create(1, 7, "k", "", 0, "leader");
        fixture.create(1, 8, "k", "", 0);
        fixture.hub.endLeaderless();
        assertEquals("etcdserver: no leader", fixture.watch(1, 7).reason);
        assertFalse(fixture.watch(1, 8).isCanceled);
        fixture.hub.endAll(ApiError.CORRUPT);
        assertEquals("etcdserver: corrupt cluster", fixture.watch(1, 8).reason);
    }

    @Test
    void shouldChargeAWatchForAsLongAsItExists() {
        ClientBudget budget = new ClientBudget(4000);
        fixture.connection(1).holder = budget.open(null);
        fixture.create(1, 1, "k".repeat(2000), "", 0);
        fixture.create(1, 2, "k".repeat(2000), "", 0);
        assertEquals(List.of(ApiError.TOO_MANY_WATCHES.text()), fixture.received(1).errors);
        fixture.cancel(1, 1);
        assertEquals(0, budget.bytes());

        fixture.put("k", "1");
        fixture.put("k", "2");
        fixture.apply(new Request.Compact(3));
        fixture.create(1, 3, "k", "", 2);
        fixture.create(1, 4, "k", "", 0, "leader");
        fixture.create(1, 4, "a duplicate ID", "", 0);
        fixture.create(1, 5, "k", "", 0);
        assertEquals(2 * (WatchLimits.WATCH_BYTES + 1), budget.bytes());
        fixture.hub.endLeaderless();
        fixture.disconnect(1);
        assertEquals(0, budget.bytes());
    }

    @Test
    void shouldLimitTheWatchesOfAConnectionOnlyByItsBudget() {
        fixture.connection(1).holder = new ClientBudget(1 << 30).open(null);
        for (int i = 1; i <= 120_000; i++) {
            fixture.create(1, i, "items/" + i, "", 0);
        }
        assertEquals(120_000, fixture.hub.watchCount());
    }

    @Test
    void shouldDropTheWatchesOfAClosedConnectionOverSeveralCyclesAndSendThemNothing() {
        fixture.put("k", "1");
        fixture.put("k", "2");
        fixture.create(2, 1, "k", "", 0);
        WatchFixture.Connection closed = fixture.connection(1);
        closed.takesFrame = () -> fail("a closed connection was sent events");
        for (int i = 1; i <= 3 * WatchHub.DROPS_MAX; i++) {
            fixture.create(1, i, "k", "", i % 2 * 2L);
        }
        fixture.hub.onDisconnected(1);
        closed.hasCapacity = false;
        for (int cycle = 2; cycle >= 0; cycle--) {
            assertEquals(WatchHub.DROPS_MAX, fixture.hub.dropClosed());
            assertEquals(1 + cycle * WatchHub.DROPS_MAX, fixture.hub.watchCount());
            fixture.putAndDeliver("k", "v");
            closed.hasCapacity = true;
        }
        assertEquals(0, fixture.hub.dropClosed());
        assertEquals(0, fixture.hub.sessionsBehind());
        assertEquals(3, fixture.watch(2, 1).revisions.size());
    }
}
