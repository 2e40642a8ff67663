package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.check.DirectoryCheck;
import io.stele.machine.FeatureLevel;
import io.stele.node.SimCluster.Member;
import io.stele.storage.file.Checksum;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Superblock;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member with peers repairs damaged files. An intact file of a newer format must stop it instead. */
class NewerFormatTest {
    private static final int NEWER = 9;

    /** The state machine stores its feature level plus 1 here. */
    private static final int METADATA_LEVEL_AT = 326;

    /** Where the version byte and the checksum of each header are, and the newest version that this build knows. */
    @ParameterizedTest
    @CsvSource({
        "superblock, 8, 1020, 3",
        "superblock, 1016, 1020, " + FeatureLevel.CURRENT,
        "wal-, 8, 60, 1",
        "wal.headers, 8, 60, 1",
        "pages, 8, 4092, 3",
        "pages, 326, 4092, " + FeatureLevel.CURRENT
    })
    void shouldStopWithBothVersionsAndChangeNothing(String prefix, int versionAt, int crcAt, int supported) {
        try (SimCluster cluster = new SimCluster(3, new SimPeerFaults() {})) {
            Member member = cluster.leader();
            for (int i = 0; i < 10; i++) {
                assertEquals("ok", member.putNow("key", "v".repeat(10_000)));
            }
            member.stop();
            SimDisk disk = member.disk;
            try (FileStore files = disk.mount();
                    Superblock superblock = Superblock.open(files)) {
                superblock.raiseFeatureLevel(FeatureLevel.CURRENT);
            }
            List<String> names = namesOf(disk, prefix);
            String name = names.get(names.size() - 1);
            byte[] bytes = disk.bytes(name);
            for (int copy = 0; copy < (prefix.startsWith("wal") ? 1 : 4); copy++) {
                UnsafeBuffer header = new UnsafeBuffer(bytes, copy * 4096, crcAt + Integer.BYTES);
                header.putByte(versionAt, (byte) (versionAt == METADATA_LEVEL_AT ? NEWER + 1 : NEWER));
                header.putInt(crcAt, new Checksum().compute(header, 0, crcAt), ByteOrder.LITTLE_ENDIAN);
            }
            disk.replace(name, bytes);
            assertRefused(member, supported);

            // Damage in files that are opened earlier must not start a repair either.
            disk.flipBit("superblock", 40, 0);
            disk.flipBit(namesOf(disk, "wal-").get(0), 0, 0);
            disk.replace("incoming1", new byte[1]);
            assertRefused(member, supported);
        }
    }

    private static List<String> namesOf(SimDisk disk, String prefix) {
        return disk.names().stream().filter(name -> name.startsWith(prefix)).toList();
    }

    private static void assertRefused(Member member, int supported) {
        SimDisk before = member.host.image();
        String message =
                assertThrows(UnsupportedVersionException.class, member::start).getMessage();
        assertTrue(message.contains("is " + NEWER + ", but this release supports at most " + supported), message);
        try (FileStore files = member.disk.mount()) {
            assertEquals(
                    message,
                    assertThrows(UnsupportedVersionException.class, new DirectoryCheck(files, line -> {})::run)
                            .getMessage());
        }
        assertEquals(before.names(), member.disk.names());
        for (String name : before.names()) {
            assertArrayEquals(before.bytes(name), member.disk.bytes(name), name);
        }
    }
}
