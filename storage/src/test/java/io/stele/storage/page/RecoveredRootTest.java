package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a process crash, the root found at start-up may be in the page cache but not on the disk. */
class RecoveredRootTest {
    private static final int CALLS_MAX = 40;
    private static final int SEEDS = Tier.count(2, 8);
    private static final PageStoreContext CONTEXT = Stores.context(512, 128 * 1024, 1024);

    @Test
    @Tag("slow")
    void shouldKeepTheOpenedRootAfterALaterPowerFailure() {
        int interrupted = 0;
        for (DiskFault fault : new DiskFault[] {DiskFault.CRASH_BEFORE, DiskFault.CRASH_AFTER, DiskFault.EIO}) {
            for (int call = 1; call <= CALLS_MAX; call++) {
                for (int seed = 0; seed < SEEDS; seed++) {
                    interrupted += run(fault, call, seed) ? 1 : 0;
                }
            }
        }
        assertTrue(interrupted >= SEEDS * 9, "interrupted checkpoints: " + interrupted);
    }

    /** Bytes that a failed sync leaves in the page cache never reach the disk unless they are written again. */
    @Test
    void shouldNotRelyOnCachedBytesAfterAFailedSync() {
        PageStoreContext context = Stores.context(512, 128 * 1024, 4096);
        for (int seed = 0; seed < SEEDS; seed++) {
            SimDisk disk = new SimDisk();
            PageStore first = PageStore.open(disk.mount(), context);
            write(first, 1);
            disk.resetCallCount();
            disk.plan(FaultPlan.at(1, DiskFault.EIO));
            assertThrows(StorageException.class, first::checkpoint);
            disk.kill();

            PageStore second = PageStore.open(disk.mount(), context);
            UnsafeBuffer small = new UnsafeBuffer(new byte[Long.BYTES]);
            second.tree(1).put(small, 0, Long.BYTES, small, 0, Long.BYTES, false);
            second.checkpoint();
            disk.crash(seed);
            assertEquals(
                    List.of(), PageCheck.check(disk.mount(), context.fileName()).problems(), "seed " + seed);
        }
    }

    /** Returns whether the process died in its second checkpoint. */
    private static boolean run(DiskFault fault, int call, int seed) {
        SimDisk disk = new SimDisk();
        PageStore first = PageStore.open(disk.mount(), CONTEXT);
        write(first, 1);
        first.checkpoint();
        write(first, 2);
        disk.resetCallCount();
        disk.plan(FaultPlan.at(call, fault));
        boolean interrupted = false;
        try {
            first.checkpoint();
        } catch (SimCrash | StorageException e) {
            interrupted = true;
        }
        disk.kill();

        PageStore second = PageStore.open(disk.mount(), CONTEXT);
        long opened = second.userMetadata().getLong(0);
        write(second, 3); // reuses the previous root's blocks
        disk.crash(seed);

        FileStore files = disk.mount();
        assertTrue(PageCheck.check(files, CONTEXT.fileName()).isClean());
        try (PageStore third = PageStore.open(files, CONTEXT)) {
            assertEquals(opened, third.userMetadata().getLong(0), fault + " at call " + call + ", seed " + seed);
        }
        return interrupted;
    }

    private static void write(PageStore store, long generation) {
        UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
        UnsafeBuffer value = new UnsafeBuffer(new byte[200]);
        value.setMemory(0, value.capacity(), (byte) generation);
        for (int i = 0; i < 60; i++) {
            key.putLong(0, i);
            store.tree(0).put(key, 0, Long.BYTES, value, 0, value.capacity(), false);
        }
        store.userMetadata().putLong(0, generation);
    }
}
