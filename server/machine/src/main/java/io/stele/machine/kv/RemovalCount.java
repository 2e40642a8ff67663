package io.stele.machine.kv;

import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.IndexPurgeRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.view.DeleteRangeView;
import org.agrona.DirectBuffer;

/** Determines, before a request is proposed, whether it adds data or how many keys it removes. */
public final class RemovalCount {
    private final KeySpace space;
    private final LeaseTable leases;
    private final MessageSequence parts = new MessageSequence();
    private final DeleteRangeView delete = new DeleteRangeView();
    private final IndexPurgeRequestDecoder purge = new IndexPurgeRequestDecoder();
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
            long removed = type == null ? 0 : removedBy(type.effect());
            if (removed < 0) {
                return -1;
            }
            count += removed;
        }
        return count;
    }

    private long removedBy(Effect effect) {
        return switch (effect) {
            case ADDS -> -1;
            case CHANGES_AUTH -> writesUsers() ? -1 : 0;
            case DELETES_RANGE -> deleted();
            case REVOKES_LEASE -> leases.keyCount(parts.decode(revoke).leaseId());
            case EXPIRES_LEASE -> leases.keyCount(parts.decode(expire).leaseId());
            case PURGES_INDEX -> parts.decode(purge).entryLimit();
            case SMALL_RECORD, DROPS_INDEX -> 1;
            case NONE, BY_OPERATIONS, COMPACTS, BOOKKEEPING -> 0;
        };
    }

    /** Even a revocation rewrites records of up to a megabyte, and deleting a role may rewrite every user. */
    private boolean writesUsers() {
        return switch (parts.decode(auth).change()) {
            case ENABLE, DISABLE, USER_DELETE -> false;
            default -> true;
        };
    }

    private long deleted() {
        delete.wrap(parts);
        return space.count(range.wrap(delete.key(), delete.rangeEnd()));
    }
}
