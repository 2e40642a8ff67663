package io.stele.client;

import io.stele.transport.MessageSequence;
import io.stele.transport.codec.IndexItemDecoder;
import io.stele.transport.codec.IndexReplyDecoder;
import io.stele.transport.codec.IndexState;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayList;
import java.util.List;

/** Reads the replies about label indexes. */
final class IndexFrames {
    /** The first schema version with indexes and selectors. Older servers close the connection on these messages. */
    static final int SCHEMA_VERSION_MIN = 2;

    private static final String UNSUPPORTED = "stele: the server does not support label indexes and selectors";

    private IndexFrames() {}

    static String unsupported(ServerIdentity server) {
        return UNSUPPORTED + ": member " + Long.toHexString(server.memberId()) + " runs release "
                + server.serverVersion() + "; upgrade it to 0.2.0 or newer";
    }

    /** Keeps the indexes inside the namespace, and strips it from their prefixes. */
    static IndexResult read(ReplyReader reader, MessageSequence reply, Bytes namespace) {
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
            Bytes prefix = Bytes.wrap(bytes);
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
