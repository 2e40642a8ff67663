package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.request.ClientCore;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client whose work an error has cut short says that it is closed, and ends all that waits for it. */
@Timeout(60)
final class BreakdownTest {
    private enum Place {
        TIMER,
        REPLY,
        WATCH_THREAD
    }

    private final FakeServer server = new FakeServer();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final SteleClient client = SteleClient.connect(
            server.context().requestTimeout(Duration.ofHours(1)).connectionListener(state -> {
                if (state == ConnectionState.CLOSED) {
                    closed.complete(null);
                }
            }));

    /** Like a full heap, it also fails the attempt to log it, which ends a thread of Netty. */
    private static final class FullHeap extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            if (!Thread.currentThread().getName().equals("stele-client-close")) {
                throw new FullHeap();
            }
            return "as planned by the test";
        }
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    @ParameterizedTest
    @EnumSource(Place.class)
    void shouldCloseAndEndRequestsWatchesAndLeases(Place place) {
        LeaseKeeping lease = client.lease().grantAndKeepAlive(600, why -> {}).join();
        CompletableFuture<WatchEnd> ended = new CompletableFuture<>();
        client.watch().watch("a", onEnd(ended::complete));
        server.readSlowly();
        CompletableFuture<GetResult> get = client.kv().get("a");

        strike(place);

        closed.join();
        assertTrue(client.isClosed());
        assertThrows(SteleException.class, () -> BlockingClient.await(get));
        assertEquals(WatchEnd.Cause.CLOSED, ended.join().cause());
        assertEquals(ClientCore.CLOSED, lease.lost().join());
    }

    private void strike(Place place) {
        switch (place) {
            case TIMER -> client.core.schedule(BreakdownTest::fillHeap, 0);
            case WATCH_THREAD ->
                client.watch().watch("b", onEnd(end -> fillHeap())).close();
            case REPLY -> {
                DirectBuffer key = BufferClient.wrap(new byte[] {'k'});
                ReplyHandler handler = new ReplyHandler() {
                    @Override
                    public void onReply(long token, DirectBuffer buffer, int offset, int length) {
                        fillHeap();
                    }

                    @Override
                    public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {}
                };
                client.raw().put(key, 0, 1, key, 0, 1, handler, 0);
            }
        }
    }

    @Test
    void shouldRunTheCallbacksBehindOneWhoseFailureCannotBeLogged() {
        CompletableFuture<Void> later = new CompletableFuture<>();

        client.core.callbacks().execute(BreakdownTest::fillHeap);
        client.core.callbacks().execute(() -> later.complete(null));

        later.join();
        assertFalse(client.isClosed());
    }

    private static void fillHeap() {
        throw new FullHeap();
    }

    static WatchListener onEnd(Consumer<WatchEnd> action) {
        return new WatchListener() {
            @Override
            public void onEvents(WatchEvents events) {}

            @Override
            public void onEnd(WatchEnd end) {
                action.accept(end);
            }
        };
    }
}
