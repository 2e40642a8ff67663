package io.stele.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.Checksum;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import io.stele.storage.file.StoredFile;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SuperblockTest {
    @TempDir
    Path directory;

    @AutoClose
    private FileStore store;

    @BeforeEach
    void open() {
        store = DiskFileStore.open(directory);
        assertFalse(Superblock.exists(store));
        try (Superblock superblock = Superblock.create(store, 11, 22)) {
            superblock.save(5, 33);
            superblock.save(6, 44);
        }
    }

    @Test
    void shouldKeepItsContentAfterReopening() {
        assertTrue(Superblock.exists(store));
        try (Superblock superblock = Superblock.open(store)) {
            assertEquals(11, superblock.clusterId());
            assertEquals(22, superblock.memberId());
            assertEquals(6, superblock.term());
            assertEquals(44, superblock.vote());
        }
    }

    @Test
    void shouldRejectALowerTerm() {
        try (Superblock superblock = Superblock.open(store)) {
            assertThrows(IllegalArgumentException.class, () -> superblock.save(5, 1));
            assertEquals(6, superblock.term());
        }
    }

    @Test
    void shouldRefuseASecondIdentity() {
        StorageException failure = assertThrows(StorageException.class, () -> Superblock.create(store, 1, 2));
        assertEquals(Kind.FOREIGN, failure.kind());
    }

    @Test
    void shouldSurviveTheLossOfAnyThreeCopies() {
        for (int survivor = 0; survivor < 4; survivor++) {
            for (int copy = 0; copy < 4; copy++) {
                if (copy != survivor) {
                    damage(copy);
                }
            }
            assertEquals(1, Superblock.validCopies(store));
            shouldKeepItsContentAfterReopening();
            assertEquals(4, Superblock.validCopies(store));
        }
    }

    @Test
    void shouldRefuseWhenNoCopyIsValid() {
        for (int copy = 0; copy < 4; copy++) {
            damage(copy);
        }
        StorageException failure = assertThrows(StorageException.class, () -> Superblock.open(store));
        assertEquals(Kind.CORRUPT, failure.kind());
    }

    @Test
    void shouldRepairATruncatedFile() {
        try (StoredFile file = store.open(Superblock.NAME)) {
            file.truncate(5000);
        }
        shouldKeepItsContentAfterReopening();
        assertEquals(4, Superblock.validCopies(store));
    }

    @Test
    void shouldRejectACopyInTheWrongPosition() {
        UnsafeBuffer block = new UnsafeBuffer(new byte[4096]);
        try (StoredFile file = store.open(Superblock.NAME)) {
            file.read(0, block, 0, 4096);
            file.write(4096, block, 0, 4096);
        }
        assertEquals(3, Superblock.validCopies(store));
    }

    @Test
    void shouldPersistTheMaximumNumberOfPeers() {
        try (Superblock superblock = Superblock.open(store)) {
            for (int peer = 1; peer <= 31; peer++) {
                superblock.notePeer(peer, 100 + peer, 200 + peer, peer % 3 == 1);
                superblock.saveNotes();
                superblock.takeNotes();
            }
        }
        try (Superblock superblock = Superblock.open(store)) {
            for (int peer = 1; peer <= 31; peer++) {
                assertEquals(100 + peer, superblock.peerIncarnation(peer));
                assertEquals(200 + peer, superblock.peerBootId(peer));
                assertEquals(peer % 3 == 1, superblock.wasPeerProvisional(peer));
            }
        }
    }

    @Test
    void shouldSaveStagedUpdatesInTheBackground() {
        try (Superblock superblock = Superblock.open(store)) {
            assertFalse(superblock.saveNotes());
            superblock.noteIncarnation(7);
            superblock.notePeer(55, 8, 9, false);
            assertFalse(superblock.takeNotes());
            assertEquals(0, superblock.incarnation(), "the update is not durable yet");
            assertTrue(superblock.saveNotes());
            assertEquals(0, superblock.incarnation(), "the update stays invisible until the node thread takes it");
            assertTrue(superblock.takeNotes());
            assertEquals(7, superblock.incarnation());
            assertEquals(8, superblock.peerIncarnation(55));
            assertFalse(superblock.takeNotes());
        }
    }

    @Test
    void shouldSaveStagedUpdatesTogetherWithAVote() {
        try (Superblock superblock = Superblock.open(store)) {
            superblock.noteIncarnation(7);
            superblock.save(8, 9);
            assertEquals(7, superblock.incarnation());
            assertFalse(superblock.saveNotes());
        }
        try (Superblock superblock = Superblock.open(store)) {
            assertEquals(7, superblock.incarnation());
            assertEquals(8, superblock.term());
        }
    }

    @Test
    void shouldWriteVersionThreeOnlyAboveLevelOne() {
        try (Superblock superblock = Superblock.open(store)) {
            superblock.raiseFeatureLevel(1);
            assertVersionOfAllCopies(store, 2);
            superblock.raiseFeatureLevel(2);
            assertVersionOfAllCopies(store, 3);
            superblock.raiseFeatureLevel(1);
            superblock.noteIncarnation(9);
            superblock.saveNotes();
        }
        assertEquals(2, Superblock.featureLevel(store));
        shouldKeepItsContentAfterReopening();
    }

    @Test
    void shouldHaveOneLevelInAllCopiesAfterACrashWhileRaisingIt() {
        for (int call = 1; call <= 6; call++) {
            for (int seed = 0; seed < 50; seed++) {
                SimDisk disk = new SimDisk();
                Superblock crashing = Superblock.create(disk.mount(), 1, 2, 7);
                disk.plan(FaultPlan.at(disk.callCount() + call, DiskFault.CRASH_INSIDE));
                assertThrows(SimCrash.class, () -> crashing.raiseFeatureLevel(2));
                disk.crash(seed);
                FileStore files = disk.mount();
                try (Superblock superblock = Superblock.open(files)) {
                    assertEquals(7, superblock.term());
                    assertVersionOfAllCopies(files, superblock.featureLevel() + 1);
                }
            }
        }
    }

    private static void assertVersionOfAllCopies(FileStore files, int version) {
        UnsafeBuffer block = new UnsafeBuffer(new byte[12]);
        try (StoredFile file = files.open(Superblock.NAME)) {
            for (int copy = 0; copy < 4; copy++) {
                file.read(copy * 4096L, block, 0, 12);
                assertEquals(version, block.getInt(8, ByteOrder.LITTLE_ENDIAN));
            }
        }
    }

    /** Version 1 has its checksum at a different offset. */
    @Test
    void shouldReadTheFirstVersion() {
        UnsafeBuffer block = new UnsafeBuffer(new byte[512]);
        try (StoredFile file = store.open(Superblock.NAME)) {
            for (int copy = 0; copy < 4; copy++) {
                file.read(copy * 4096L, block, 0, 512);
                block.putInt(8, 1, ByteOrder.LITTLE_ENDIAN);
                block.putInt(508, new Checksum().compute(block, 0, 508), ByteOrder.LITTLE_ENDIAN);
                file.write(copy * 4096L, block, 0, 512);
            }
        }
        shouldKeepItsContentAfterReopening();
    }

    /** Crashes at every disk call of a few saves. The recovered content was saved, and no completed save is lost. */
    @Test
    void shouldSurviveACrashAtEveryCall() {
        boolean crashed = true;
        for (long call = 1; crashed; call++) {
            crashed = false;
            for (DiskFault fault : List.of(DiskFault.CRASH_BEFORE, DiskFault.CRASH_INSIDE, DiskFault.CRASH_AFTER)) {
                for (int seed = 0; seed < Tier.count(20, 200); seed++) {
                    crashed |= crashAt(new SimDisk(), call, fault, seed);
                }
            }
        }
    }

    private static boolean crashAt(SimDisk disk, long call, DiskFault fault, int seed) {
        disk.crash(seed);
        disk.plan(FaultPlan.at(call, fault));
        long saved = -1;
        long begun = -1;
        try {
            Superblock superblock = Superblock.create(disk.mount(), 1, 2);
            saved = 0;
            for (begun = 1; begun <= 3; begun++) {
                superblock.save(begun, begun * 10);
                saved = begun;
            }
        } catch (SimCrash e) {
            begun = Math.max(begun, 0);
        }
        disk.crash(seed);
        FileStore store = disk.mount();
        if (!Superblock.exists(store)) {
            assertEquals(-1, saved);
            return true;
        }
        try (Superblock superblock = Superblock.open(store)) {
            long term = superblock.term();
            assertTrue(term >= saved && term <= begun, fault + " at " + call + ": term " + term);
            assertEquals(term * 10, superblock.vote());
            assertEquals(2, superblock.memberId());
        }
        assertEquals(Superblock.copyCount(), Superblock.validCopies(store));
        return saved < 3;
    }

    @Test
    void shouldSaveNothingMoreAfterAFailure() {
        SimDisk disk = new SimDisk();
        Superblock superblock = Superblock.create(disk.mount(), 1, 2);
        disk.plan(FaultPlan.at(disk.callCount() + 3, DiskFault.EIO));
        assertThrows(StorageException.class, () -> superblock.save(1, 1));
        disk.plan(FaultPlan.NONE);
        assertThrows(StorageException.class, () -> superblock.save(2, 1));
    }

    private void damage(int copy) {
        UnsafeBuffer bit = new UnsafeBuffer(new byte[1]);
        try (StoredFile file = store.open(Superblock.NAME)) {
            file.read(copy * 4096L + 40, bit, 0, 1);
            bit.putByte(0, (byte) (bit.getByte(0) ^ 4));
            file.write(copy * 4096L + 40, bit, 0, 1);
        }
    }
}
