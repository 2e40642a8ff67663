package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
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

    /** Returns false if the watch is refused, which must make etcd's clients try again. */
    private static boolean tryCreate(WatchStream stream) {
        try {
            assertFalse(stream.create(watch()).getCanceled(), "etcd's clients give up a cancelled watch");
            return true;
        } catch (StatusRuntimeException e) {
            assertEquals(Status.Code.UNAVAILABLE, e.getStatus().getCode(), e::toString);
            return false;
        }
    }

    /** Returns how many watches the stream got. */
    private static int leak(WatchStream stream) {
        int count = 0;
        while (tryCreate(stream)) {
            count++;
        }
        return count;
    }

    @Test
    void shouldServeOthersAndKeepTheStreamsThatItHas() throws Exception {
        ManagedChannel channel = node.channel();
        List<WatchStream> leaked = new ArrayList<>();
        do {
            leaked.add(new WatchStream(channel));
        } while (tryCreate(leaked.get(leaked.size() - 1)));
        assertTrue(leaked.size() > 50);

        WatchStream other = new WatchStream(node.channel());
        assertTrue(tryCreate(other));
        assertEquals(200, node.get("/livez").statusCode());
        long revision = node.put(KEY, "v");
        assertEquals(revision, other.nextEvent().getKv().getModRevision());
        assertEquals(revision, leaked.get(0).nextEvent().getKv().getModRevision());
    }

    @Test
    void shouldRefuseAStreamByItsHeadersSoThatItIsOpenedAgain() {
        ManagedChannel channel = node.channel();
        assertTrue(tryCreate(new WatchStream(channel)));
        WatchStream last = null;
        for (int i = 0; i < 1000; i++) {
            last = new WatchStream(channel);
        }
        Rpc.assertRefused("UNAVAILABLE: etcdserver: too many requests", last::next);
    }

    @Test
    void shouldGiveBackWhatCancelledWatchesAndEndedStreamsHeld() throws Exception {
        assertTrue(node.endsWatches()); // opens the connection for the metrics
        ManagedChannel channel = node.channel();
        int count = leak(new WatchStream(channel));
        assertTrue(count > 100 && node.endsWatches());

        WatchStream second = new WatchStream(channel);
        for (int watchId = 0; watchId < 10; watchId++) {
            assertTrue(tryCreate(second));
            second.cancel(watchId);
            assertTrue(second.next().getCanceled());
        }
        assertEquals(count, leak(second));
    }
}
