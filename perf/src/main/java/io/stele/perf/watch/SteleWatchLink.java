package io.stele.perf.watch;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Watches on one connection of Stele's client. While stalled, its thread does not read the socket. */
final class SteleWatchLink implements WatchLink {
    private static final long CREATED_MAX_SECONDS = 60;

    private final String prefix;
    private final SteleClient client;
    private final List<Watch> watches = new ArrayList<>();
    private volatile boolean isStalled;

    SteleWatchLink(String prefix, List<String> endpoints, Access access, int number) {
        this.prefix = prefix;
        // Each link starts at a different endpoint and fails over to the others.
        List<String> turned = new ArrayList<>(endpoints);
        Collections.rotate(turned, -number);
        client = SteleClient.connect(access.context(turned).directCallbacks(true)); // a stall must stop the reads
    }

    @Override
    public void watch(EventSink sink) {
        WatchOptions options = WatchOptions.DEFAULT.withStartRevision(sink.startRevision());
        boolean all = sink.key() < 0;
        Bytes key = all ? Bytes.of(prefix) : Bytes.of(WatchLink.key(prefix, sink.key()));
        watches.add(client.watch().watch(key, all ? options.withPrefix() : options, new Listener(sink)));
    }

    @Override
    public void awaitCreated() {
        try {
            for (Watch watch : watches) {
                watch.created().get(CREATED_MAX_SECONDS, TimeUnit.SECONDS);
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new BenchException("a watch could not be created: " + Reason.of(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void stall(boolean stalled) {
        isStalled = stalled;
    }

    @Override
    public void close() {
        isStalled = false;
        client.close();
    }

    private final class Listener implements WatchListener {
        private final EventSink sink;

        Listener(EventSink sink) {
            this.sink = sink;
        }

        @Override
        @SuppressWarnings("deprecation") // reads without a copy
        public void onEvents(WatchEvents events) {
            while (isStalled) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
            long nowNs = System.nanoTime();
            List<WatchEvent> all = events.events();
            for (int i = 0; i < all.size(); i++) {
                WatchEvent event = all.get(i);
                Bytes value = event.pair().value();
                sink.onEvent(event.pair().modRevision(), value.int64(16), value.int64(8), value.int64(0), nowNs);
            }
        }

        @Override
        public void onEnd(WatchEnd end) {
            if (end.cause() != WatchEnd.Cause.CLOSED) {
                sink.onEnd(end.text());
            }
        }
    }
}
