package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.GetOptions;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SteleExtension.class)
final class EndLeaseTest {
    @Test
    void shouldEndOnlyTheLeaseOfTheOldestLeasedKey(EmbeddedStele stele, SteleClient client) {
        client.blocking().put("lock/plain", "");
        for (String key : List.of("lock/older", "lock/newer")) {
            long lease = client.blocking().grant(600).leaseId();
            client.blocking().put(key, "", PutOptions.DEFAULT.withLease(lease));
        }

        stele.endLease("lock/");

        assertEquals(
                List.of("lock/newer", "lock/plain"),
                client.blocking().get("lock/", GetOptions.DEFAULT.withPrefix()).pairs().stream()
                        .map(pair -> pair.key().utf8())
                        .toList());
        assertThrows(IllegalStateException.class, () -> stele.endLease("lock/plain"));
    }
}
