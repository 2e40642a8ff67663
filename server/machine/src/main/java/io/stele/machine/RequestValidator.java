package io.stele.machine;

import io.stele.machine.auth.AuthCheck;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.follow.FollowRecords;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.legacy.DowngradeTarget;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.Validator;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.protocol.codec.DowngradeRequestDecoder;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.LabelFormat;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.PutFlagsDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.KeyRangeView;
import io.stele.protocol.view.PutView;
import org.agrona.DirectBuffer;

/**
 * Validates a request without reading data, in etcd's order: missing keys and conflicting options in operation order,
 * in both branches; then duplicate keys; then the total length.
 *
 * <p>Unlike etcd, keys have a length limit (see {@link KeyDescriptor#KEY_LENGTH_MAX}); a longer one makes the request
 * too large.
 */
final class RequestValidator {
    /** Bounds what an unauthenticated caller can make a member queue. */
    private static final int LOGIN_LENGTH_MAX = 4096;

    private final MachineLimits limits;
    private final int keyLengthMax;
    private final LeaseTable leases;
    private final MessageSequence sequence = new MessageSequence();
    private final PutView put = new PutView();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final KeyRangeView keys = new KeyRangeView();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final LeaseGrantRequestDecoder grant = new LeaseGrantRequestDecoder();
    private final IndexCreateRequestDecoder indexCreate = new IndexCreateRequestDecoder();
    private final AlarmRequestDecoder alarm = new AlarmRequestDecoder();
    private final DowngradeRequestDecoder downgrade = new DowngradeRequestDecoder();
    private final FollowRequestDecoder follow = new FollowRequestDecoder();
    private final AuthCheck authCheck;
    private final Level[] levels = new Level[MachineLimits.TXN_DEPTH_MAX + 1];
    private DirectBuffer buffer;
    private boolean keyTooLong;

    /** The changed keys of the two branches of a transaction, one set per depth. */
    private static final class Level {
        final ChangedKeys then;
        final ChangedKeys otherwise;

        Level(long seed) {
            then = new ChangedKeys(seed);
            otherwise = new ChangedKeys(seed);
        }
    }

    RequestValidator(MachineLimits limits, int keyLengthMax, LeaseTable leases) {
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
            case SELECT -> checkKeyRange();
            case DOWNGRADE -> checkDowngrade();
            case FOLLOW -> checkFollow();
        };
        if (error != null || validator == Validator.NONE || validator == Validator.FOLLOW) {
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
        sequence.decode(grant);
        return grant.ttl() > MachineLimits.LEASE_TTL_MAX ? ApiError.LEASE_TTL_TOO_LARGE : null;
    }

    private ApiError checkIndexFormat() {
        int format = sequence.decode(indexCreate).formatRaw();
        return format > LabelFormat.KUBERNETES.value() ? ApiError.INDEX_FORMAT_UNKNOWN : null;
    }

    private ApiError checkFollow() {
        if (sequence.decode(follow).actionRaw() > FollowAction.SERVE.value()) {
            return ApiError.UNIMPLEMENTED;
        }
        return follow.recordsLength() > FollowRecords.PART_LENGTH ? ApiError.REQUEST_TOO_LARGE : null;
    }

    private ApiError checkAlarm() {
        sequence.decode(alarm);
        return alarm.actionRaw() > AlarmAction.DISARM.value() || alarm.alarm() > AlarmTable.CORRUPT
                ? ApiError.UNIMPLEMENTED
                : null;
    }

    /** Only cancelling passes: it clears a target that the first release let an operator set. */
    private ApiError checkDowngrade() {
        sequence.decode(downgrade);
        DowngradeAction action = downgrade.action();
        if (action != DowngradeAction.VALIDATE && action != DowngradeAction.ENABLE) {
            return action == DowngradeAction.CANCEL ? null : ApiError.UNIMPLEMENTED;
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
        return collectBranches(0) ? null : ApiError.DUPLICATE_KEY;
    }

    /** On a TxnRequest; leaves the sequence after its last part. */
    private ApiError checkTxn(int operationsMax, int depth) {
        sequence.decode(txn);
        long compares = txn.compareCount();
        long successes = txn.successCount();
        long failures = txn.failureCount();
        long largest = Math.max(compares, Math.max(successes, failures));
        if (largest > operationsMax || depth > MachineLimits.TXN_DEPTH_MAX) {
            return ApiError.TOO_MANY_OPERATIONS;
        }
        for (long i = 0; i < compares; i++) {
            sequence.next(CompareDecoder.TEMPLATE_ID);
            ApiError error = checkKeyRange();
            if (error != null) {
                return error;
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
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> checkKeyRange();
            case TxnRequestDecoder.TEMPLATE_ID -> checkTxn(operationsMax, depth + 1);
            default -> ApiError.KEY_NOT_FOUND; // an empty operation gets etcd's error
        };
    }

    private ApiError checkPut() {
        PutFlagsDecoder flags = put.wrap(sequence).flags();
        noteLength(put.key());
        if (put.key().isEmpty()) {
            return ApiError.KEY_NOT_PROVIDED;
        }
        if (flags.ignoreValue() && !put.value().isEmpty()) {
            return ApiError.VALUE_PROVIDED;
        }
        return flags.ignoreLease() && put.lease() != 0 ? ApiError.LEASE_PROVIDED : null;
    }

    private ApiError checkRange() {
        ApiError error = checkKeyRange();
        sequence.decode(range);
        boolean isKnown =
                range.sortOrderRaw() <= SortOrder.DESCEND.value() && range.sortTargetRaw() <= SortTarget.VALUE.value();
        return error != null || isKnown ? error : ApiError.INVALID_SORT_OPTION;
    }

    private ApiError checkKeyRange() {
        keys.wrap(sequence);
        noteLength(keys.key());
        noteLength(keys.rangeEnd());
        return keys.key().isEmpty() ? ApiError.KEY_NOT_PROVIDED : null;
    }

    /** A key that is too long is reported last, after every error that etcd has. */
    private void noteLength(BytesView key) {
        keyTooLong |= key.length() > keyLengthMax;
    }

    /** On a TxnRequest: fills both of a level's sets; false when a key is changed twice. */
    private boolean collectBranches(int depth) {
        sequence.decode(txn);
        long compares = txn.compareCount();
        long successes = txn.successCount();
        long failures = txn.failureCount();
        for (long i = 0; i < compares; i++) {
            sequence.next();
        }
        return collect(levels[depth].then.clear(buffer), successes, depth)
                && collect(levels[depth].otherwise.clear(buffer), failures, depth);
    }

    /**
     * Collects the keys of one branch. Its own deletions come first; then its inner transactions one by one, each
     * seeing the deletions of those before it but not of those after it; its own puts last.
     */
    private boolean collect(ChangedKeys changed, long operations, int depth) {
        int start = sequence.position();
        for (long i = 0; i < operations; i++) {
            sequence.next();
            if (sequence.templateId() == DeleteRangeRequestDecoder.TEMPLATE_ID) {
                collectDeletion(changed);
            }
            sequence.skipParts();
        }
        sequence.position(start);
        for (long i = 0; i < operations; i++) {
            sequence.next();
            if (sequence.templateId() == TxnRequestDecoder.TEMPLATE_ID) {
                if (!collectInner(changed, depth + 1)) {
                    return false;
                }
            }
        }
        sequence.position(start);
        for (long i = 0; i < operations; i++) {
            sequence.next();
            if (sequence.templateId() == PutRequestDecoder.TEMPLATE_ID && !collectPut(changed)) {
                return false;
            }
            sequence.skipParts();
        }
        return true;
    }

    private void collectDeletion(ChangedKeys changed) {
        BytesView key = keys.wrap(sequence).key();
        changed.addDeletion(
                key.offset(),
                key.length(),
                keys.rangeEnd().offset(),
                keys.rangeEnd().length());
    }

    private boolean collectPut(ChangedKeys changed) {
        BytesView key = put.wrap(sequence).key();
        return !changed.isDeleted(key.offset(), key.length()) && changed.addPut(key.offset(), key.length());
    }

    private boolean collectInner(ChangedKeys changed, int depth) {
        if (!collectBranches(depth)) {
            return false;
        }
        ChangedKeys then = levels[depth].then;
        ChangedKeys otherwise = levels[depth].otherwise;
        ChangedKeys.KeySet puts = then.puts();
        for (int i = 0; i < puts.count(); i++) {
            if (changed.isDeleted(puts.offset(i), puts.length(i)) || !changed.addPut(puts.offset(i), puts.length(i))) {
                return false;
            }
        }
        puts = otherwise.puts();
        for (int i = 0; i < puts.count(); i++) {
            int offset = puts.offset(i);
            int length = puts.length(i);
            // Both branches may put one key: only one of them will be taken.
            boolean isPutTwice = changed.isPut(offset, length) && !then.isPut(offset, length);
            if (isPutTwice || changed.isDeleted(offset, length)) {
                return false;
            }
            changed.addPut(offset, length);
        }
        changed.addDeletions(then);
        changed.addDeletions(otherwise);
        return true;
    }
}
