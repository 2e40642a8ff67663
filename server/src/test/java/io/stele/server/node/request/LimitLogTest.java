package io.stele.server.node.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.server.config.ServerOptions;
import io.stele.transport.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class LimitLogTest {
    @Test
    void shouldNameTheLimitOnceInTenSeconds() {
        List<String> lines = new ArrayList<>();
        LimitLog log =
                new LimitLog(CommandLine.populateCommand(new ServerOptions()).toConfig(), lines::add, 0);
        log.onRefused(ApiError.NO_SPACE, 1, 0);
        log.onRefused(ApiError.REQUEST_TOO_LARGE, 1_600_000, 0);
        log.onRefused(ApiError.REQUEST_TOO_LARGE, 1_700_000, TimeUnit.SECONDS.toNanos(9));
        log.onRefused(ApiError.REQUEST_TOO_LARGE, 40_000, TimeUnit.SECONDS.toNanos(10));
        log.onRefused(ApiError.TOO_MANY_OPERATIONS, 9_000, TimeUnit.SECONDS.toNanos(20));
        assertEquals(
                List.of(
                        "refused a request of 1600000 bytes: it is longer than --max-request-bytes 1572864",
                        "refused a request of 40000 bytes: a key or name is longer than 32000 bytes",
                        "refused a request of 9000 bytes: it has more operations than --max-txn-ops 128"),
                lines);
    }
}
