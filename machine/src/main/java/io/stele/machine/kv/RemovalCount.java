package io.stele.machine.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.AuthChangeRequestDecoder;
import io.stele.transport.codec.DeleteRangeRequestDecoder;
import io.stele.transport.codec.IndexPurgeRequestDecoder;
import io.stele.transport.codec.LeaseExpireRequestDecoder;
import io.stele.transport.codec.LeaseRevokeRequestDecoder;
import org.agrona.DirectBuffer;

/** Determines, before a request is proposed, whether it adds data or how many keys it removes. */
public final class RemovalCount {
    private final KeySpace space;
    private final LeaseTable leases;
    private final MessageSequence parts = new MessageSequence();
    private final DeleteRangeRequestDecoder delete = new DeleteRangeRequestDecoder();
    private final LeaseRevokeRequestDecoder revoke = new LeaseRevokeRequestDecoder();
    private final LeaseExpireRequestDecoder expire = new LeaseExpireRequestDecoder();
    private final AuthChangeRequestDecoder auth = new AuthChangeRequestDecoder();
    private final KeyRange range = new KeyRange();

    public RemovalCount(KeySpace space, LeaseTable leases) {
        this.space = space;
        this.leases = leases;
    }

    /** Keys that the request removes at most, in the current state; -1 for one that may add data. */
    public long of(DirectBuffer request, int offset, int length) {
        parts.wrap(request, offset, length);
        long count = 0;
        while (parts.next()) {
            RequestType type = RequestType.of(parts.templateId()); // null for a comparison
            long removed = type == null ? 0 : removedBy(type.effect(), request);
            if (removed < 0) {
                return -1;
            }
            count += removed;
        }
        return count;
    }

    private long removedBy(Effect effect, DirectBuffer request) {
        return switch (effect) {
            case ADDS -> -1;
            case CHANGES_AUTH -> writesUsers(request) ? -1 : 0;
            case DELETES_RANGE -> deleted(request);
            case REVOKES_LEASE -> {
                revoke.wrap(request, parts.bodyOffset(), parts.blockLength(), parts.version());
                yield leases.keyCount(revoke.leaseId());
            }
            case EXPIRES_LEASE -> {
                expire.wrap(request, parts.bodyOffset(), parts.blockLength(), parts.version());
                yield leases.keyCount(expire.leaseId());
            }
            case PURGES_INDEX ->
                request.getInt(parts.bodyOffset() + IndexPurgeRequestDecoder.entryLimitEncodingOffset(), LITTLE_ENDIAN);
            case SMALL_RECORD, DROPS_INDEX -> 1;
            case NONE, BY_OPERATIONS, COMPACTS, BOOKKEEPING -> 0;
        };
    }

    /** Even a revocation rewrites records of up to a megabyte, and deleting a role may rewrite every user. */
    private boolean writesUsers(DirectBuffer request) {
        auth.wrap(request, parts.bodyOffset(), parts.blockLength(), parts.version());
        return switch (auth.change()) {
            case ENABLE, DISABLE, USER_DELETE -> false;
            default -> true;
        };
    }

    private long deleted(DirectBuffer request) {
        delete.wrap(request, parts.bodyOffset(), parts.blockLength(), parts.version());
        int keyLength = delete.keyLength();
        int keyOffset = delete.limit() + DeleteRangeRequestDecoder.keyHeaderLength();
        delete.skipKey();
        int endOffset = delete.limit() + DeleteRangeRequestDecoder.rangeEndHeaderLength();
        range.wrap(request, keyOffset, keyLength, endOffset, delete.rangeEndLength());
        return space.count(range);
    }
}
