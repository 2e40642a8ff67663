package io.stele.machine;

import io.stele.machine.auth.AuthCheck;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.DowngradeTarget;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.Validator;
import io.stele.transport.ApiError;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.AlarmRequestDecoder;
import io.stele.transport.codec.CompareDecoder;
import io.stele.transport.codec.DeleteRangeRequestDecoder;
import io.stele.transport.codec.DowngradeRequestDecoder;
import io.stele.transport.codec.IndexCreateRequestDecoder;
import io.stele.transport.codec.LabelFormat;
import io.stele.transport.codec.LeaseGrantRequestDecoder;
import io.stele.transport.codec.PutFlagsDecoder;
import io.stele.transport.codec.PutRequestDecoder;
import io.stele.transport.codec.RangeRequestDecoder;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import io.stele.transport.codec.TxnRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * Validates a request without reading data, in etcd's order: missing keys and conflicting options in operation order,
 * in both branches; then duplicate keys; then the total length.
 *
 * <p>Unlike etcd, keys have a length limit (see {@link KeyDescriptor#KEY_LENGTH_MAX}); a longer one makes the request
 * too large.
 */
final class RequestCheck {
    /** Alarm and downgrade actions: 0 gets or validates, 1 activates, 2 cancels. */
    static final int ACTION_MAX = 2;

    /** Bounds what an unauthenticated caller can make a member queue. */
    private static final int LOGIN_LENGTH_MAX = 4096;

    private final MachineLimits limits;
    private final int keyLengthMax;
    private final LeaseTable leases;
    private final MessageSequence sequence = new MessageSequence();
    private final PutRequestDecoder put = new PutRequestDecoder();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final DeleteRangeRequestDecoder delete = new DeleteRangeRequestDecoder();
    private final CompareDecoder compare = new CompareDecoder();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final LeaseGrantRequestDecoder grant = new LeaseGrantRequestDecoder();
    private final AuthCheck authCheck;
    private final Level[] levels = new Level[MachineLimits.TXN_DEPTH_MAX + 1];
    private DirectBuffer buffer;
    private boolean keyTooLong;

    /** The claims of the two branches of a transaction, one set per depth. */
    private static final class Level {
        final KeyClaims then;
        final KeyClaims otherwise;

        Level(long seed) {
            then = new KeyClaims(seed);
            otherwise = new KeyClaims(seed);
        }
    }

    RequestCheck(MachineLimits limits, int keyLengthMax, LeaseTable leases) {
        this.leases = leases;
        this.limits = limits;
        this.keyLengthMax = keyLengthMax;
        authCheck = new AuthCheck(keyLengthMax);
        for (int i = 0; i < levels.length; i++) {
            levels[i] = new Level(limits.keySeed());
        }
    }

    /** Returns the error, or null. The request's framing has already been checked. */
    ApiError check(Validator validator, DirectBuffer request, int offset, int length) {
        buffer = request;
        keyTooLong = false;
        sequence.wrap(request, offset, length);
        sequence.next();
        ApiError error = switch (validator) {
            case NONE, LENGTH_ONLY -> null;
            case OPERATION -> checkOperation(0, 0);
            case TXN -> checkWholeTxn();
            case LEASE_GRANT -> checkGrant();
            case AUTH_CHANGE -> authCheck.check(sequence);
            case LOGIN -> length > LOGIN_LENGTH_MAX ? ApiError.AUTH_FAILED : null;
            case ALARM -> checkAlarm();
            case INDEX_CREATE -> checkIndexFormat();
            case SELECT -> checkSelect();
            case DOWNGRADE -> checkDowngrade();
        };
        if (error != null || validator == Validator.NONE) {
            return error;
        }
        return keyTooLong || RequestSize.exceeds(limits.requestLengthMax(), request, offset, length)
                ? ApiError.REQUEST_TOO_LARGE
                : null;
    }

    private ApiError checkGrant() {
        if (leases.count() >= limits.leasesMax()) {
            return ApiError.TOO_MANY_REQUESTS;
        }
        grant.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        return grant.ttl() > MachineLimits.LEASE_TTL_MAX ? ApiError.LEASE_TTL_TOO_LARGE : null;
    }

    private ApiError checkIndexFormat() {
        int format = buffer.getByte(sequence.bodyOffset() + IndexCreateRequestDecoder.formatEncodingOffset()) & 0xFF;
        return format > LabelFormat.KUBERNETES.value() ? ApiError.INDEX_FORMAT_UNKNOWN : null;
    }

    private ApiError checkSelect() {
        int keyAt = sequence.bodyOffset() + sequence.blockLength();
        int keyLength = noteKey(keyAt);
        noteKey(keyAt + Integer.BYTES + keyLength);
        return keyLength == 0 ? ApiError.KEY_NOT_PROVIDED : null;
    }

    private ApiError checkAlarm() {
        AlarmRequestDecoder alarm = new AlarmRequestDecoder()
                .wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        return alarm.action() > ACTION_MAX || alarm.alarm() > AlarmTable.CORRUPT ? ApiError.UNIMPLEMENTED : null;
    }

    /** Only cancelling passes: it clears a target that the first release let an operator set. */
    private ApiError checkDowngrade() {
        DowngradeRequestDecoder downgrade = new DowngradeRequestDecoder()
                .wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (downgrade.action() >= ACTION_MAX) {
            return downgrade.action() == ACTION_MAX ? null : ApiError.UNIMPLEMENTED;
        }
        int target = DowngradeTarget.parse(downgrade.targetVersion());
        if (target < 0) {
            return ApiError.DOWNGRADE_VERSION_FORMAT;
        }
        return target == DowngradeTarget.parse(limits.clusterVersion()) - 1
                ? ApiError.DOWNGRADE_UNSUPPORTED
                : ApiError.DOWNGRADE_VERSION_INVALID;
    }

    private ApiError checkWholeTxn() {
        int start = sequence.messageOffset();
        ApiError error = checkTxn(limits.txnOperationsMax(), 1);
        if (error != null) {
            return error;
        }
        sequence.position(start);
        sequence.next();
        return claimBranches(0) ? null : ApiError.DUPLICATE_KEY;
    }

    /** On a TxnRequest; leaves the sequence after its last part. */
    private ApiError checkTxn(int operationsMax, int depth) {
        txn.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        long compares = txn.compareCount();
        long successes = txn.successCount();
        long failures = txn.failureCount();
        long largest = Math.max(compares, Math.max(successes, failures));
        if (largest > operationsMax || depth > MachineLimits.TXN_DEPTH_MAX) {
            return ApiError.TOO_MANY_OPERATIONS;
        }
        for (long i = 0; i < compares; i++) {
            sequence.next(CompareDecoder.TEMPLATE_ID);
            compare.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
            int keyLength = noteKey(compare.limit());
            compare.skipKey();
            noteKey(compare.limit());
            if (keyLength == 0) {
                return ApiError.KEY_NOT_PROVIDED;
            }
        }
        for (long i = 0; i < successes + failures; i++) {
            sequence.next();
            ApiError error = checkOperation(operationsMax - (int) largest, depth);
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private ApiError checkOperation(int operationsMax, int depth) {
        return switch (sequence.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID -> checkPut();
            case RangeRequestDecoder.TEMPLATE_ID -> checkRange();
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> checkDelete();
            case TxnRequestDecoder.TEMPLATE_ID -> checkTxn(operationsMax, depth + 1);
            default -> ApiError.KEY_NOT_FOUND; // an empty operation gets etcd's error
        };
    }

    private ApiError checkPut() {
        put.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        PutFlagsDecoder flags = put.flags();
        if (noteKey(put.limit()) == 0) {
            return ApiError.KEY_NOT_PROVIDED;
        }
        put.skipKey();
        if (flags.ignoreValue() && put.valueLength() != 0) {
            return ApiError.VALUE_PROVIDED;
        }
        return flags.ignoreLease() && put.lease() != 0 ? ApiError.LEASE_PROVIDED : null;
    }

    private ApiError checkRange() {
        range.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (noteKey(range.limit()) == 0) {
            return ApiError.KEY_NOT_PROVIDED;
        }
        boolean known =
                range.sortOrderRaw() <= SortOrder.DESCEND.value() && range.sortTargetRaw() <= SortTarget.VALUE.value();
        range.skipKey();
        noteKey(range.limit());
        return known ? null : ApiError.INVALID_SORT_OPTION;
    }

    private ApiError checkDelete() {
        delete.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (noteKey(delete.limit()) == 0) {
            return ApiError.KEY_NOT_PROVIDED;
        }
        delete.skipKey();
        noteKey(delete.limit());
        return null;
    }

    /** Length of the key (or range end) whose length field is at {@code limit}. */
    private int noteKey(int limit) {
        int length = buffer.getInt(limit, PutRequestDecoder.BYTE_ORDER);
        keyTooLong |= length > keyLengthMax;
        return length;
    }

    /** On a TxnRequest: fills both of a level's claims; false when a key is changed twice. */
    private boolean claimBranches(int depth) {
        txn.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        long compares = txn.compareCount();
        long successes = txn.successCount();
        long failures = txn.failureCount();
        for (long i = 0; i < compares; i++) {
            sequence.next();
        }
        return claim(levels[depth].then.clear(buffer), successes, depth)
                && claim(levels[depth].otherwise.clear(buffer), failures, depth);
    }

    /**
     * Claims the keys of one branch. Its own deletions come first; then its inner transactions one by one, each seeing
     * the deletions of those before it but not of those after it; its own puts last.
     */
    private boolean claim(KeyClaims claims, long operations, int depth) {
        int start = sequence.position();
        for (long i = 0; i < operations; i++) {
            sequence.next();
            if (sequence.templateId() == DeleteRangeRequestDecoder.TEMPLATE_ID) {
                claimDeletion(claims);
            }
            sequence.skipParts();
        }
        sequence.position(start);
        for (long i = 0; i < operations; i++) {
            sequence.next();
            if (sequence.templateId() == TxnRequestDecoder.TEMPLATE_ID) {
                if (!claimInner(claims, depth + 1)) {
                    return false;
                }
            }
        }
        sequence.position(start);
        for (long i = 0; i < operations; i++) {
            sequence.next();
            if (sequence.templateId() == PutRequestDecoder.TEMPLATE_ID && !claimPut(claims)) {
                return false;
            }
            sequence.skipParts();
        }
        return true;
    }

    private void claimDeletion(KeyClaims claims) {
        delete.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        int keyLength = delete.keyLength();
        int keyOffset = delete.limit() + DeleteRangeRequestDecoder.keyHeaderLength();
        delete.skipKey();
        int endOffset = delete.limit() + DeleteRangeRequestDecoder.rangeEndHeaderLength();
        claims.addDeletion(keyOffset, keyLength, endOffset, delete.rangeEndLength());
    }

    private boolean claimPut(KeyClaims claims) {
        put.wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        int keyOffset = put.limit() + PutRequestDecoder.keyHeaderLength();
        int keyLength = put.keyLength();
        return !claims.isDeleted(keyOffset, keyLength) && claims.addPut(keyOffset, keyLength);
    }

    private boolean claimInner(KeyClaims claims, int depth) {
        if (!claimBranches(depth)) {
            return false;
        }
        KeyClaims then = levels[depth].then;
        KeyClaims otherwise = levels[depth].otherwise;
        KeyClaims.KeySet puts = then.puts();
        for (int i = 0; i < puts.count(); i++) {
            if (claims.isDeleted(puts.offset(i), puts.length(i)) || !claims.addPut(puts.offset(i), puts.length(i))) {
                return false;
            }
        }
        puts = otherwise.puts();
        for (int i = 0; i < puts.count(); i++) {
            int offset = puts.offset(i);
            int length = puts.length(i);
            // Both branches may put one key: only one of them will be taken.
            boolean claimed = claims.isPut(offset, length) && !then.isPut(offset, length);
            if (claimed || claims.isDeleted(offset, length)) {
                return false;
            }
            claims.addPut(offset, length);
        }
        claims.addDeletions(then);
        claims.addDeletions(otherwise);
        return true;
    }
}
