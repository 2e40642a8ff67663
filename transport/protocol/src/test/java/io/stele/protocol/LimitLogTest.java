package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        log.onReached(Limit.LEASES);
        log.onReached(Limit.TXN_NESTING);
        nowNs = TimeUnit.SECONDS.toNanos(9);
        log.onReached(Limit.LEASES);
        nowNs = TimeUnit.SECONDS.toNanos(10);
        log.onReached(Limit.LEASES);
        assertEquals(
                List.of(
                        "refused or ended a request at the limit leases: the cluster has 4,000,000 leases",
                        "refused or ended a request at the limit txn-nesting: transactions are nested more than 8 deep",
                        "refused or ended a request at the limit leases: the cluster has 4,000,000 leases"
                                + " (1 more since the last report)"),
                lines);
    }

    @Test
    void shouldNameTheClientOnOneLine() {
        List<String> lines = new ArrayList<>();
        new LimitLog(lines::add, () -> nowNs).onReached(Limit.STALLED_READER, "client 10.0.0.7:4000, user a\nb");
        assertTrue(lines.get(0).contains("; client 10.0.0.7:4000, user a"), lines.get(0));
        assertEquals(1, lines.get(0).lines().count());
    }
}
