package io.stele.machine.kv;

import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutFlagsDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.view.CompareView;
import io.stele.protocol.view.PutView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Executes a transaction in three passes over its messages. The first evaluates the comparisons of the outer
 * transaction and of the nested ones that will run, all against the prior state, to find the path. The second checks
 * that path for errors. The third applies it and cannot fail.
 */
public final class Txn {
    private final KeySpace space;
    private final LeaseTable leases;
    private final Operations operations;
    private final RangeScan scan;

    /** Null for the transactions of log entries. */
    private final PointReads points;

    private final MessageSequence sequence = new MessageSequence();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final CompareView compare = new CompareView();
    private final PutView put = new PutView();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final KeyRange compareRange = new KeyRange();
    private final Cursor compareCursor;
    private final KeyRecord record = new KeyRecord();
    private final RevisionView content = new RevisionView();

    /** Outcomes of the comparisons, in the order in which the executed transactions start. */
    private boolean[] path = new boolean[16];

    private int pathLength;
    private int pathPosition;
    private DirectBuffer buffer;
    private long correlationId;
    private YieldHook yieldHook = YieldHook.NONE;

    public Txn(KeySpace space, LeaseTable leases, Operations operations, RangeScan scan, PointReads points) {
        this.points = points;
        this.space = space;
        this.leases = leases;
        this.operations = operations;
        this.scan = scan;
        compareCursor = space.keys.cursor();
    }

    public long correlationId() {
        return correlationId;
    }

    /**
     * Decodes the request, finds the path and checks it. Returns the error, or null. The yield hook is called
     * throughout, because comparisons and ranges may read millions of keys.
     */
    public ApiError prepare(DirectBuffer request, int offset, int length, YieldHook newYieldHook) {
        yieldHook = newYieldHook;
        buffer = request;
        sequence.wrap(request, offset, length);
        sequence.next();
        decodeTxn();
        correlationId = txn.correlationId();
        pathLength = 0;
        evaluate();
        sequence.position(offset);
        sequence.next();
        pathPosition = 0;
        return check();
    }

    /** Executes the prepared transaction. The reply may be null. */
    public void execute(int offset, ReplyEncoder reply) {
        sequence.position(offset);
        sequence.next();
        pathPosition = 0;
        int at = execute(reply, false);
        if (reply != null) {
            reply.endTxn(at, space.revision());
        }
    }

    /** In a dry run: what the transaction reads. Where a comparison cannot be evaluated yet, it is taken to hold. */
    public void fetch(DirectBuffer request, int offset, int length, boolean hasReply) {
        yieldHook = YieldHook.NONE;
        buffer = request;
        sequence.wrap(request, offset, length).next();
        fetchParts(hasReply);
    }

    private void fetchParts(boolean hasReply) {
        decodeTxn();
        long successes = txn.successCount();
        long failures = txn.failureCount();
        Prefetcher prefetcher = space.prefetcher;
        boolean succeeded = true;
        for (long i = txn.compareCount(); i > 0; i--) {
            sequence.next(CompareDecoder.TEMPLATE_ID);
            if (succeeded && !prefetcher.isExhausted()) {
                prefetcher.dryRun.attempt(this::fetchCompare);
                succeeded = prefetcher.dryRun.hasMissed() || prefetcher.isExhausted() || holds();
            }
        }
        skip(succeeded ? 0 : successes);
        for (long i = succeeded ? successes : failures; i > 0; i--) {
            sequence.next();
            if (sequence.templateId() == TxnRequestDecoder.TEMPLATE_ID) {
                fetchParts(hasReply);
            } else if (!prefetcher.isExhausted()) {
                prefetcher.dryRun.attempt(() -> fetchOperation(hasReply));
            }
        }
        skip(succeeded ? failures : 0);
    }

    private void fetchCompare() {
        decodeCompare();
        Prefetcher prefetcher = space.prefetcher;
        boolean readsValues = compare.target() == CompareTarget.VALUE;
        int keyOffset = compareRange.keyOffset();
        if (compareRange.isSingleKey()) {
            prefetcher.key(buffer, keyOffset, compareRange.keyLength(), space.revision(), readsValues);
        } else if (readsValues) {
            prefetcher.values(compareRange, Integer.MAX_VALUE, Integer.MAX_VALUE);
        } else {
            prefetcher.liveKeys(compareRange, buffer, keyOffset, compareRange.keyLength(), (key, newest) -> true);
        }
    }

    private void fetchOperation(boolean hasReply) {
        if (sequence.templateId() == PutRequestDecoder.TEMPLATE_ID) {
            operations.fetchPut(sequence, hasReply);
        } else if (sequence.templateId() == DeleteRangeRequestDecoder.TEMPLATE_ID) {
            operations.fetchDeleteRange(sequence, hasReply);
        } else if (hasReply) {
            scan.query().wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
            if (isPointRead()) {
                points.fetch(scan.query());
            } else {
                scan.fetchWhole();
            }
        }
    }

    /** On a TxnRequest; leaves the sequence after its last part, as the other two passes do. */
    private void evaluate() {
        decodeTxn();
        long compares = txn.compareCount();
        long successes = txn.successCount();
        long failures = txn.failureCount();
        boolean succeeded = true;
        for (long i = 0; i < compares; i++) {
            sequence.next(CompareDecoder.TEMPLATE_ID);
            succeeded = succeeded && holds();
        }
        if (pathLength == path.length) {
            path = Arrays.copyOf(path, pathLength * 2);
        }
        path[pathLength++] = succeeded;
        skip(succeeded ? 0 : successes);
        for (long i = succeeded ? successes : failures; i > 0; i--) {
            sequence.next();
            if (sequence.templateId() == TxnRequestDecoder.TEMPLATE_ID) {
                evaluate();
            }
        }
        skip(succeeded ? failures : 0);
    }

    private ApiError check() {
        decodeTxn();
        boolean succeeded = path[pathPosition++];
        long successes = txn.successCount();
        long failures = txn.failureCount();
        skip(txn.compareCount() + (succeeded ? 0 : successes));
        for (long i = succeeded ? successes : failures; i > 0; i--) {
            sequence.next();
            ApiError error = switch (sequence.templateId()) {
                case RangeRequestDecoder.TEMPLATE_ID -> checkRange();
                case PutRequestDecoder.TEMPLATE_ID -> checkPut();
                case TxnRequestDecoder.TEMPLATE_ID -> check();
                default -> null;
            };
            if (error != null) {
                return error;
            }
        }
        skip(succeeded ? failures : 0);
        return null;
    }

    /** In a transaction, only revision 0 means "newest". A negative revision counts as compacted. */
    private ApiError checkRange() {
        sequence.decode(range);
        long revision = range.revision();
        if (revision == 0) {
            return null;
        }
        if (revision > space.revision()) {
            return ApiError.FUTURE_REVISION;
        }
        return revision < space.compactRevision() ? ApiError.COMPACTED : null;
    }

    private ApiError checkPut() {
        put.wrap(sequence);
        PutFlagsDecoder flags = put.flags();
        if (flags.ignoreValue() || flags.ignoreLease()) {
            if (!space.find(buffer, put.key().offset(), put.key().length(), record)) {
                return ApiError.KEY_NOT_FOUND;
            }
        }
        return put.lease() != 0 && !leases.exists(put.lease()) ? ApiError.LEASE_NOT_FOUND : null;
    }

    private int execute(ReplyEncoder reply, boolean nested) {
        decodeTxn();
        boolean succeeded = path[pathPosition++];
        long successes = txn.successCount();
        long failures = txn.failureCount();
        long taken = succeeded ? successes : failures;
        int at = reply == null ? 0 : reply.beginTxn(nested ? 0 : correlationId, nested, succeeded, taken);
        skip(txn.compareCount() + (succeeded ? 0 : successes));
        for (long i = 0; i < taken; i++) {
            sequence.next();
            switch (sequence.templateId()) {
                case PutRequestDecoder.TEMPLATE_ID -> operations.put(sequence, reply, true);
                case DeleteRangeRequestDecoder.TEMPLATE_ID -> operations.deleteRange(sequence, reply, true);
                case RangeRequestDecoder.TEMPLATE_ID -> executeRange(reply);
                case TxnRequestDecoder.TEMPLATE_ID -> execute(reply, true);
                default -> throw new IllegalStateException("operation " + sequence.templateId());
            }
            yieldHook.run();
        }
        skip(succeeded ? failures : 0);
        return at;
    }

    /** A range changes nothing, so it is skipped on members where no client waits for it. */
    private void executeRange(ReplyEncoder reply) {
        if (reply == null) {
            return;
        }
        scan.query().wrap(buffer, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (isPointRead()) {
            executePointRead(scan.query(), reply);
            return;
        }
        ApiError error = scan.open();
        if (error != null) {
            throw new IllegalStateException("range was checked before: " + error);
        }
        scan.runNested(sequence, reply, yieldHook);
        scan.close();
    }

    private boolean isPointRead() {
        return points != null && scan.query().range().isSingleKey();
    }

    private void executePointRead(RangeQuery query, ReplyEncoder reply) {
        int at = reply.beginRange(0, space.revision(), true);
        reply.sources.addRange(at, sequence, query.revisionOr(space.revision()), KeySpace.ALL_CHANGES);
        if (reply.takesPair()) {
            points.read(query, at, reply);
        } else {
            reply.endRange(at, 0, -1, false, false); // counted when the outline is expanded
        }
    }

    private void decodeCompare() {
        compare.wrap(sequence);
        compareRange.wrap(compare.key(), compare.rangeEnd());
    }

    private boolean holds() {
        decodeCompare();
        int keyOffset = compareRange.keyOffset();
        int keyLength = compareRange.keyLength();
        if (compareRange.isSingleKey()) {
            return space.findCompared(buffer, keyOffset, keyLength, record) ? holdsForRecord() : holdsForNothing();
        }
        if (compareRange.isEmptyRange() || !compareCursor.seek(buffer, keyOffset, keyLength)) {
            return holdsForNothing();
        }
        boolean any = false;
        boolean on = true;
        while (on) {
            Slice key = compareCursor.key();
            if (!compareRange.isBeforeEnd(key.buffer(), key.offset(), key.length())) {
                break;
            }
            any = true;
            KeyDescriptor.decode(compareCursor.value(), record);
            if (!holdsForRecord()) {
                return false;
            }
            yieldHook.run();
            on = compareCursor.next();
        }
        return any || holdsForNothing();
    }

    /** Compares an absent key: its numbers count as 0, and every value comparison fails. */
    private boolean holdsForNothing() {
        if (compare.target() == CompareTarget.VALUE) {
            return false;
        }
        record.createRevision = 0;
        record.modRevision = 0;
        record.version = 0;
        record.lease = 0;
        return holdsForRecord();
    }

    private boolean holdsForRecord() {
        int order = switch (compare.target()) {
            case VALUE -> compareValue();
            case VERSION -> Long.compare(record.version, compare.number());
            case CREATE -> Long.compare(record.createRevision, compare.number());
            case MOD -> Long.compare(record.modRevision, compare.number());
            case LEASE -> Long.compare(record.lease, compare.number());
            case NULL_VAL, SBE_UNKNOWN -> 0; // as in etcd, an unknown target compares as equal
        };
        return switch (compare.result()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NULL_VAL, SBE_UNKNOWN -> true; // as in etcd, an unknown relation always holds
        };
    }

    private int compareValue() {
        space.content(record.modRevision, record.modSubRevision, content);
        return Bytes.compare(
                content.buffer(),
                content.valueOffset(),
                content.valueLength(),
                buffer,
                compare.value().offset(),
                compare.value().length());
    }

    private void decodeTxn() {
        sequence.decode(txn);
    }

    private void skip(long count) {
        for (long i = 0; i < count; i++) {
            sequence.next();
            sequence.skipParts();
        }
    }
}
