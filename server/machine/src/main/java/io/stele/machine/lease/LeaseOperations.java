package io.stele.machine.lease;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.kv.Operations;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.legacy.LeaseIds;
import io.stele.machine.range.SortBudget;
import io.stele.machine.record.KeyBatch;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.LeaseCheckpointRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseLeasesRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.storage.page.PageStore;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Executes lease requests.
 *
 * <p>Only the leader proposes expiries and checkpoints. An expiry takes effect only in the term in which it was
 * proposed, and only if the lease has had no checkpoint since. A checkpoint records the remaining TTL; the full TTL
 * means that the lease was renewed.
 */
public final class LeaseOperations {
    /** Leases of one checkpoint entry, each of three numbers. */
    static final int CHECKPOINT_ITEM_LENGTH = 3 * Long.BYTES;

    private final LeaseTable leases;
    private final KeySpace space;
    private final Operations operations;
    private final LeaseGrantRequestDecoder grant = new LeaseGrantRequestDecoder();
    private final OperationCounts counts;
    private final LeaseRevokeRequestDecoder revoke = new LeaseRevokeRequestDecoder();
    private final LeaseExpireRequestDecoder expire = new LeaseExpireRequestDecoder();
    private final LeaseCheckpointRequestDecoder checkpoint = new LeaseCheckpointRequestDecoder();
    private final BytesView items = new BytesView();
    private final LeaseTimeToLiveRequestDecoder timeToLive = new LeaseTimeToLiveRequestDecoder();
    private final LeaseLeasesRequestDecoder list = new LeaseLeasesRequestDecoder();
    private final LeaseRecord record = new LeaseRecord();
    private final KeyBatch batch = new KeyBatch();
    private LeaseObserver observer = LeaseObserver.NONE;

    public LeaseOperations(LeaseTable leases, KeySpace space, Operations operations, OperationCounts counts) {
        this.counts = counts;
        this.leases = leases;
        this.space = space;
        this.operations = operations;
    }

    public void observer(LeaseObserver newObserver) {
        observer = newObserver;
    }

    public void grant(MessageSequence request, long logIndex, ReplyEncoder reply) {
        request.decode(grant);
        long leaseId = grant.leaseId() == 0 ? LeaseIds.free(logIndex, leases::exists) : grant.leaseId();
        if (grant.ttl() > MachineLimits.LEASE_TTL_MAX) {
            fail(ApiError.LEASE_TTL_TOO_LARGE, grant.correlationId(), reply);
        } else if (leases.exists(leaseId)) {
            fail(ApiError.LEASE_EXISTS, grant.correlationId(), reply);
        } else {
            record.leaseId = leaseId;
            record.ttl = Math.max(grant.ttl(), MachineLimits.LEASE_TTL_MIN);
            record.remaining = record.ttl;
            record.grantedIndex = logIndex;
            record.epoch = logIndex;
            leases.grant(record);
            counts.leasesGranted++;
            observer.onGranted(record);
            if (reply != null) {
                reply.leaseGrant(grant.correlationId(), space.revision(), leaseId, record.ttl);
            }
        }
    }

    /**
     * While following etcd: creates the lease of a key if it is missing. Until {@link #copy} gives it its TTL it has
     * the highest, because etcd never expires a key whose lease it has lost.
     */
    public void ensure(long leaseId, long logIndex) {
        if (leaseId != 0 && !leases.exists(leaseId)) {
            copy(leaseId, MachineLimits.LEASE_TTL_MAX, logIndex);
        }
    }

    /**
     * While following etcd: grants or renews a lease. The TTL 0 ends it instead, unless it has keys: only a revision of
     * etcd deletes those.
     */
    public void copy(long leaseId, long ttl, long logIndex) {
        if (leases.exists(leaseId) && (ttl > 0 || leases.keyCount(leaseId) == 0)) {
            leases.remove(leaseId);
        }
        if (ttl > 0) {
            record.leaseId = leaseId;
            record.ttl = Math.max(ttl, MachineLimits.LEASE_TTL_MIN);
            record.remaining = record.ttl;
            record.grantedIndex = logIndex;
            record.epoch = logIndex;
            leases.grant(record);
        }
    }

    public void revoke(MessageSequence request, ReplyEncoder reply) {
        request.decode(revoke);
        if (!leases.exists(revoke.leaseId())) {
            fail(ApiError.LEASE_NOT_FOUND, revoke.correlationId(), reply);
            return;
        }
        end(revoke.leaseId());
        counts.leasesRevoked++;
        if (reply != null) {
            reply.leaseRevoke(revoke.correlationId(), space.revision());
        }
    }

    public void expire(MessageSequence request, long term) {
        request.decode(expire);
        long leaseId = expire.leaseId();
        if (expire.term() == term && leases.find(leaseId, record) && record.epoch == expire.epoch()) {
            end(leaseId);
            counts.leasesRevoked++;
            counts.leasesExpired++;
        } else {
            observer.onExpiryRefused(leaseId);
        }
    }

    /** Rejects an expiry, which the leader has to propose again later. */
    public void refuseExpiry(MessageSequence request) {
        request.decode(expire);
        observer.onExpiryRefused(expire.leaseId());
    }

    /** Deletes the lease and all its keys in one revision. */
    private void end(long leaseId) {
        while (leases.collectKeys(leaseId, batch)) {
            leases.detach(leaseId, batch);
            operations.deleteDetached(batch);
        }
        leases.remove(leaseId);
        observer.onEnded(leaseId);
    }

    /** In a dry run: what a grant, a revocation or an expiry reads. Of a lease's keys it covers the first batch. */
    public void fetch(MessageSequence request, long logIndex) {
        if (request.templateId() == LeaseGrantRequestDecoder.TEMPLATE_ID) {
            request.decode(grant);
            leases.fetch(grant.leaseId() == 0 ? LeaseIds.free(logIndex, leases::exists) : grant.leaseId());
            return;
        }
        long leaseId = request.templateId() == LeaseRevokeRequestDecoder.TEMPLATE_ID
                ? request.decode(revoke).leaseId()
                : request.decode(expire).leaseId();
        Prefetcher prefetcher = space.prefetcher;
        prefetcher.dryRun.attempt(() -> leases.fetch(leaseId));
        leases.collectKeys(leaseId, batch);
        for (int i = 0; i < batch.count(); i++) {
            int offset = batch.offset(i);
            int length = batch.length(i);
            prefetcher.dryRun.attempt(() -> prefetcher.deletion(batch.buffer(), offset, length, false, 1));
        }
    }

    public void checkpoint(MessageSequence request, long logIndex, long term) {
        request.decode(checkpoint);
        if (checkpoint.term() != term) {
            return;
        }
        DirectBuffer buffer = request.buffer();
        items.wrapSkipped(buffer, checkpoint.skipLeases(), checkpoint.limit());
        int end = items.offset() + items.length();
        for (int at = items.offset(); at + CHECKPOINT_ITEM_LENGTH <= end; at += CHECKPOINT_ITEM_LENGTH) {
            long leaseId = buffer.getLong(at, LITTLE_ENDIAN);
            long grantedIndex = buffer.getLong(at + Long.BYTES, LITTLE_ENDIAN);
            long remaining = buffer.getLong(at + 2 * Long.BYTES, LITTLE_ENDIAN);
            if (leases.find(leaseId, record) && record.grantedIndex == grantedIndex) {
                record.remaining = remaining <= 0 ? record.ttl : Math.min(remaining, record.ttl);
                record.epoch = logIndex;
                leases.update(record);
                observer.onCheckpointed(record);
            }
        }
    }

    /**
     * Answers with {@code secondsLeft}, or the granted TTL if that is negative, if the lease exists. Returns how many
     * keys it read.
     */
    public int readTimeToLive(MessageSequence request, long secondsLeft, ReplyEncoder reply) {
        request.decode(timeToLive);
        long leaseId = timeToLive.leaseId();
        long granted = leases.ttl(leaseId);
        long left = granted < 0 || secondsLeft < 0 ? granted : secondsLeft;
        int at = reply.beginTimeToLive(
                timeToLive.correlationId(), space.revision(), leaseId, left, Math.max(granted, 0));
        int keyCount = 0;
        if (granted >= 0 && timeToLive.flags().keys()) {
            keyCount = leases.encodeKeys(leaseId, reply);
            reply.endTimeToLive(at, keyCount);
        }
        return keyCount;
    }

    /**
     * Opens a long time-to-live reply, given its head. The history does not record which keys a lease had, so the reply
     * shows this member's state of now, which on a follower may be later than the head's.
     */
    public SlicedRead readKeys(DirectBuffer head, PageStore store, int keysPerSlice) {
        var asked = new LeaseTimeToLiveReplyDecoder().wrapAndApplyHeader(head, 0, new MessageHeaderDecoder());
        long granted = leases.ttl(asked.leaseId());
        UnsafeBuffer current = new UnsafeBuffer(head);
        new LeaseTimeToLiveReplyEncoder()
                .wrap(current, MessageHeaderDecoder.ENCODED_LENGTH)
                .revision(space.revision())
                .kvCount(leases.keyCount(asked.leaseId()))
                .ttl(Math.min(granted, asked.ttl()))
                .grantedTtl(Math.max(granted, 0));
        return new LeaseKeys(current, store.pin(), keysPerSlice);
    }

    /** Opens a scan of all leases, without reading any yet. */
    public SlicedRead readAll(
            MessageSequence request, LongPredicate isPermitted, SortBudget sortBudget, int stepsPerSlice) {
        request.decode(list);
        // The observer may change during the scan, when leadership changes.
        return new LeaseScan(
                leases,
                lease -> observer.msLeft(lease),
                isPermitted,
                space,
                sortBudget,
                list.correlationId(),
                stepsPerSlice);
    }

    private void fail(ApiError error, long correlationId, ReplyEncoder reply) {
        if (reply != null) {
            reply.error(error, correlationId, space.revision());
        }
    }
}
