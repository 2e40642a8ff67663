package io.stele.gateway.node;

import com.google.protobuf.ByteString;
import io.stele.gateway.stelepb.IndexCreateRequest;
import io.stele.gateway.stelepb.IndexDropRequest;
import io.stele.gateway.stelepb.IndexResponse;
import io.stele.gateway.stelepb.IndexStatus;
import io.stele.gateway.stelepb.SelectRequest;
import io.stele.gateway.stelepb.SelectWatchRequest;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.IndexCreateRequestEncoder;
import io.stele.protocol.codec.IndexDropRequestEncoder;
import io.stele.protocol.codec.IndexItemDecoder;
import io.stele.protocol.codec.IndexListRequestEncoder;
import io.stele.protocol.codec.IndexReplyDecoder;
import io.stele.protocol.codec.LabelFormat;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.SelectRequestEncoder;
import io.stele.protocol.codec.SelectWatchRequestEncoder;
import java.util.Locale;

/** Translates label index requests into native ones, and the node's replies back. */
public final class IndexMessages {
    private IndexMessages() {}

    /** An unknown format is sent as none, which the node refuses once it has checked the caller's permission. */
    public static RequestWriter create(RequestWriter out, IndexCreateRequest request) {
        IndexCreateRequestEncoder encoder = new IndexCreateRequestEncoder()
                .wrapAndApplyHeader(out.buffer(), 0, new MessageHeaderEncoder())
                .correlationId(0)
                .sessionId(0)
                .sequence(0);
        short format = switch (request.getFormat()) {
            case "json" -> LabelFormat.JSON.value();
            case "kubernetes" -> LabelFormat.KUBERNETES.value();
            default -> 0;
        };
        out.buffer().putByte(encoder.offset() + IndexCreateRequestEncoder.formatEncodingOffset(), (byte) format);
        return out.withParts(encoder.limit(), request.getNameBytes(), request.getPrefix(), request.getLabelsBytes());
    }

    public static RequestWriter drop(RequestWriter out, IndexDropRequest request) {
        IndexDropRequestEncoder encoder = new IndexDropRequestEncoder()
                .wrapAndApplyHeader(out.buffer(), 0, new MessageHeaderEncoder())
                .correlationId(0)
                .sessionId(0)
                .sequence(0);
        return out.withParts(encoder.limit(), request.getNameBytes());
    }

    public static RequestWriter list(RequestWriter out) {
        IndexListRequestEncoder encoder = new IndexListRequestEncoder()
                .wrapAndApplyHeader(out.buffer(), 0, new MessageHeaderEncoder())
                .correlationId(0);
        return out.withParts(encoder.limit());
    }

    public static RequestWriter select(RequestWriter out, SelectRequest request) {
        SelectRequestEncoder encoder = new SelectRequestEncoder()
                .wrapAndApplyHeader(out.buffer(), 0, new MessageHeaderEncoder())
                .correlationId(0)
                .revision(request.getRevision())
                .pairLimit(request.getLimit());
        encoder.flags()
                .clear()
                .keysOnly(request.getKeysOnly())
                .countOnly(request.getCountOnly())
                .serializable(request.getSerializable())
                .skipCount(request.getSkipCount());
        return out.withParts(encoder.limit(), request.getKey(), request.getRangeEnd(), request.getSelectorBytes());
    }

    public static RequestWriter watch(RequestWriter out, SelectWatchRequest request, boolean requireLeader) {
        SelectWatchRequestEncoder encoder = new SelectWatchRequestEncoder()
                .wrapAndApplyHeader(out.buffer(), 0, new MessageHeaderEncoder())
                .correlationId(0)
                .watchId(0)
                .startRevision(request.getStartRevision());
        encoder.flags()
                .clear()
                .previous(request.getPrevKv())
                .progressNotify(request.getProgressNotify())
                .requireLeader(requireLeader);
        return out.withParts(encoder.limit(), request.getKey(), request.getRangeEnd(), request.getSelectorBytes());
    }

    public static IndexResponse indexes(ReplyReader reader, MessageSequence reply) {
        ReplyReader.expect(reply, IndexReplyDecoder.TEMPLATE_ID);
        IndexReplyDecoder decoder =
                new IndexReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        IndexResponse.Builder response =
                IndexResponse.newBuilder().setHeader(reader.header(decoder.revision(), decoder.raftTerm()));
        for (long remaining = decoder.indexCount(); remaining > 0; remaining--) {
            reply.next(IndexItemDecoder.TEMPLATE_ID);
            response.addIndexes(status(new IndexItemDecoder()
                    .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version())));
        }
        return response.build();
    }

    private static IndexStatus.Builder status(IndexItemDecoder item) {
        IndexStatus.Builder status = IndexStatus.newBuilder()
                .setFormat(item.format().name().toLowerCase(Locale.ROOT))
                .setState(item.state().name().toLowerCase(Locale.ROOT))
                .setKeyCount(item.keyCount())
                .setIndexedCount(item.indexedCount())
                .setUnparsableCount(item.unparsableCount())
                .setReadyRevision(item.readyRevision())
                .setName(item.name());
        byte[] prefix = new byte[item.prefixLength()];
        item.getPrefix(prefix, 0, prefix.length);
        return status.setPrefix(ByteString.copyFrom(prefix)).setLabels(item.labelsPointer());
    }
}
