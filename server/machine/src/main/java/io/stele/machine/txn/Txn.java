package io.stele.machine.txn;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.Operations;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.Steps;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.range.PointReads;
import io.stele.machine.range.RangeScan;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineLimits;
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
import io.stele.protocol.view.PutView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Executes a transaction in three passes over its messages. The first evaluates the comparisons of the outer
 * transaction and of the nested ones that will run, all against the prior state, to find the path. The second checks
 * that path for errors. The third applies it and cannot fail.
 *
 * <p>The first two passes change nothing, and give up after a number of {@link Steps}.
 */
public final class Txn {
    private final KeySpace space;
    private final LeaseTable leases;
    private final Operations operations;
    private final TxnRanges ranges;
    private final MessageSequence sequence = new MessageSequence();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final Comparison comparison;
    private final PutView put = new PutView();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final Cursor compareCursor;
    private final KeyRecord record = new KeyRecord();
    private final RevisionView content = new RevisionView();

    /** Outcomes of the comparisons, in the order in which the executed transactions start. */
    private boolean[] path = new boolean[16];

    private int pathLength;
    private int pathPosition;
    private DirectBuffer buffer;
    private long correlationId;
    private long stepsBefore;
    private long stepsMax;
    private YieldHook yieldHook = YieldHook.NONE;

    /** {@code points} is null for the transactions of log entries. */
    public Txn(
            KeySpace space,
            LeaseTable leases,
            Operations operations,
            MachineLimits limits,
            RangeScan scan,
            PointReads points) {
        this.space = space;
        this.leases = leases;
        this.operations = operations;
        ranges = new TxnRanges(space, limits, scan, points);
        comparison = new Comparison(space);
        compareCursor = space.keys.cursor();
    }

    public long correlationId() {
        return correlationId;
    }

    /**
     * Decodes the request, finds the path and checks it. Returns the error, or null. The error is
     * {@code TOO_MANY_OPERATIONS} if that takes more than {@code steps}. The yield hook is called throughout.
     */
    public ApiError prepare(DirectBuffer request, int offset, int length, long steps, YieldHook newYieldHook) {
        limitSteps(steps);
        yieldHook = newYieldHook;
        buffer = request;
        sequence.wrap(request, offset, length);
        sequence.next();
        decodeTxn();
        correlationId = txn.correlationId();
        pathLength = 0;
        evaluate();
        if (isTooCostly()) {
            return ApiError.TOO_MANY_OPERATIONS;
        }
        sequence.position(offset);
        sequence.next();
        pathPosition = 0;
        return check();
    }

    /** Executes the prepared transaction. The reply may be null. */
    public void execute(int offset, TxnRanges.Rule rule, ReplyEncoder reply) {
        ranges.begin(rule);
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
        limitSteps(Long.MAX_VALUE); // the prefetcher has its own limit
        ranges.begin(TxnRanges.Rule.MEASURED);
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
        comparison.wrap(sequence);
        KeyRange keys = comparison.range;
        Prefetcher prefetcher = space.prefetcher;
        boolean readsValues = comparison.target() == CompareTarget.VALUE;
        if (keys.isSingleKey()) {
            prefetcher.key(buffer, keys.keyOffset(), keys.keyLength(), space.revision(), readsValues);
        } else if (readsValues) {
            prefetcher.values(keys, Integer.MAX_VALUE, Integer.MAX_VALUE);
        } else {
            prefetcher.liveKeys(keys, buffer, keys.keyOffset(), keys.keyLength(), (key, newest) -> true);
        }
    }

    private void fetchOperation(boolean hasReply) {
        if (sequence.templateId() == PutRequestDecoder.TEMPLATE_ID) {
            operations.fetchPut(sequence, hasReply);
        } else if (sequence.templateId() == DeleteRangeRequestDecoder.TEMPLATE_ID) {
            operations.fetchDeleteRange(sequence, hasReply);
        } else if (hasReply) {
            ranges.fetch(sequence);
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

    private ApiError checkRange() {
        return revisionError(sequence.decode(range).revision(), space.revision(), space.compactRevision());
    }

    /** In a transaction, only revision 0 means "newest". A negative revision counts as compacted. */
    static ApiError revisionError(long wanted, long newest, long compactRevision) {
        if (wanted == 0) {
            return null;
        }
        if (wanted > newest) {
            return ApiError.FUTURE_REVISION;
        }
        return wanted < compactRevision ? ApiError.COMPACTED : null;
    }

    private ApiError checkPut() {
        put.wrap(sequence);
        PutFlagsDecoder flags = put.flags();
        if (flags.ignoreValue() || flags.ignoreLease()) {
            if (!space.find(buffer, put.key().offset(), put.key().length(), record)) {
                return ApiError.KEY_NOT_FOUND;
            }
        }
        if (flags.ignoreValue()) { // it reads the stored value and writes it again, however short the request is
            int length = space.content(record.modRevision, record.modSubRevision, content)
                    .valueLength();
            stepsMax -= 2L * Steps.ofValue(length);
            if (isTooCostly()) {
                return ApiError.TOO_MANY_OPERATIONS;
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
        if (reply != null) {
            ranges.execute(sequence, reply, yieldHook);
        }
    }

    /** The result means nothing if the transaction {@linkplain #isTooCostly has become too costly}. */
    private boolean holds() {
        if (isTooCostly()) {
            return false;
        }
        comparison.wrap(sequence);
        KeyRange keys = comparison.range;
        if (keys.isSingleKey()) {
            return space.findCompared(buffer, keys.keyOffset(), keys.keyLength(), record)
                    ? comparison.holdsFor(record, keys.keyLength())
                    : comparison.holdsForNothing();
        }
        boolean any = false;
        boolean on = !keys.isEmptyRange() && compareCursor.seek(buffer, keys.keyOffset(), keys.keyLength());
        while (on) {
            Slice key = compareCursor.key();
            if (!keys.isBeforeEnd(key.buffer(), key.offset(), key.length())) {
                break;
            }
            any = true;
            KeyDescriptor.decode(compareCursor.value(), record);
            if (!comparison.holdsFor(record, key.length()) || isTooCostly()) {
                return false;
            }
            yieldHook.run();
            on = compareCursor.next();
        }
        return any || comparison.holdsForNothing();
    }

    private void limitSteps(long count) {
        stepsMax = count;
        stepsBefore = comparison.stepCount();
    }

    private boolean isTooCostly() {
        return comparison.stepCount() - stepsBefore > stepsMax;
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
