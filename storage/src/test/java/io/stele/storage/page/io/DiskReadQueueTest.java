package io.stele.storage.page.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of disk reads, on a disk that serves them one at a time. Time is counted in reads. */
final class DiskReadQueueTest {
    private static final int SHARE_MAX = PageCachePolicy.READS_MAX - DiskReadQueue.RESERVED_THREADS;

    private final FileStore files = new SimDisk().mount();
    private final PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(1 << 20));
    private final DiskReadQueue queue = store.pageCache().reads();
    private final ArrayDeque<Runnable> disk = new ArrayDeque<>();
    private int nextBlock;

    DiskReadQueueTest() {
        queue.readers(disk::add);
    }

    @AfterEach
    void close() {
        store.close();
        files.close();
    }

    /** The largest backlog fills the queue. */
    @ParameterizedTest
    @ValueSource(ints = {100, 2000, 40_000})
    void shouldLetTheLogAndANewClientWaitOnlyForTheReadsInFlightAndOneTurn(int backlog) {
        SplittableRandom random = new SplittableRandom(backlog);
        int clientCount = 1 + random.nextInt(20);
        for (int i = 0; i < backlog; i++) {
            request(ofClient("busy" + random.nextInt(clientCount)), 1);
        }
        for (int i = 0; i < 10; i++) {
            assertTrue(readsUntilDone(request(Fetch.ofLogEntry(), 1)) <= SHARE_MAX + 1);
            assertTrue(readsUntilDone(request(ofClient("new" + i), 1)) <= SHARE_MAX + clientCount + 1);
        }
    }

    @Test
    void shouldKeepTheDisksQueueShortBetweenTheRoundsOfAnEntry() {
        for (int i = 0; i < 2000; i++) {
            request(ofClient("a"), 1);
        }
        Fetch entry = Fetch.ofLogEntry();
        readsUntilDone(request(entry, 1));
        for (int round = 0; round < 5; round++) {
            assertEquals(DiskReadQueue.RESERVED_THREADS + 1, readsUntilDone(request(entry, 1)));
        }
        endRead();
        assertEquals(SHARE_MAX, disk.size());
    }

    @Test
    void shouldServeClientsDuringAFloodOfLogEntries() {
        for (int i = 0; i < 2000; i++) {
            request(Fetch.ofLogEntry(), 1);
        }
        assertTrue(readsUntilDone(request(ofClient("a"), 1)) <= PageCachePolicy.READS_MAX);
    }

    @Test
    void shouldStartAClientsQueuedReadAtOnceWhenTheLogNeedsItsBlock() {
        for (int i = 0; i < 1000; i++) {
            request(ofClient("a"), 1);
        }
        Fetch entry = Fetch.ofLogEntry();
        queue.request(entry, nextBlock, 1);
        queue.dispatch();
        assertEquals(SHARE_MAX + 1, readsUntilDone(entry));
    }

    @Test
    void shouldDropTheReadsThatNoClientWaitsFor() {
        List<Fetch> fetches = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            fetches.add(request(ofClient("a"), 3));
        }
        Fetch sharing = ofClient("b");
        queue.request(sharing, nextBlock, 1);
        fetches.forEach(Fetch::cancel);
        assertEquals(SHARE_MAX + 1, readsUntilDone(sharing));
        assertTrue(disk.isEmpty() && queue.isEmpty());
    }

    @Test
    @Tag("slow")
    void shouldEndEveryFetchThatIsNotCancelledExactlyOnce() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Fetch> waiting = new ArrayList<>();
            for (int step = 0; step < 400; step++) {
                switch (random.nextInt(5)) {
                    case 0 -> endRead();
                    case 1 -> cancelAny(waiting, random);
                    default -> requestAny(waiting, random);
                }
            }
            while (!disk.isEmpty()) {
                endRead();
            }
            waiting.removeIf(fetch -> fetch.isOfLog() && !fetch.isWaiting());
            assertEquals(List.of(), waiting, "seed " + seed);
            assertTrue(queue.isEmpty(), "seed " + seed);
            for (int block = 0; block < 310; block++) {
                assertFalse(queue.isRequested(block), "seed " + seed);
            }
        }
    }

    private void requestAny(List<Fetch> waiting, SplittableRandom random) {
        Fetch[] self = new Fetch[1];
        self[0] = random.nextInt(8) == 0
                ? Fetch.ofLogEntry()
                : Fetch.ofClient("c" + random.nextInt(4), () -> assertTrue(waiting.remove(self[0])));
        waiting.add(self[0]);
        for (int i = random.nextInt(4); i >= 0; i--) {
            queue.request(self[0], random.nextInt(300), 1 + random.nextInt(3));
        }
        queue.dispatch();
    }

    private static void cancelAny(List<Fetch> waiting, SplittableRandom random) {
        if (!waiting.isEmpty()) {
            waiting.remove(random.nextInt(waiting.size())).cancel();
        }
    }

    private static Fetch ofClient(String name) {
        return Fetch.ofClient(name, () -> {});
    }

    /** The blocks are not neighbours, so each takes a read. */
    private Fetch request(Fetch fetch, int readCount) {
        for (int i = 0; i < readCount; i++) {
            nextBlock += 2;
            queue.request(fetch, nextBlock, 1);
        }
        queue.dispatch();
        return fetch;
    }

    private int readsUntilDone(Fetch fetch) {
        assertTrue(fetch.isWaiting());
        int count = 0;
        for (; fetch.isWaiting(); count++) {
            assertFalse(disk.isEmpty(), "the fetch waits for a read that never starts");
            endRead();
        }
        return count;
    }

    private void endRead() {
        if (!disk.isEmpty()) {
            disk.poll().run();
            queue.collect();
        }
    }
}
