package io.stele.gateway.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.PacedReply;
import io.stele.gateway.node.ReplyHandler;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.SnapshotReplyDecoder;

/** One Snapshot call, forwarded chunk by chunk as the client reads. */
final class SnapshotCall implements ReplyHandler {
    /** The snapshot ends with the SHA-256 of its contents. */
    private static final int DIGEST_BYTES = 32;

    private final NodeCalls node;
    private final ResponseSink<SnapshotResponse> sink;
    private final String version;
    private final SnapshotReplyDecoder decoder = new SnapshotReplyDecoder();

    SnapshotCall(NodeCalls node, ResponseSink<SnapshotResponse> sink, String version) {
        this.node = node;
        this.sink = sink;
        this.version = version;
    }

    void start() {
        PacedReply reply = new PacedReply(node, sink, this);
        sink.onCancel(reply::cancel);
        sink.onReady(reply::resume);
        reply.send(PacedReply.Kind.STREAM, node.writer().snapshot());
    }

    @Override
    public void onPart(MessageSequence part) {
        sink.send(response(part));
    }

    @Override
    public void onReply(MessageSequence reply) {
        SnapshotResponse last = response(reply);
        int digestAt = last.getBlob().size() - DIGEST_BYTES;
        if (digestAt > 0) { // as in etcd, the digest is a message of its own
            sink.send(last.toBuilder()
                    .setBlob(last.getBlob().substring(0, digestAt))
                    .build());
        }
        sink.reply(last.toBuilder()
                .setBlob(last.getBlob().substring(Math.max(0, digestAt)))
                .build());
    }

    private SnapshotResponse response(MessageSequence reply) {
        decoder.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        byte[] bytes = new byte[decoder.dataLength()];
        decoder.getData(bytes, 0, bytes.length);
        ByteString blob = UnsafeByteOperations.unsafeWrap(bytes);
        return SnapshotResponse.newBuilder()
                .setHeader(node.reader().header(decoder.revision(), decoder.raftTerm()))
                .setRemainingBytes(decoder.remainingBytes())
                .setBlob(blob)
                .setVersion(version)
                .build();
    }

    @Override
    public void onFailure(Status status) {
        sink.fail(status);
    }
}
