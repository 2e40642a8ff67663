package io.stele.machine.txn;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.range.PointReads;
import io.stele.machine.range.RangeQuery;
import io.stele.machine.range.RangeScan;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.SortTarget;

/**
 * Answers the ranges of a transaction. They change nothing, so only about a slice of them is read while the transaction
 * runs. The reply is then {@linkplain ReplyEncoder#isCut cut}, and its outline has the rest read in slices.
 */
public final class TxnRanges {
    /** How it is decided that a reply is cut for the cost of its ranges. */
    public enum Rule {
        /** When they have taken a slice's steps. Those differ between members, so no session may store the reply. */
        MEASURED,
        /**
         * From the numbers of live keys, which all members agree on. Those do not bound a range at an old revision,
         * which passes tombstones that some members have swept, nor a sort by value. Either cuts the reply.
         */
        PREDICTED,
        /** Never: below feature level 8, a session stores a short reply whatever it has cost. */
        WHOLE
    }

    private final KeySpace space;
    private final MachineLimits limits;
    private final RangeScan scan;
    private final RangeQuery query;

    /** Null for the transactions of log entries. */
    private final PointReads points;

    private Rule rule;
    private long stepsLeft;

    TxnRanges(KeySpace space, MachineLimits limits, RangeScan scan, PointReads points) {
        this.space = space;
        this.limits = limits;
        this.scan = scan;
        this.points = points;
        query = scan.query();
    }

    /** Begins a transaction, or its dry run. */
    void begin(Rule newRule) {
        rule = newRule;
        stepsLeft = rule == Rule.PREDICTED ? limits.storedRangeRowsMax() : limits.scanRowsPerSlice();
    }

    /** In a dry run: what {@link #execute} reads. */
    void fetch(MessageSequence request) {
        wrap(request);
        if (isPointRead()) {
            points.fetch(query);
        } else if (stepsLeft > 0 || query.range().isSingleKey()) {
            long before = scan.stepCount();
            try {
                scan.fetchWhole();
            } finally { // a miss ends the lookups by an exception
                stepsLeft -= scan.stepCount() - before;
            }
        }
    }

    /** Adds the range that the sequence is on to the reply. Its revision must be readable. */
    void execute(MessageSequence request, ReplyEncoder reply, YieldHook yieldHook) {
        wrap(request);
        if (isPointRead()) {
            readPoint(request, reply);
        } else if (query.range().isSingleKey() || rule == Rule.WHOLE) {
            read(request, reply, Long.MAX_VALUE, yieldHook);
        } else if (rule == Rule.PREDICTED && takePredictedRows()) {
            read(request, reply, Long.MAX_VALUE, yieldHook);
        } else if (rule == Rule.MEASURED && stepsLeft > 0) {
            long stepsEnd = scan.stepCount() + stepsLeft;
            read(request, reply, stepsEnd, yieldHook);
            stepsLeft = stepsEnd - scan.stepCount();
        } else {
            leaveOut(request, reply);
        }
    }

    private void wrap(MessageSequence request) {
        query.wrap(request.buffer(), request.bodyOffset(), request.blockLength(), request.version());
    }

    private boolean isPointRead() {
        return points != null && query.range().isSingleKey();
    }

    private boolean isOld() {
        return query.revisionOr(space.revision()) < space.revision();
    }

    private boolean takePredictedRows() {
        if (isOld() || query.sortTarget() == SortTarget.VALUE.value()) {
            return false;
        }
        stepsLeft -= query.rowsRead(space.count(query.range()));
        return stepsLeft >= 0;
    }

    private void read(MessageSequence request, ReplyEncoder reply, long stepsEnd, YieldHook yieldHook) {
        ApiError error = scan.open();
        if (error != null) {
            throw new IllegalStateException("range was checked before: " + error);
        }
        scan.runNested(request, reply, stepsEnd, yieldHook);
        scan.close();
    }

    private void leaveOut(MessageSequence request, ReplyEncoder reply) {
        int at = reply.beginRange(0, space.revision(), true);
        int changeCount = query.revision <= 0 ? space.changeCount() : KeySpace.ALL_CHANGES;
        reply.sources().addRange(at, request, query.revisionOr(space.revision()), changeCount);
        reply.endRange(at, 0, isOld() ? -1 : space.count(query.range()), false, false);
        reply.cut();
    }

    private void readPoint(MessageSequence request, ReplyEncoder reply) {
        int at = reply.beginRange(0, space.revision(), true);
        reply.sources().addRange(at, request, query.revisionOr(space.revision()), KeySpace.ALL_CHANGES);
        if (reply.takesPair()) {
            points.read(query, at, reply);
        } else {
            reply.endRange(at, 0, -1, false, false); // counted when the outline is expanded
        }
    }
}
