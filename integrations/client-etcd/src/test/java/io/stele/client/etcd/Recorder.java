package io.stele.client.etcd;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Queues what a watch delivers. */
final class Recorder implements WatchListener {
    final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    final CompletableFuture<WatchEnd> end = new CompletableFuture<>();
    final CompletableFuture<Void> disconnected = new CompletableFuture<>();

    static Recorder watch(SteleClient client, String key, WatchOptions options) {
        Recorder recorder = new Recorder();
        BlockingClient.await(client.watch(Bytes.of(key), options, recorder).created());
        return recorder;
    }

    /** The events before the first one of this key. */
    List<WatchEvent> until(String key) throws InterruptedException {
        List<WatchEvent> taken = new ArrayList<>();
        for (WatchEvent next = events.take(); !next.pair().key().equals(Bytes.of(key)); next = events.take()) {
            taken.add(next);
        }
        return taken;
    }

    String nextValue() throws InterruptedException {
        return events.take().pair().value().utf8();
    }

    @Override
    public void onEvents(WatchEvents batch) {
        events.addAll(batch.events());
    }

    @Override
    public void onDisconnected() {
        disconnected.complete(null);
    }

    @Override
    public void onEnd(WatchEnd reason) {
        end.complete(reason);
    }
}
