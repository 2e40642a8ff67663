package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.PutResult;
import io.stele.client.SteleClient;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.WatchOptions;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The protocol behind one address changes. The data stays, so a write that was repeated would show. */
@ExtendWith(SteleExtension.class)
final class ServerChangeTest {
    private static boolean isOnStele(SteleClient client) {
        return client.maintenance().version().join().memberFeatureLevel() > 0;
    }

    @Test
    void shouldRepeatAPendingWriteOnlyFromSteleToStele(EmbeddedStele server, SteleClient direct) throws Exception {
        try (Proxy proxy = new Proxy(server.endpoints());
                SteleClient client = proxy.connect()) {
            Recorder applied = Recorder.watch(direct, "pending", WatchOptions.DEFAULT);
            boolean wasStele = false;
            long version = 0;
            for (boolean isStele : List.of(false, true, true, false, false, true, true)) {
                client.blocking().put("other", "");
                proxy.dropResponses();
                CompletableFuture<PutResult> put = client.kv().put("pending", "v");
                assertEquals("v", applied.nextValue());
                proxy.rejectionsLeft.set(isStele ? 0 : Integer.MAX_VALUE);
                proxy.cut();
                if (wasStele && isStele) {
                    put.join();
                } else {
                    assertThrows(UnknownOutcomeException.class, () -> BlockingClient.await(put));
                }
                assertEquals(isStele, isOnStele(client));
                assertEquals(++version, client.blocking().get("pending").first().version());
                wasStele = isStele;
            }
        }
    }

    @Test
    void shouldNotTakeASteleThatIsJustStartingForEtcd(EmbeddedStele server) throws Exception {
        try (Proxy proxy = new Proxy(server.endpoints())) {
            proxy.rejectionsLeft.set(1);
            try (SteleClient client = proxy.connect()) {
                assertTrue(isOnStele(client));
            }
        }
    }
}
