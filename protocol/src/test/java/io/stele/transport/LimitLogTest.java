package io.stele.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LimitLogTest {
    private long nowNs;

    @Test
    void shouldNameEachLimitOnceInTenSeconds() {
        List<String> lines = new ArrayList<>();
        LimitLog log = new LimitLog(lines::add, () -> nowNs);
        log.onReached(Limit.SNAPSHOTS);
        log.onReached(Limit.TXN_NESTING);
        nowNs = TimeUnit.SECONDS.toNanos(9);
        log.onReached(Limit.SNAPSHOTS);
        nowNs = TimeUnit.SECONDS.toNanos(10);
        log.onReached(Limit.SNAPSHOTS);
        assertEquals(
                List.of(
                        "refused or ended a request at the limit snapshots: 4 snapshots are being sent",
                        "refused or ended a request at the limit txn-nesting: transactions are nested more than 8 deep",
                        "refused or ended a request at the limit snapshots: 4 snapshots are being sent"
                                + " (1 more since the last report)"),
                lines);
    }

    @Test
    void shouldFindEveryLimitInTheManual() throws IOException {
        String manual = Files.readString(Path.of("../docs/limits.md"));
        for (Limit limit : Limit.values()) {
            assertTrue(manual.contains("| `" + limit.label() + "` |"), limit.label());
        }
    }
}
