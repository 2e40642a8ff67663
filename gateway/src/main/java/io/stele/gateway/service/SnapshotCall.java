package io.stele.gateway.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.NodeConnection;
import io.stele.gateway.node.ReplyHandler;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.SnapshotReplyDecoder;

/** One snapshot, passed on piece by piece. What the caller does not take stays with the node. */
final class SnapshotCall implements ReplyHandler {
    /** SHA-256 of all that came before: the end of what the node sends. */
    private static final int DIGEST_BYTES = 32;

    private final NodeCalls node;
    private final ResponseSink<SnapshotResponse> answer;
    private final String version;
    private final SnapshotReplyDecoder decoder = new SnapshotReplyDecoder();
    private NodeConnection dedicated;

    SnapshotCall(NodeCalls node, ResponseSink<SnapshotResponse> answer, String version) {
        this.node = node;
        this.answer = answer;
        this.version = version;
    }

    void start() {
        NodeConnection opened = node.openDedicatedConnection();
        dedicated = opened;
        answer.onCancel(opened::close);
        answer.onReady(opened::unpause);
        var unused = opened.call(answer.caller(), node.writer().snapshot(), this);
    }

    @Override
    public void onRangePart(MessageSequence part) {
        answer.send(response(part));
        if (!answer.isReady()) {
            dedicated.pause();
        }
    }

    @Override
    public void onReply(MessageSequence reply) {
        SnapshotResponse last = response(reply);
        int digestAt = last.getBlob().size() - DIGEST_BYTES;
        if (digestAt > 0) { // the digest comes by itself, as etcd sends it
            answer.send(last.toBuilder()
                    .setBlob(last.getBlob().substring(0, digestAt))
                    .build());
        }
        answer.reply(last.toBuilder()
                .setBlob(last.getBlob().substring(Math.max(0, digestAt)))
                .build());
        dedicated.close();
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
        answer.fail(status);
        dedicated.close();
    }
}
