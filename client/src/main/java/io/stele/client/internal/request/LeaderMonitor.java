package io.stele.client.internal.request;

import io.stele.client.SteleException;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Asks the connected member once a second whether it knows a leader. Idle until the application needs to know. */
final class LeaderMonitor {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_MIN_NS = TimeUnit.SECONDS.toNanos(2);

    private final ClientCore client;
    private final long timeoutNs;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final CountDownLatch firstResult = new CountDownLatch(1);
    private volatile boolean hasLeader;

    LeaderMonitor(ClientCore client, ClientSettings settings) {
        this.client = client;
        timeoutNs = Math.max(TIMEOUT_MIN_NS, 4 * settings.answerTimeoutNs);
    }

    void start() {
        if (isStarted.compareAndSet(false, true)) {
            poll();
        }
    }

    void awaitFirstResult() {
        try {
            var unused = firstResult.await(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean hasResult() {
        return firstResult.getCount() == 0;
    }

    boolean hasLeader() {
        return hasLeader;
    }

    private void poll() {
        Call<Long> call = Call.of(client, client.writer().memberList(false), false, ReplyReader::leaderId);
        call.request().mark(Trait.UNREPORTED);
        var unused = client.startInternal(call, timeoutNs).whenComplete((leaderId, failure) -> {
            // A member that rejects the credentials says nothing about its leader, and requests report that themselves.
            hasLeader = failure == null ? leaderId != 0 : !(failure instanceof SteleException e && e.isTransient());
            firstResult.countDown();
            client.onConnectionChange();
            if (!client.isClosed()) {
                client.schedule(this::poll, hasLeader ? INTERVAL_NS : INTERVAL_NS / 4);
            }
        });
    }
}
