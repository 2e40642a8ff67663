package io.stele.client.internal.codec;

import io.stele.client.Bytes;
import io.stele.client.IndexDefinition;
import io.stele.client.IndexResult;
import io.stele.client.IndexStatus;
import io.stele.client.internal.value.Values;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.IndexItemDecoder;
import io.stele.protocol.codec.IndexReplyDecoder;
import io.stele.protocol.codec.IndexState;
import java.util.ArrayList;
import java.util.List;

/** Reads the replies about label indexes. */
public final class IndexFrames {
    private IndexFrames() {}

    /** Keeps the indexes inside the namespace, and strips it from their prefixes. */
    public static IndexResult read(ReplyReader reader, MessageSequence reply, Bytes namespace) {
        ReplyReader.expect(reply, IndexReplyDecoder.TEMPLATE_ID);
        IndexReplyDecoder head =
                new IndexReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        List<IndexStatus> indexes = new ArrayList<>();
        IndexItemDecoder item = new IndexItemDecoder();
        for (long remaining = head.indexCount(); remaining > 0; remaining--) {
            reply.next(IndexItemDecoder.TEMPLATE_ID);
            item.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
            String name = item.name();
            byte[] bytes = new byte[item.prefixLength()];
            item.getPrefix(bytes, 0, bytes.length);
            Bytes prefix = Values.wrap(bytes);
            if (prefix.startsWith(namespace)) {
                indexes.add(new IndexStatus(
                        new IndexDefinition(name, prefix.from(namespace.length()), item.format(), item.labelsPointer()),
                        item.state() == IndexState.READY,
                        item.keyCount(),
                        item.indexedCount(),
                        item.unparsableCount(),
                        item.readyRevision()));
            }
        }
        return new IndexResult(reader.header(head.revision(), head.raftTerm()), List.copyOf(indexes));
    }
}
