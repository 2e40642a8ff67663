package io.stele.storage.page.access;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ChecksumTableTest {
    @Test
    void shouldNotAllocateAgainForARegionThatIsWrittenInEveryEpoch() {
        ChecksumTable table = new ChecksumTable(4096, 1 << 20, 0);
        table.capacity(256);
        table.onNewPage(0, 1);
        UnsafeBuffer first = table.sectors(0);
        for (long epoch = 1; epoch < 4; epoch++) {
            table.trim(epoch);
            assertNull(table.sectors(0));
            table.onNewPage(1, epoch + 1);
            assertSame(first, table.sectors(0));
        }
    }
}
