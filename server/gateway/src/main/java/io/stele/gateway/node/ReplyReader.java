package io.stele.gateway.node;

import com.google.protobuf.UnsafeByteOperations;
import io.stele.gateway.etcdserverpb.CompactionResponse;
import io.stele.gateway.etcdserverpb.DeleteRangeResponse;
import io.stele.gateway.etcdserverpb.PutResponse;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.ResponseOp;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.gateway.wire.PutWriter;
import io.stele.gateway.wire.RangeWriter;
import io.stele.gateway.wire.WireMessage;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyDecoder;
import io.stele.protocol.codec.CompactReplyDecoder;
import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Translates the node's replies into etcd's responses. Each method expects the sequence at the reply's message and
 * leaves it after the reply's parts.
 */
public final class ReplyReader extends ReplyDecoder<ResponseOp, KeyValue> {

    private final LongSupplier leaderId;
    private ResponseHeader member;

    /** For replies from a member whose leader is not known. */
    public ReplyReader(long clusterId, long memberId) {
        this(clusterId, memberId, () -> 0);
    }

    ReplyReader(long clusterId, long memberId, LongSupplier leaderId) {
        this.leaderId = leaderId;
        member = ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .build();
    }

    /** The part of a header that no reply carries: the IDs of the cluster, the member and its current leader. */
    public ResponseHeader member() {
        long current = leaderId.getAsLong();
        if (member.getLeaderId() != current) {
            member = member.toBuilder().setLeaderId(current).build();
        }
        return member;
    }

    public ResponseHeader header(long revision, long raftTerm) {
        return member().toBuilder().setRevision(revision).setRaftTerm(raftTerm).build();
    }

    /** Inside a transaction, etcd's headers carry only the revision. */
    private ResponseHeader header(Head head) {
        return head.isNested()
                ? ResponseHeader.newBuilder().setRevision(head.revision()).build()
                : header(head.revision(), head.raftTerm());
    }

    /** Encoded directly, because this is the most frequent response. */
    public WireMessage put(MessageSequence reply) {
        expect(reply, PutReplyDecoder.TEMPLATE_ID);
        return PutWriter.write(member(), reply);
    }

    public DeleteRangeResponse deleteRange(MessageSequence reply) {
        return operation(reply, DeleteRangeReplyDecoder.TEMPLATE_ID).getResponseDeleteRange();
    }

    /** One frame of a range. */
    public RangeResponse range(MessageSequence reply) {
        return operation(reply, RangeReplyDecoder.TEMPLATE_ID).getResponseRange();
    }

    /** One frame of a range, encoded directly. */
    public WireMessage encodedRange(MessageSequence reply) {
        expect(reply, RangeReplyDecoder.TEMPLATE_ID);
        return RangeWriter.write(member(), reply);
    }

    /** Puts are encoded directly: a guarded update, which Kubernetes sends most, or a loader's batch. */
    public WireMessage encodedTxn(MessageSequence reply) {
        expect(reply, TxnReplyDecoder.TEMPLATE_ID);
        WireMessage update = PutWriter.writeTxn(member(), reply);
        return update == null ? WireMessage.of(txn(reply)) : update;
    }

    public TxnResponse txn(MessageSequence reply) {
        return operation(reply, TxnReplyDecoder.TEMPLATE_ID).getResponseTxn();
    }

    public CompactionResponse compact(MessageSequence reply) {
        expect(reply, CompactReplyDecoder.TEMPLATE_ID);
        CompactReplyDecoder decoder = new CompactReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        return CompactionResponse.newBuilder()
                .setHeader(header(decoder.revision(), decoder.raftTerm()))
                .build();
    }

    @Override
    protected KeyValue toPair(byte[] key, byte[] value, KeyValueDecoder numbers) {
        return KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .setValue(UnsafeByteOperations.unsafeWrap(value))
                .setCreateRevision(numbers.createRevision())
                .setModRevision(numbers.modRevision())
                .setVersion(numbers.version())
                .setLease(numbers.lease())
                .build();
    }

    @Override
    protected ResponseOp toPut(Head head, KeyValue previous) {
        var response = PutResponse.newBuilder().setHeader(header(head));
        return ResponseOp.newBuilder()
                .setResponsePut(previous == null ? response : response.setPrevKv(previous))
                .build();
    }

    @Override
    protected ResponseOp toRange(Head head, List<KeyValue> pairs, long count, boolean more) {
        var response = RangeResponse.newBuilder().setHeader(header(head));
        response.addAllKvs(pairs).setCount(count).setMore(more);
        return ResponseOp.newBuilder().setResponseRange(response).build();
    }

    @Override
    protected ResponseOp toDelete(Head head, long deleted, List<KeyValue> previous) {
        var response = DeleteRangeResponse.newBuilder().setHeader(header(head));
        response.setDeleted(deleted).addAllPrevKvs(previous);
        return ResponseOp.newBuilder().setResponseDeleteRange(response).build();
    }

    @Override
    protected ResponseOp toTxn(Head head, boolean succeeded, List<ResponseOp> parts) {
        var response = TxnResponse.newBuilder().setSucceeded(succeeded).addAllResponses(parts);
        response.setHeader(head.isNested() ? ResponseHeader.getDefaultInstance() : header(head));
        return ResponseOp.newBuilder().setResponseTxn(response).build();
    }
}
