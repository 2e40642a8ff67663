package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A client that never ends its watches is refused, and the others go on. */
class LeakingClientTest {
    private static final String KEY = "k".repeat(4000);

    @AutoClose
    private final TestNode node = TestNode.temporary("--max-client-bytes", "1048576");

    private static WatchCreateRequest.Builder watch() {
        return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY));
    }

    /** Returns how many watches the stream got. */
    private static int leak(WatchStream stream) {
        for (int count = 0; ; count++) {
            WatchResponse response = stream.create(watch());
            if (response.getCanceled()) {
                assertTrue(response.getCancelReason().startsWith("stele: too many watches"), response::toString);
                return count;
            }
        }
    }

    @Test
    void shouldServeOthersAndKeepTheWatchesThatItHas() throws Exception {
        WatchStream leaking = new WatchStream(node.channel());
        assertTrue(leak(leaking) > 100);

        WatchStream other = new WatchStream(node.channel());
        assertFalse(other.create(watch()).getCanceled());
        assertEquals(200, node.get("/livez").statusCode());
        long revision = node.put(KEY, "v");
        assertEquals(revision, other.nextEvent().getKv().getModRevision());
        assertEquals(revision, leaking.nextEvent().getKv().getModRevision());
    }

    @Test
    void shouldGiveBackWhatCancelledWatchesAndEndedStreamsHeld() throws Exception {
        assertTrue(node.endsWatches()); // opens the connection for the metrics
        ManagedChannel channel = node.channel();
        WatchStream first = new WatchStream(channel);
        int count = leak(first);
        for (int watchId = 0; watchId < 10; watchId++) {
            first.cancel(watchId);
            assertTrue(first.next().getCanceled());
        }
        assertEquals(10, leak(first));

        first.requests.onError(new IllegalStateException("the application ends the stream"));
        assertTrue(node.endsWatches());
        assertEquals(count, leak(new WatchStream(channel)));
    }
}
