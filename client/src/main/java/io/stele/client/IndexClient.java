package io.stele.client;

import io.stele.client.internal.codec.IndexFrames;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.protocol.ApiError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Manages label indexes, which {@link GetOptions#withSelector} and {@link WatchOptions#withSelector} need. With
 * authentication enabled, all calls require the {@code root} role.
 *
 * <p>In a namespace, prefixes are relative to it and only the indexes inside it are listed. Names are shared by all
 * namespaces.
 */
public final class IndexClient {
    private static final long POLL_MS = 100;

    private final ClientCore client;
    private final CallOptions callOptions;
    private final Bytes namespace;

    IndexClient(ClientCore client, Bytes namespace, CallOptions callOptions) {
        this.client = client;
        this.namespace = namespace;
        this.callOptions = callOptions;
    }

    /** Returns a client whose calls have this timeout. See {@link KvClient#withTimeout}. */
    public IndexClient withTimeout(Duration timeout) {
        return new IndexClient(client, namespace, callOptions.withTimeout(timeout));
    }

    /** Creates an index. It can be queried at once, and adds the existing keys in the background. */
    public CompletableFuture<IndexResult> create(IndexDefinition index) {
        byte[] prefix = namespace.plus(index.prefix()).array();
        return start(client.writer().createIndex(index.name(), prefix, index.format(), index.labelsPointer()), true);
    }

    /** Drops an index and ends the selector watches that use it. The keys stay. */
    public CompletableFuture<IndexResult> drop(String name) {
        return start(client.writer().dropIndex(name), true);
    }

    /** Lists the indexes with their progress. */
    public CompletableFuture<IndexResult> list() {
        return start(client.writer().listIndexes(), false);
    }

    /** Completes when the index is built, however long that takes; cancel to give up. Fails if it does not exist. */
    public CompletableFuture<IndexResult> awaitReady(String name) {
        CompletableFuture<IndexResult> ready = new CompletableFuture<>();
        poll(name, ready);
        return ready;
    }

    private void poll(String name, CompletableFuture<IndexResult> ready) {
        var unused = list().whenComplete((listed, failure) -> {
            if (failure != null) {
                ready.completeExceptionally(failure);
                return;
            }
            List<IndexStatus> found = listed.indexes().stream()
                    .filter(index -> index.definition().name().equals(name))
                    .toList();
            if (found.isEmpty()) {
                ApiError error = ApiError.INDEX_NOT_FOUND;
                ready.completeExceptionally(new SteleException(error.code(), Outcome.NOT_APPLIED, error.text(name)));
            } else if (found.get(0).isReady()) {
                ready.complete(new IndexResult(listed.header(), found));
            } else if (!ready.isDone()) {
                client.scheduler().after(TimeUnit.MILLISECONDS.toNanos(POLL_MS), () -> poll(name, ready));
            }
        });
    }

    private CompletableFuture<IndexResult> start(byte[] request, boolean isWrite) {
        Call<IndexResult> call =
                Call.of(client, request, isWrite, (reader, reply) -> IndexFrames.read(reader, reply, namespace));
        return client.start(call, callOptions);
    }
}
