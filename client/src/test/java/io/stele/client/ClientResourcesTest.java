package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ClientResourcesTest {
    private final FakeServer server = new FakeServer();
    private final ClientResources resources = ClientResources.create(2);

    @AfterEach
    void close() {
        resources.close();
        server.close();
    }

    private SteleClient connect() {
        return SteleClient.connect(server.context().resources(resources));
    }

    private static Thread networkThread(SteleClient client) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        client.core.schedule(() -> thread.complete(Thread.currentThread()), 0);
        return thread.join();
    }

    private static Thread watchThread(SteleClient client) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        client.watch()
                .watch("a", BreakdownTest.onEnd(end -> thread.complete(Thread.currentThread())))
                .close();
        return thread.join();
    }

    @Test
    void shouldShareThreadsUntilTheResourcesAndTheLastClientAreClosed() throws Exception {
        List<SteleClient> clients = new ArrayList<>();
        Set<Thread> threads = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            clients.add(connect());
            threads.add(networkThread(clients.get(i)));
            threads.add(watchThread(clients.get(i)));
        }
        assertEquals(4, threads.size());

        resources.close();
        assertThrows(IllegalStateException.class, this::connect);
        for (SteleClient client : clients) {
            assertEquals(
                    1,
                    client.kv()
                            .put("a", "1")
                            .thenCompose(put -> client.kv().get("a"))
                            .join()
                            .count());
            client.close();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void shouldEndOnlyTheWorkOfAClientThatClosesOrBreaksDown() {
        try (SteleClient first = connect();
                SteleClient second = connect();
                SteleClient third = connect()) {
            CompletableFuture<WatchEnd> ended = new CompletableFuture<>();
            first.watch().watch("a", BreakdownTest.onEnd(ended::complete));
            server.readSlowly();
            List<CompletableFuture<GetResult>> gets = List.of(
                    first.kv().get("a"), second.kv().get("a"), third.kv().get("a"));

            first.core.schedule(
                    () -> {
                        throw new OutOfMemoryError("as planned by the test");
                    },
                    0);
            second.core.schedule(second::close, 0);

            assertEquals(WatchEnd.Cause.CLOSED, ended.join().cause());
            gets.subList(0, 2).forEach(get -> assertThrows(SteleException.class, () -> BlockingClient.await(get)));
            server.endReads();
            assertEquals(0, gets.get(2).join().count());
            assertFalse(third.isClosed());
        }
    }
}
