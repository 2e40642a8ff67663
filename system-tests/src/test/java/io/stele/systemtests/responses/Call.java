package io.stele.systemtests.responses;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.node.IndexMessages;
import io.stele.gateway.node.LeaseReader;
import io.stele.gateway.node.ReplyReader;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.stelepb.IndexCreateRequest;
import io.stele.gateway.stelepb.LabelIndexGrpc;
import io.stele.gateway.stelepb.SelectRequest;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One request in the forms that the protocols and the reference model take.
 *
 * @param frame the request in the native protocol
 * @param decode translates a whole native reply, by another way than the one that streams a long response
 */
@SuppressWarnings("ArrayRecordComponent") // calls are not compared
record Call(
        String path,
        MethodDescriptor<?, ?> method,
        Message request,
        byte[] frame,
        Function<MessageSequence, Message> decode) {

    private static final ReplyReader READER = new ReplyReader(0, 0);

    static Call of(RangeRequest range) {
        return new Call(
                "kv/range", KVGrpc.getRangeMethod(), range, frame(new RequestWriter().range(range)), READER::range);
    }

    static Call of(SelectRequest select) {
        byte[] frame = frame(IndexMessages.select(new RequestWriter(), select));
        return new Call("stele/select", LabelIndexGrpc.getSelectMethod(), select, frame, READER::range);
    }

    static Call of(IndexCreateRequest index) {
        byte[] frame = frame(IndexMessages.create(new RequestWriter(), index));
        return new Call("stele/index/create", LabelIndexGrpc.getIndexCreateMethod(), index, frame, null);
    }

    static Call of(DeleteRangeRequest delete) {
        byte[] frame = frame(new RequestWriter().deleteRange(delete));
        return new Call("kv/deleterange", KVGrpc.getDeleteRangeMethod(), delete, frame, READER::deleteRange);
    }

    static Call of(TxnRequest txn) {
        return new Call("kv/txn", KVGrpc.getTxnMethod(), txn, frame(new RequestWriter().txn(txn)), READER::txn);
    }

    static Call of(CompactionRequest compaction) {
        byte[] frame = frame(new RequestWriter().compact(compaction));
        return new Call("kv/compaction", KVGrpc.getCompactMethod(), compaction, frame, READER::compact);
    }

    static Call of(LeaseGrantRequest grant) {
        byte[] frame = frame(new RequestWriter().leaseGrant(grant.getID(), grant.getTTL()));
        return new Call(
                "lease/grant",
                LeaseGrpc.getLeaseGrantMethod(),
                grant,
                frame,
                reply -> LeaseReader.grant(READER, reply));
    }

    static Call of(LeaseTimeToLiveRequest ttl) {
        byte[] frame = frame(new RequestWriter().leaseTimeToLive(ttl.getID(), ttl.getKeys()));
        return new Call(
                "lease/timetolive",
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                ttl,
                frame,
                reply -> LeaseReader.timeToLive(READER, reply));
    }

    static Call of(LeaseLeasesRequest leases) {
        byte[] frame = frame(new RequestWriter().leases());
        return new Call(
                "lease/leases",
                LeaseGrpc.getLeaseLeasesMethod(),
                leases,
                frame,
                reply -> LeaseReader.leases(READER, reply));
    }

    /** Translates the messages of a whole native reply. */
    Message decode(byte[] reply, int length) {
        MessageSequence messages = new MessageSequence().wrap(new UnsafeBuffer(reply), 0, length);
        messages.next();
        Message response = decode.apply(messages);
        assertFalse(messages.next(), "the reply has more parts than its heads say");
        return response;
    }

    Message.Builder newResponse() {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) method.getResponseMarshaller();
        return ((Message) marshaller.getMessagePrototype()).newBuilderForType();
    }

    private static byte[] frame(RequestWriter writer) {
        byte[] frame = new byte[writer.length()];
        writer.buffer().getBytes(0, frame);
        frame[MessageHeaderEncoder.ENCODED_LENGTH] = 1; // the correlation ID
        return frame;
    }
}
