package io.stele.client.cli;

import io.stele.client.Bytes;
import io.stele.client.IndexClient;
import io.stele.client.IndexDefinition;
import io.stele.client.IndexResult;
import io.stele.client.IndexStatus;
import io.stele.transport.codec.LabelFormat;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** Label indexes over the Java client. */
final class ClientIndexes implements Indexes {
    private final IndexClient client;

    ClientIndexes(IndexClient client) {
        this.client = client;
    }

    @Override
    public Reply.Indexes create(String name, String prefix, LabelFormat format, String labels) {
        return reply(client.create(
                new IndexDefinition(Octets.text(name), Bytes.of(Octets.bytes(prefix)), format, Octets.text(labels))));
    }

    @Override
    public Reply.Indexes awaitReady(String name) {
        return reply(client.awaitReady(Octets.text(name)));
    }

    @Override
    public Reply.Indexes list() {
        return reply(client.list());
    }

    @Override
    public Reply.Indexes drop(String name) {
        return reply(client.drop(Octets.text(name)));
    }

    private static Reply.Indexes reply(CompletableFuture<IndexResult> request) {
        IndexResult result = ClientStore.await(request);
        return new Reply.Indexes(
                ClientStore.header(result.header()),
                result.indexes().stream().map(ClientIndexes::index).toList());
    }

    private static Reply.Index index(IndexStatus status) {
        IndexDefinition index = status.definition();
        return new Reply.Index(
                Octets.utf8(index.name()),
                Octets.of(index.prefix().toArray()),
                index.format().name().toLowerCase(Locale.ROOT),
                Octets.utf8(index.labelsPointer()),
                new Reply.IndexProgress(
                        status.isReady(),
                        status.keyCount(),
                        status.indexedCount(),
                        status.unparsableCount(),
                        status.readyRevision()));
    }
}
