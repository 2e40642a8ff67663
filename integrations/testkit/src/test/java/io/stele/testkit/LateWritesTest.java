package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.ReadWriteLock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A recipe's write times out, and reaches the server after the client has gone on over a new connection.
 *
 * <p>The script etcd-client can put a relay before the server that cuts connections. If that loses the delayed write,
 * the test starts again.
 */
@Tag("slow")
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class LateWritesTest {
    private interface Release extends Supplier<CompletableFuture<Void>> {}

    private enum Recipe {
        MUTEX,
        WRITE_LOCK,
        ELECTION,
        DOUBLE_BARRIER;

        CompletableFuture<Release> acquire(LeaseSession session, String name) {
            Mutex mutex = new Mutex(session, name);
            DoubleBarrier barrier = new DoubleBarrier(session, name, 1);
            return switch (this) {
                case MUTEX -> mutex.lock().thenApply(held -> held::unlock);
                case WRITE_LOCK -> new ReadWriteLock(session, name).writeLock().thenApply(held -> held::unlock);
                case ELECTION ->
                    new Election(session.client(), name)
                            .campaign(session, Bytes.EMPTY)
                            .thenApply(term -> term::resign);
                case DOUBLE_BARRIER -> barrier.enter().thenApply(entered -> barrier::leave);
            };
        }
    }

    private static final class Rig implements AutoCloseable {
        final String name = UUID.randomUUID().toString();
        final SteleClient admin;
        final Proxy proxy;
        final SteleClient client;
        final LeaseSession session;

        Rig(EmbeddedStele stele, SteleClient admin, boolean isExactlyOnce) throws IOException {
            this.admin = admin;
            proxy = new Proxy(stele.endpoint(0));
            client = SteleClient.connect(new ClientContext()
                    .endpoints(proxy.endpoint())
                    .exactlyOnce(isExactlyOnce)
                    .requestTimeout(Duration.ofMillis(500)));
            session = retried(() -> LeaseSession.open(client, 600));
        }

        /** Repeats the call until a request that names the session's key is delayed, and the call has ended. */
        void timeOut(int passing, Supplier<CompletableFuture<?>> call) {
            proxy.delay("/" + Long.toHexString(session.leaseId()), passing);
            while (!proxy.isDelaying()) {
                call.get().handle((result, failure) -> failure).join();
            }
        }

        /** The create revisions of the session's keys. */
        List<Long> keys() {
            return admin.blocking().get(Bytes.of(name), GetOptions.DEFAULT.withPrefix()).pairs().stream()
                    .filter(pair -> pair.lease() == session.leaseId())
                    .map(KeyValue::createRevision)
                    .toList();
        }

        @Override
        public void close() throws IOException {
            proxy.close();
            client.close();
        }
    }

    /** A busy machine may exceed the short request timeout. */
    private static <T> T retried(Supplier<CompletableFuture<T>> call) {
        while (true) {
            try {
                return call.get().join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof SteleException cause && cause.isTransient())) {
                    throw e;
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"MUTEX,false", "MUTEX,true", "WRITE_LOCK,false", "ELECTION,false", "DOUBLE_BARRIER,false"})
    void shouldLeaveNoKeyWhenThePutArrivesAfterTheWithdrawal(
            Recipe recipe, boolean isExactlyOnce, EmbeddedStele stele, SteleClient admin) throws Exception {
        for (boolean hasArrived = false; !hasArrived; ) {
            try (Rig rig = new Rig(stele, admin, isExactlyOnce)) {
                rig.timeOut(0, () -> recipe.acquire(rig.session, rig.name));
                retried(retried(() -> recipe.acquire(rig.session, rig.name)));
                hasArrived = rig.proxy.deliverDelayed();
                assertEquals(List.of(), rig.keys());
            }
        }
    }

    /** The other put frees a deduplication slot, which the last one would otherwise take. */
    @Test
    void shouldRejectATimedOutPutAfterALaterOneByDefault(EmbeddedStele stele, SteleClient admin) throws Exception {
        try (Proxy proxy = new Proxy(stele.endpoint(0));
                SteleClient client = SteleClient.connect(
                        new ClientContext().endpoints(proxy.endpoint()).requestTimeout(Duration.ofMillis(500)))) {
            proxy.delay("delayed", 0);
            while (!proxy.isDelaying()) {
                CompletableFuture.allOf(
                                client.kv().put("key", "delayed"), client.kv().put("other", "value"))
                        .handle((result, failure) -> failure)
                        .join();
            }
            retried(() -> client.kv().put("key", "last"));
            assertTrue(proxy.deliverDelayed());
            assertEquals(Bytes.of("last"), admin.blocking().get("key").first().value());
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheNextAcquisitionWhenAReleaseArrivesLate(Recipe recipe, EmbeddedStele stele, SteleClient admin)
            throws Exception {
        for (boolean hasArrived = false; !hasArrived; ) {
            try (Rig rig = new Rig(stele, admin, false)) {
                Release release = retried(() -> recipe.acquire(rig.session, rig.name));
                List<Long> first = rig.keys();
                rig.timeOut(0, release::get);
                retried(() -> recipe.acquire(rig.session, rig.name));
                hasArrived = rig.proxy.deliverDelayed();
                assertEquals(1, rig.keys().size());
                assertNotEquals(first, rig.keys());
            }
        }
    }
}
