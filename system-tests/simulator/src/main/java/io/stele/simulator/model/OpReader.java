package io.stele.simulator.model;

import static io.stele.simulator.message.Messages.bytes;
import static io.stele.simulator.message.Messages.decode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.CloseSessionRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.FeatureLevelRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.IndexDropRequestDecoder;
import io.stele.protocol.codec.LeaseCheckpointRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseLeasesRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectFlagsDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.SessionExpireRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads a request's messages into an {@link Op}. */
final class OpReader {
    private final MessageSequence m = new MessageSequence();

    Op read(byte[] request) {
        m.wrap(new UnsafeBuffer(request), 0, request.length);
        m.next();
        return operation();
    }

    private Op operation() {
        return switch (m.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID -> put();
            case RangeRequestDecoder.TEMPLATE_ID -> range();
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> delete();
            case TxnRequestDecoder.TEMPLATE_ID -> txn();
            case CompactRequestDecoder.TEMPLATE_ID ->
                new Op.Compact(decode(m, new CompactRequestDecoder()::wrap).revision());
            case LeaseGrantRequestDecoder.TEMPLATE_ID -> {
                var d = decode(m, new LeaseGrantRequestDecoder()::wrap);
                yield new Op.Grant(d.leaseId(), d.ttl());
            }
            case LeaseRevokeRequestDecoder.TEMPLATE_ID ->
                new Op.Revoke(decode(m, new LeaseRevokeRequestDecoder()::wrap).leaseId());
            case LeaseExpireRequestDecoder.TEMPLATE_ID -> {
                var d = decode(m, new LeaseExpireRequestDecoder()::wrap);
                yield new Op.Expire(d.term(), d.leaseId(), d.epoch());
            }
            case LeaseCheckpointRequestDecoder.TEMPLATE_ID -> checkpoint();
            case LeaseTimeToLiveRequestDecoder.TEMPLATE_ID -> {
                var d = decode(m, new LeaseTimeToLiveRequestDecoder()::wrap);
                yield new Op.TimeToLive(d.leaseId(), d.flags().keys());
            }
            case LeaseKeepAliveRequestDecoder.TEMPLATE_ID ->
                new Op.KeepAlive(
                        decode(m, new LeaseKeepAliveRequestDecoder()::wrap).leaseId());
            case LeaseLeasesRequestDecoder.TEMPLATE_ID -> new Op.Leases();
            case AlarmRequestDecoder.TEMPLATE_ID -> {
                var d = decode(m, new AlarmRequestDecoder()::wrap);
                yield new Op.Alarm(d.action(), d.alarm(), d.memberId());
            }
            case OpenSessionRequestDecoder.TEMPLATE_ID ->
                new Op.OpenSession(
                        decode(m, new OpenSessionRequestDecoder()::wrap).nonce());
            case SessionExpireRequestDecoder.TEMPLATE_ID -> {
                var d = decode(m, new SessionExpireRequestDecoder()::wrap);
                yield new Op.ExpireSessions(d.firstId(), d.lastId(), d.usedIndexMax());
            }
            case FeatureLevelRequestDecoder.TEMPLATE_ID ->
                new Op.RaiseLevel(
                        decode(m, new FeatureLevelRequestDecoder()::wrap).level());
            case CloseSessionRequestDecoder.TEMPLATE_ID ->
                new Op.CloseSession(
                        decode(m, new CloseSessionRequestDecoder()::wrap).closedSessionId());
            case SelectRequestDecoder.TEMPLATE_ID -> select();
            case IndexCreateRequestDecoder.TEMPLATE_ID -> indexCreate();
            case IndexDropRequestDecoder.TEMPLATE_ID ->
                new Op.IndexDrop(decode(m, new IndexDropRequestDecoder()::wrap).name());
            default -> new Op.Other();
        };
    }

    private Op select() {
        var d = decode(m, new SelectRequestDecoder()::wrap);
        SelectFlagsDecoder flags = d.flags();
        Op.Range keys = new Op.Range(
                bytes(d::wrapKey),
                bytes(d::wrapRangeEnd),
                d.revision(),
                d.pairLimit(),
                0,
                0,
                0,
                0,
                0,
                0,
                flags.keysOnly(),
                flags.countOnly(),
                flags.serializable());
        return new Op.Select(keys, d.selector(), flags.skipCount());
    }

    private Op indexCreate() {
        var d = decode(m, new IndexCreateRequestDecoder()::wrap);
        return new Op.IndexCreate(d.name(), new String(bytes(d::wrapPrefix), ISO_8859_1));
    }

    private Op checkpoint() {
        var d = decode(m, new LeaseCheckpointRequestDecoder()::wrap);
        List<Long> leaseIds = new ArrayList<>();
        List<Long> grantedIndices = new ArrayList<>();
        int from = d.limit() + LeaseCheckpointRequestDecoder.leasesHeaderLength();
        for (int at = from; at < from + d.leasesLength(); at += 3 * Long.BYTES) {
            leaseIds.add(m.buffer().getLong(at, LeaseCheckpointRequestDecoder.BYTE_ORDER));
            grantedIndices.add(m.buffer().getLong(at + Long.BYTES, LeaseCheckpointRequestDecoder.BYTE_ORDER));
        }
        return new Op.Checkpoint(d.term(), leaseIds, grantedIndices);
    }

    private Op put() {
        var put = decode(m, new PutRequestDecoder()::wrap);
        var flags = put.flags();
        byte[] key = bytes(put::wrapKey);
        byte[] value = bytes(put::wrapValue);
        return new Op.Put(key, value, put.lease(), flags.previous(), flags.ignoreValue(), flags.ignoreLease());
    }

    private Op range() {
        var range = decode(m, new RangeRequestDecoder()::wrap);
        return new Op.Range(
                bytes(range::wrapKey),
                bytes(range::wrapRangeEnd),
                range.revision(),
                range.pairLimit(),
                range.minModRevision(),
                range.maxModRevision(),
                range.minCreateRevision(),
                range.maxCreateRevision(),
                range.sortOrderRaw(),
                range.sortTargetRaw(),
                range.flags().keysOnly(),
                range.flags().countOnly(),
                range.flags().serializable());
    }

    private Op delete() {
        var delete = decode(m, new DeleteRangeRequestDecoder()::wrap);
        return new Op.Delete(
                bytes(delete::wrapKey),
                bytes(delete::wrapRangeEnd),
                delete.flags().previous());
    }

    private Op txn() {
        var txn = decode(m, new TxnRequestDecoder()::wrap);
        List<Op.Compare> compares = new ArrayList<>();
        for (long i = txn.compareCount(); i > 0; i--) {
            m.next();
            compares.add(compare());
        }
        return new Op.Txn(compares, operations(txn.successCount()), operations(txn.failureCount()));
    }

    private List<Op> operations(long count) {
        List<Op> operations = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            m.next();
            operations.add(operation());
        }
        return operations;
    }

    private Op.Compare compare() {
        var compare = decode(m, new CompareDecoder()::wrap);
        byte[] key = bytes(compare::wrapKey);
        byte[] end = bytes(compare::wrapRangeEnd);
        byte[] value = bytes(compare::wrapValue);
        return new Op.Compare(key, end, compare.targetRaw(), compare.resultRaw(), compare.number(), value);
    }
}
