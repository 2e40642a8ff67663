package io.stele.simulator.model;

import io.stele.machine.RequestSize;
import io.stele.protocol.ApiError;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The expected reply to every request, by etcd's rules. It favours clarity over speed, and shares only the message
 * codecs with the server's state machine.
 */
public final class ReferenceModel {
    /** Identifies the state between two commands, for reading it later. */
    public record Moment(long revision, long compactRevision, long commandCount) {}

    private static final int TXN_OPERATIONS_MAX = 128;
    private static final long LEASE_TTL_MIN = 2;
    private static final int ORDER_NONE = 0;
    private static final int ORDER_DESCEND = 2;
    private static final int TARGET_KEY = 0;
    private static final int TARGET_VALUE = 4;
    private static final int COMPARE_VALUE = 3;

    private final KeyModel keys = new KeyModel();
    private final IndexModel indexes = new IndexModel(keys);
    private final OpReader reader = new OpReader();
    private final Reply reply = new Reply();
    private final Alarms alarms = new Alarms();
    private final SessionModel sessions;

    private final List<Change> changes = new ArrayList<>();

    /** The revision of the current request's changes. */
    private long next;

    private boolean changed;

    /** The log indexes of a lease's grant and of its last checkpoint. */
    private record Age(long grantedIndex, long epoch) {}

    private final Map<Long, Age> ages = new TreeMap<>();
    private long entryIndex;
    private long entryTerm;

    /** The oldest revision from which the current write's reply has read. */
    private long oldestRead;

    public ReferenceModel() {
        this(SessionModel.SESSIONS_MAX_DEFAULT, Integer.MAX_VALUE);
    }

    /** The places for sessions: below feature level 6, and from it on. */
    public ReferenceModel(int sessionsMax, int sessionCapacity) {
        sessions = new SessionModel(sessionsMax, sessionCapacity);
    }

    /** Records the ID of the session that an entry opened. False if that conflicts with an earlier record. */
    public boolean nameSession(long logIndex, long sessionId) {
        return sessions.name(logIndex, sessionId);
    }

    /** Authentication was enabled: the sessions opened so far belong to no user and cannot be used any more. */
    public void disownSessions() {
        sessions.disownUpTo(entryIndex);
    }

    public long revision() {
        return keys.revision;
    }

    public long compactRevision() {
        return keys.compactRevision;
    }

    /** Sets the log index and term of the next request to apply. */
    public void beginEntry(long logIndex, long term) {
        entryIndex = logIndex;
        entryTerm = term;
    }

    /** Applies a committed request, and returns its reply in {@link CanonicalReply}'s canonical form. */
    public byte[] apply(byte[] request) {
        keys.commandCount++;
        SessionSequence numbers = SessionSequence.of(request);
        if (numbers == null) {
            return executeRequest(request);
        }
        return switch (sessions.lookUp(numbers)) {
            case NEW -> {
                oldestRead = Long.MAX_VALUE;
                boolean succeeds = !(reader.read(request) instanceof Op.Txn txn) || holdsAll(txn);
                long before = keys.revision;
                byte[] answer = executeRequest(request);
                var result = new SessionModel.Result(answer, oldestRead, keys.revision > before, succeeds);
                sessions.remember(numbers, result, entryIndex);
                yield answer;
            }
            case REPEATED -> repeat(numbers, request);
            case OVERTAKEN -> refused(request, ApiError.SEQUENCE_OVERTAKEN);
            case UNKNOWN -> refused(request, ApiError.SESSION_NOT_FOUND);
        };
    }

    /** The original reply, if the session has stored it or the history still has its pairs. */
    private byte[] repeat(SessionSequence numbers, byte[] request) {
        long correlationId = CanonicalReply.correlationId(request);
        SessionModel.Result first = sessions.result(numbers);
        if (first == null) {
            reply.replyLost(correlationId);
        } else if (!first.isShort() && first.oldestRead() < keys.compactRevision) {
            reply.resultCompacted(correlationId, first.hasChangedKeys(), first.succeeded());
        } else {
            return CanonicalReply.addressed(first.answer(), correlationId);
        }
        return CanonicalReply.canonical(List.of(reply.take()));
    }

    private byte[] refused(byte[] request, ApiError error) {
        reply.error(CanonicalReply.correlationId(request), error);
        return CanonicalReply.canonical(List.of(reply.take()));
    }

    private byte[] executeRequest(byte[] request) {
        ApiError error = alarms.error(reader.read(request));
        return error == null ? answer(request) : refused(request, error);
    }

    private byte[] answer(byte[] request) {
        return CanonicalReply.canonical(List.of(exactAnswer(request)));
    }

    /** Executes a valid request. Unlike the canonical form, the reply has the revisions of nested replies. */
    public byte[] exactAnswer(byte[] request) {
        long correlationId = CanonicalReply.correlationId(request);
        Op op = reader.read(request);
        next = keys.revision + 1;
        changed = false;
        ApiError error = impossible(op);
        if (error == null) {
            execute(op, correlationId, true);
        } else {
            reply.error(correlationId, error);
        }
        return reply.take();
    }

    /** Whether a request is read-only in every state. */
    public boolean isRead(byte[] request) {
        Op op = reader.read(request);
        return op instanceof Op.Txn txn
                ? txn.success().stream().allMatch(Op.Range.class::isInstance)
                        && txn.failure().stream().allMatch(Op.Range.class::isInstance)
                : op instanceof Op.Range
                        || op instanceof Op.Select
                        || op instanceof Op.TimeToLive
                        || op instanceof Op.KeepAlive
                        || op instanceof Op.Leases;
    }

    /**
     * Whether a member may serve the read from its own state, without a read index. A transaction that reads nothing
     * needs none.
     */
    public boolean isLocal(byte[] request) {
        Op op = reader.read(request);
        if (op instanceof Op.Txn txn) {
            return isRead(request)
                    && txn.success().stream().allMatch(ReferenceModel::isSerializable)
                    && txn.failure().stream().allMatch(ReferenceModel::isSerializable);
        }
        return op instanceof Op.Leases || isSerializable(op instanceof Op.Select select ? select.range() : op);
    }

    private static boolean isSerializable(Op op) {
        return op instanceof Op.Range range && range.serializable();
    }

    /** The reply to a read-only request. */
    public byte[] read(byte[] request) {
        assert isRead(request);
        return answer(request);
    }

    /** The reply when {@code revision} was the newest, with the current leases and compact revision. */
    public byte[] readAsOf(byte[] request, long revision) {
        return readAt(request, new Moment(revision, keys.compactRevision, Long.MAX_VALUE));
    }

    /** The state as it is now. */
    public Moment moment() {
        return new Moment(keys.revision, keys.compactRevision, keys.commandCount);
    }

    /** The reply to a read-only request at an earlier moment. */
    public byte[] readAt(byte[] request, Moment moment) {
        Moment now = moment();
        keys.revision = moment.revision();
        keys.compactRevision = moment.compactRevision();
        keys.horizon = moment.revision();
        keys.commandHorizon = moment.commandCount();
        try {
            return read(request);
        } finally {
            keys.revision = now.revision();
            keys.compactRevision = now.compactRevision();
            keys.horizon = Long.MAX_VALUE;
            keys.commandHorizon = Long.MAX_VALUE;
        }
    }

    /** The reply to a request that fails validation before it is proposed; null for a valid request. */
    public byte[] refusal(byte[] request) {
        return refusal(request, TXN_OPERATIONS_MAX);
    }

    byte[] refusal(byte[] request, int operationsMax) {
        Op op = reader.read(request);
        ApiError error = illFormed(op, operationsMax);
        if (error == null && op instanceof Op.Txn txn) {
            boolean isClear = DuplicateKeyRule.of(txn.success()) != null && DuplicateKeyRule.of(txn.failure()) != null;
            error = isClear ? null : ApiError.DUPLICATE_KEY;
        }
        if (error == null
                && RequestSize.exceeds(NodeSettings.MAX_REQUEST_BYTES, new UnsafeBuffer(request), 0, request.length)) {
            error = ApiError.REQUEST_TOO_LARGE;
        }
        return error == null ? null : refused(request, error);
    }

    /** Validation errors that do not depend on the key space. */
    private ApiError illFormed(Op op, int operationsMax) {
        if (op instanceof Op.Put put) {
            if (put.key().length == 0) {
                return ApiError.KEY_NOT_PROVIDED;
            }
            if (put.ignoreValue() && put.value().length > 0) {
                return ApiError.VALUE_PROVIDED;
            }
            return put.ignoreLease() && put.lease() != 0 ? ApiError.LEASE_PROVIDED : null;
        }
        if (op instanceof Op.Range range) {
            if (range.key().length == 0) {
                return ApiError.KEY_NOT_PROVIDED;
            }
            return range.order() > 2 || range.target() > 4 ? ApiError.INVALID_SORT_OPTION : null;
        }
        if (op instanceof Op.Delete delete) {
            return delete.key().length == 0 ? ApiError.KEY_NOT_PROVIDED : null;
        }
        return op instanceof Op.Txn txn ? illFormedTxn(txn, operationsMax) : null;
    }

    private ApiError illFormedTxn(Op.Txn txn, int operationsMax) {
        int largest = Math.max(
                txn.compares().size(),
                Math.max(txn.success().size(), txn.failure().size()));
        if (largest > operationsMax) {
            return ApiError.TOO_MANY_OPERATIONS;
        }
        for (Op.Compare compare : txn.compares()) {
            if (compare.key().length == 0) {
                return ApiError.KEY_NOT_PROVIDED;
            }
        }
        List<Op> operations = new ArrayList<>(txn.success());
        operations.addAll(txn.failure());
        for (Op op : operations) {
            ApiError error = op instanceof Op.Other ? ApiError.KEY_NOT_FOUND : illFormed(op, operationsMax - largest);
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    /** Errors that depend on the key space before the request. */
    private ApiError impossible(Op op) {
        ApiError indexError = indexes.error(op);
        if (indexError != null) {
            return indexError;
        }
        if (op instanceof Op.Select select) {
            return impossible(select.range());
        }
        if (op instanceof Op.Put put) {
            if (put.lease() != 0 && !keys.hasLease(put.lease())) {
                return ApiError.LEASE_NOT_FOUND;
            }
            boolean needsKey = put.ignoreValue() || put.ignoreLease();
            return needsKey && keys.newest(put.key()) == null ? ApiError.KEY_NOT_FOUND : null;
        }
        if (op instanceof Op.Range range) {
            return range.revision() <= 0 ? null : unreadable(range.revision());
        }
        if (op instanceof Op.Txn txn) {
            return impossibleInTxn(txn);
        }
        if (op instanceof Op.Compact compact) {
            if (compact.revision() <= keys.compactRevision) {
                return ApiError.COMPACTED;
            }
            return compact.revision() > keys.revision ? ApiError.FUTURE_REVISION : null;
        }
        if (op instanceof Op.Grant grant) {
            return keys.hasLease(grant.leaseId()) ? ApiError.LEASE_EXISTS : null;
        }
        if (op instanceof Op.OpenSession) {
            return sessions.refusesNew() ? ApiError.TOO_MANY_REQUESTS : null;
        }
        if (op instanceof Op.CloseSession close) {
            return sessions.exists(close.sessionId()) ? null : ApiError.SESSION_NOT_FOUND;
        }
        return op instanceof Op.Revoke revoke && !keys.hasLease(revoke.leaseId()) ? ApiError.LEASE_NOT_FOUND : null;
    }

    private ApiError impossibleInTxn(Op.Txn txn) {
        for (Op op : holdsAll(txn) ? txn.success() : txn.failure()) {
            ApiError error;
            if (op instanceof Op.Range range) {
                error = range.revision() == 0 ? null : unreadable(range.revision());
            } else if (op instanceof Op.Put put) {
                boolean needsKey = put.ignoreValue() || put.ignoreLease();
                boolean lacksLease = put.lease() != 0 && !keys.hasLease(put.lease());
                boolean lacksKey = needsKey && keys.newest(put.key()) == null;
                error = lacksKey ? ApiError.KEY_NOT_FOUND : lacksLease ? ApiError.LEASE_NOT_FOUND : null;
            } else {
                error = impossible(op);
            }
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private ApiError unreadable(long revision) {
        if (revision > keys.revision) {
            return ApiError.FUTURE_REVISION;
        }
        return revision < keys.compactRevision ? ApiError.COMPACTED : null;
    }

    private void execute(Op op, long correlationId, boolean isRoot) {
        if (op instanceof Op.Put put) {
            put(put, correlationId);
        } else if (op instanceof Op.Range range) {
            range(range, correlationId);
        } else if (op instanceof Op.Delete delete) {
            delete(delete, correlationId);
        } else if (op instanceof Op.Txn txn) {
            // All comparisons, the inner ones too, are made before anything is changed.
            IdentityHashMap<Op.Txn, Boolean> outcomes = new IdentityHashMap<>();
            evaluate(txn, outcomes);
            txn(txn, correlationId, outcomes);
            return;
        } else if (op instanceof Op.Compact compact) {
            keys.compactRevision = compact.revision();
            reply.compact(correlationId, keys.revision);
        } else if (op instanceof Op.Grant grant) {
            long ttl = Math.max(grant.ttl(), LEASE_TTL_MIN);
            keys.grant(grant.leaseId(), ttl);
            ages.put(grant.leaseId(), new Age(entryIndex, entryIndex));
            reply.grant(correlationId, keys.revision, grant.leaseId(), ttl);
        } else if (op instanceof Op.Expire expire) {
            if (isDue(expire)) {
                end(expire.leaseId());
            }
            reply.revoke(correlationId, keys.revision); // no client receives this reply
        } else if (op instanceof Op.Checkpoint checkpoint) {
            note(checkpoint);
            reply.revoke(correlationId, keys.revision);
        } else if (op instanceof Op.Revoke revoke) {
            end(revoke.leaseId());
            commit();
            reply.revoke(correlationId, keys.revision);
        } else if (op instanceof Op.TimeToLive query) {
            Long ttl = keys.ttl(query.leaseId());
            List<byte[]> attached = query.keys() && ttl != null ? keys.keysOf(query.leaseId()) : List.of();
            reply.timeToLive(correlationId, keys.revision, query.leaseId(), ttl, attached);
        } else if (op instanceof Op.KeepAlive renewal) {
            reply.keepAlive(correlationId, keys.revision, renewal.leaseId(), keys.ttl(renewal.leaseId()));
        } else if (op instanceof Op.Leases) {
            reply.leases(correlationId, keys.revision, keys.leaseIds());
        } else if (op instanceof Op.RaiseLevel raise) {
            sessions.onFeatureLevel(raise.level());
            reply.revoke(correlationId, keys.revision); // no client receives this reply
        } else if (op instanceof Op.ExpireSessions expiry) {
            sessions.expire(expiry);
            reply.revoke(correlationId, keys.revision);
        } else if (op instanceof Op.OpenSession open) {
            sessions.open(entryIndex, open.nonce());
            reply.openSession(correlationId, keys.revision);
        } else if (op instanceof Op.CloseSession close) {
            sessions.close(close.sessionId());
            reply.closeSession(correlationId, keys.revision);
        } else if (op instanceof Op.Select select) {
            indexes.select(select, correlationId, reply);
        } else if (op instanceof Op.IndexCreate create) {
            indexes.create(create);
            reply.index(correlationId, keys.revision);
        } else if (op instanceof Op.IndexDrop drop) {
            indexes.drop(drop);
            reply.index(correlationId, keys.revision);
        } else if (op instanceof Op.Alarm alarm) {
            alarms.note(alarm);
            reply.revoke(correlationId, keys.revision); // no client receives this reply
        } else {
            reply.error(correlationId, ApiError.UNIMPLEMENTED);
        }
        if (isRoot) {
            commit();
        }
    }

    private void end(long leaseId) {
        for (byte[] key : keys.keysOf(leaseId)) {
            change(key, Version.deletion(next));
        }
        keys.forget(leaseId);
    }

    /** Whether this term's leader proposed the entry, and the lease has had no later entry than the one it names. */
    private boolean isDue(Op.Expire expire) {
        return expire.term() == entryTerm
                && keys.hasLease(expire.leaseId())
                && ages.get(expire.leaseId()).epoch == expire.epoch();
    }

    private void note(Op.Checkpoint checkpoint) {
        for (int i = 0; i < checkpoint.leaseIds().size() && checkpoint.term() == entryTerm; i++) {
            long leaseId = checkpoint.leaseIds().get(i);
            long grantedIndex = checkpoint.grantedIndices().get(i);
            if (keys.hasLease(leaseId) && ages.get(leaseId).grantedIndex == grantedIndex) {
                ages.put(leaseId, new Age(grantedIndex, entryIndex));
            }
        }
    }

    private void commit() {
        if (changed) {
            keys.revision = next;
        }
    }

    private void change(byte[] key, Version version) {
        Version before = keys.at(key, next - 1);
        changes.add(version.asChange(key, before == null ? null : before.asChange(key, null)));
        keys.add(key, version);
        changed = true;
    }

    KeyModel keys() {
        return keys;
    }

    public boolean hasLease(long leaseId) {
        return keys.hasLease(leaseId);
    }

    /** Whether a label index covered the range then. */
    public boolean isIndexed(byte[] key, byte[] end, Moment moment) {
        return indexes.covers(key, end, moment.commandCount());
    }

    /** All changes so far, in order. */
    public List<Change> changes() {
        return changes;
    }

    private void put(Op.Put put, long correlationId) {
        Version old = keys.newest(put.key());
        // With ignore_value or ignore_lease, the key may have been deleted earlier in the transaction, in a way that
        // the duplicate-key rule misses. Then there is nothing to keep.
        byte[] value = put.ignoreValue() && old != null ? old.value() : put.value();
        long lease = put.ignoreLease() && old != null ? old.lease() : put.lease();
        long create = old == null ? next : old.create();
        long number = old == null ? 1 : old.number() + 1;
        change(put.key(), new Version(next, create, number, lease, value));
        reply.put(correlationId, next, put.previous() ? old : null, put.key());
        if (put.previous() && old != null) {
            onRead(keys.revision);
        }
    }

    private void delete(Op.Delete delete, long correlationId) {
        SortedMap<byte[], Version> found = keys.range(delete.key(), delete.end(), Long.MAX_VALUE);
        found.keySet().forEach(key -> change(key, Version.deletion(next)));
        reply.delete(correlationId, changed ? next : keys.revision, delete.previous() ? found.size() : 0, found.size());
        if (delete.previous()) {
            found.forEach(reply::pair);
        }
        if (delete.previous() && !found.isEmpty()) {
            onRead(keys.revision);
        }
    }

    private void onRead(long revision) {
        oldestRead = Math.min(oldestRead, revision);
    }

    private void range(Op.Range range, long correlationId) {
        long at = range.revision() <= 0 ? keys.horizon : range.revision();
        onRead(range.revision() <= 0 ? keys.revision : range.revision());
        SortedMap<byte[], Version> found = keys.range(range.key(), range.end(), at);
        List<Map.Entry<byte[], Version>> rows = new ArrayList<>(found.entrySet());
        boolean limitFirst = range.pairLimit() > 0 && range.order() == ORDER_NONE && !range.hasFilters();
        if (limitFirst && rows.size() > range.pairLimit() + 1) {
            rows = new ArrayList<>(rows.subList(0, (int) range.pairLimit() + 1));
        }
        rows.removeIf(row -> isFilteredOut(range, row.getValue()));
        sort(range, rows);
        boolean more = range.pairLimit() > 0 && rows.size() > range.pairLimit() && !range.countOnly();
        if (more) {
            rows = rows.subList(0, (int) range.pairLimit());
        }
        if (range.countOnly()) {
            rows = List.of();
        }
        reply.range(correlationId, changed ? next : keys.revision, more, rows.size(), found.size());
        for (Map.Entry<byte[], Version> row : rows) {
            boolean keepsLease = range.target() == TARGET_VALUE;
            reply.pair(row.getKey(), range.keysOnly() ? row.getValue().withoutValue(keepsLease) : row.getValue());
        }
    }

    private static boolean isFilteredOut(Op.Range range, Version version) {
        return (range.maxMod() != 0 && version.main() > range.maxMod())
                || (range.minMod() != 0 && version.main() < range.minMod())
                || (range.maxCreate() != 0 && version.create() > range.maxCreate())
                || (range.minCreate() != 0 && version.create() < range.minCreate());
    }

    /** Stable: equal rows stay in the order of their keys. */
    private static void sort(Op.Range range, List<Map.Entry<byte[], Version>> rows) {
        Comparator<Map.Entry<byte[], Version>> order = switch (range.target()) {
            case 1 -> Comparator.comparingLong(row -> row.getValue().number());
            case 2 -> Comparator.comparingLong(row -> row.getValue().create());
            case 3 -> Comparator.comparingLong(row -> row.getValue().main());
            case TARGET_VALUE ->
                (a, b) -> Arrays.compareUnsigned(
                        a.getValue().value(), b.getValue().value());
            default -> (a, b) -> Arrays.compareUnsigned(a.getKey(), b.getKey());
        };
        if (range.target() == TARGET_KEY && range.order() == ORDER_NONE) {
            return;
        }
        rows.sort(range.order() == ORDER_DESCEND ? Collections.reverseOrder(order) : order);
    }

    private void evaluate(Op.Txn txn, IdentityHashMap<Op.Txn, Boolean> outcomes) {
        boolean holds = holdsAll(txn);
        outcomes.put(txn, holds);
        for (Op op : holds ? txn.success() : txn.failure()) {
            if (op instanceof Op.Txn inner) {
                evaluate(inner, outcomes);
            }
        }
    }

    private void txn(Op.Txn txn, long correlationId, IdentityHashMap<Op.Txn, Boolean> outcomes) {
        boolean holds = outcomes.get(txn);
        List<Op> taken = holds ? txn.success() : txn.failure();
        int at = reply.txn(correlationId, holds, taken.size());
        for (Op op : taken) {
            if (op instanceof Op.Txn inner) {
                txn(inner, 0, outcomes);
            } else {
                execute(op, 0, false);
            }
        }
        if (correlationId != 0) {
            commit();
            reply.txnRevision(at, keys.revision);
        }
    }

    private boolean holdsAll(Op.Txn txn) {
        return txn.compares().stream().allMatch(this::holds);
    }

    private boolean holds(Op.Compare compare) {
        SortedMap<byte[], Version> found = keys.range(compare.key(), compare.end(), keys.horizon);
        if (found.isEmpty()) {
            return compare.target() != COMPARE_VALUE && holds(compare, Version.NOTHING);
        }
        return found.values().stream().allMatch(version -> holds(compare, version));
    }

    private static boolean holds(Op.Compare compare, Version version) {
        int order = switch (compare.target()) {
            case 0 -> Long.compare(version.number(), compare.number());
            case 1 -> Long.compare(version.create(), compare.number());
            case 2 -> Long.compare(version.main(), compare.number());
            case COMPARE_VALUE -> Arrays.compareUnsigned(version.value(), compare.value());
            case 4 -> Long.compare(version.lease(), compare.number());
            default -> 0;
        };
        return switch (compare.result()) {
            case 0 -> order == 0;
            case 1 -> order > 0;
            case 2 -> order < 0;
            case 3 -> order != 0;
            default -> true;
        };
    }
}
