package io.stele.client.internal.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class CallbackThreadsTest {
    @Test
    void shouldWatchAllClientsOnOneThread() {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        List<CompletableFuture<Thread>> watchdogs = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Thread> watchdog = new CompletableFuture<>();
            watchdogs.add(watchdog);
            CallbackThreads.watch(() -> {
                watchdog.complete(Thread.currentThread());
                return !finished.isDone();
            });
        }
        Set<Thread> threads = new HashSet<>();
        watchdogs.forEach(watchdog -> threads.add(watchdog.join()));
        finished.complete(null);
        assertEquals(1, threads.size());
    }

    @Test
    void shouldGiveCallbacksTheClassLoaderOfTheirClient() {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        for (ClassLoader loader : List.of(ClassLoader.getPlatformClassLoader(), before)) {
            Thread.currentThread().setContextClassLoader(loader);
            Executor threads = CallbackThreads.forNewClient();
            Thread.currentThread().setContextClassLoader(before);
            assertSame(
                    loader,
                    CompletableFuture.supplyAsync(() -> Thread.currentThread().getContextClassLoader(), threads)
                            .join());
        }
    }
}
