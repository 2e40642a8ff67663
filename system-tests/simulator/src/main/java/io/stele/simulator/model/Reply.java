package io.stele.simulator.model;

import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthReplyEncoder;
import io.stele.protocol.codec.CloseSessionReplyEncoder;
import io.stele.protocol.codec.CompactReplyEncoder;
import io.stele.protocol.codec.DeleteRangeReplyEncoder;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.IndexReplyEncoder;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.LeaseGrantReplyEncoder;
import io.stele.protocol.codec.LeaseItemEncoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyEncoder;
import io.stele.protocol.codec.LeaseLeasesReplyEncoder;
import io.stele.protocol.codec.LeaseRevokeReplyEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.OpenSessionReplyEncoder;
import io.stele.protocol.codec.PutReplyEncoder;
import io.stele.protocol.codec.RangeReplyEncoder;
import io.stele.protocol.codec.TxnReplyEncoder;
import java.util.Collection;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/** Encodes the model's replies. */
final class Reply {
    private static final int BLOCK_LENGTH_MAX = 128;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KeyValueEncoder keyValue = new KeyValueEncoder();
    private int length;

    /** Writes the fields that all replies begin with, clears the others, and returns the reply's position. */
    private int begin(long correlationId, long revision) {
        int body = length + MessageHeaderEncoder.ENCODED_LENGTH;
        buffer.setMemory(body, BLOCK_LENGTH_MAX, (byte) 0);
        new PutReplyEncoder().wrap(buffer, body).correlationId(correlationId).revision(revision);
        return length;
    }

    byte[] take() {
        byte[] bytes = new byte[length];
        buffer.getBytes(0, bytes);
        length = 0;
        return bytes;
    }

    void error(long correlationId, ApiError error) {
        error(correlationId, error, false);
    }

    private void error(long correlationId, ApiError error, boolean isApplied) {
        length = 0;
        var e = new ErrorReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, 0), header);
        e.code(error.code()).flags().notApplied(!isApplied).applied(isApplied);
        e.text(error.text());
        length = e.limit();
    }

    /** The write was applied earlier, and its reply is no longer stored. */
    void replyLost(long correlationId) {
        error(correlationId, ApiError.REPLY_LOST, true);
    }

    /** The write has run earlier, and the pairs of its reply have been compacted. */
    void resultCompacted(long correlationId, boolean hasChangedKeys, boolean succeeded) {
        error(correlationId, ApiError.COMPACTED, hasChangedKeys);
        new ErrorReplyEncoder()
                .wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH)
                .flags()
                .previous(true)
                .succeeded(succeeded);
    }

    void auth(long correlationId, long revision, long authRevision, boolean isEnabled) {
        var e = new AuthReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.authRevision(authRevision).enabled((short) (isEnabled ? 1 : 0)).itemCount(0);
        length = e.limit();
    }

    void openSession(long correlationId, long revision) {
        var e = new OpenSessionReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.sessionId(0).slotCount(SessionModel.SLOTS);
        length = e.limit();
    }

    void closeSession(long correlationId, long revision) {
        var e = new CloseSessionReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        length = e.limit();
    }

    void put(long correlationId, long revision, Version previous, byte[] key) {
        var e = new PutReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.flags().previous(previous != null);
        length = e.limit();
        if (previous != null) {
            pair(key, previous);
        }
    }

    void range(long correlationId, long revision, boolean more, long pairCount, long count) {
        var e = new RangeReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.kvCount(pairCount).count(count).flags().more(more);
        length = e.limit();
    }

    void delete(long correlationId, long revision, long pairCount, long deleted) {
        var e = new DeleteRangeReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.kvCount(pairCount).deleted(deleted);
        length = e.limit();
    }

    /** Returns the reply's position, for {@link #txnRevision}. */
    int txn(long correlationId, boolean succeeded, long replyCount) {
        int at = length;
        var e = new TxnReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, 0), header);
        e.replyCount(replyCount).flags().succeeded(succeeded);
        length = e.limit();
        return at;
    }

    void txnRevision(int at, long revision) {
        new TxnReplyEncoder()
                .wrap(buffer, at + MessageHeaderEncoder.ENCODED_LENGTH)
                .revision(revision);
    }

    /** Without its item, as in the canonical form. */
    void index(long correlationId, long revision) {
        var e = new IndexReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.indexCount(1);
        length = e.limit();
    }

    void compact(long correlationId, long revision) {
        var e = new CompactReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        length = e.limit();
    }

    void grant(long correlationId, long revision, long leaseId, long ttl) {
        var e = new LeaseGrantReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.leaseId(leaseId).ttl(ttl);
        length = e.limit();
    }

    void revoke(long correlationId, long revision) {
        var e = new LeaseRevokeReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        length = e.limit();
    }

    void timeToLive(long correlationId, long revision, long leaseId, Long ttl, List<byte[]> keys) {
        var e = new LeaseTimeToLiveReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.kvCount(keys.size()).leaseId(leaseId).ttl(ttl == null ? -1 : 1).grantedTtl(ttl == null ? 0 : ttl);
        length = e.limit();
        keys.forEach(key -> pair(key, Version.NOTHING));
    }

    void keepAlive(long correlationId, long revision, long leaseId, Long ttl) {
        var e = new LeaseKeepAliveReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.leaseId(leaseId).ttl(ttl == null ? 0 : ttl);
        length = e.limit();
    }

    void leases(long correlationId, long revision, Collection<Long> leases) {
        var e = new LeaseLeasesReplyEncoder().wrapAndApplyHeader(buffer, begin(correlationId, revision), header);
        e.leaseCount(leases.size());
        length = e.limit();
        for (long lease : leases) {
            LeaseItemEncoder item = new LeaseItemEncoder();
            item.wrapAndApplyHeader(buffer, length, header).leaseId(lease);
            length = item.limit();
        }
    }

    void pair(byte[] key, Version version) {
        keyValue.wrapAndApplyHeader(buffer, length, header)
                .createRevision(version.create())
                .modRevision(version.main())
                .version(version.number())
                .lease(version.lease());
        keyValue.putKey(key, 0, key.length).putValue(version.value(), 0, version.value().length);
        length = keyValue.limit();
    }
}
