package io.stele.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.storage.file.BallastedFileStore;
import io.stele.storage.file.sim.SimDisk;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpaceGuardTest {
    @ParameterizedTest
    @ValueSource(longs = {4096, 1L << 20, 1L << 40})
    void knowsTheFreeSpaceBeforeTheSpaceAgentRuns(long diskBytes) {
        SimDisk disk = new SimDisk();
        disk.quota(diskBytes);
        try (BallastedFileStore files = new BallastedFileStore(disk.mount(), 4096)) {
            SpaceGuard space = new SpaceGuard(files, 8192, false, (isFull, freeBytes) -> {}, isShort -> false);
            assertEquals(diskBytes, space.freeBytes());

            disk.quota(2 * diskBytes);
            space.measure();
            assertEquals(2 * diskBytes, space.freeBytes());
        }
    }
}
