package io.stele.client.internal.connection;

import io.stele.client.internal.codec.ArrayPool;
import io.stele.client.internal.codec.PooledBuffer;
import io.stele.protocol.ReadConfirmation.Verdict;
import io.stele.protocol.codec.ErrorCode;
import java.util.ArrayDeque;
import java.util.Objects;
import org.agrona.DirectBuffer;

/**
 * The results of linearizable gets that wait for the {@link ReadConfirmer}'s verdict. Each keeps its slot, so it times
 * out and fails over as if the result had not arrived. Used only by the connection's network thread.
 */
final class UnconfirmedResults {
    private static final String UNCONFIRMED = "the leader changed during the read";

    private final MemberConnection connection;
    private final ArrayPool pool;
    private final ArrayDeque<Pending> waiting = new ArrayDeque<>();

    UnconfirmedResults(MemberConnection connection, ArrayPool pool) {
        this.connection = connection;
        this.pool = pool;
    }

    /**
     * Returns whether the last frame of a get that followed a probe can be delivered now. Otherwise it is kept or
     * fails.
     */
    boolean stands(Pending pending, DirectBuffer buffer, int offset, int length) {
        ReadConfirmer confirmer = connection.confirmer();
        if (!pending.needsVerdict) {
            confirmer.onPlainResult(pending.probeNumber);
            return true;
        }
        Verdict verdict = confirmer.verdict(pending.probeNumber); // an error may come from an old state too
        if (verdict == Verdict.VOID) {
            connection.fail(pending, ErrorCode.UNAVAILABLE, UNCONFIRMED);
        } else if (verdict == Verdict.OPEN) {
            keep(pending, buffer, offset, length);
        }
        return verdict == Verdict.STANDS;
    }

    /** The next sweep at the latest asks the leader for its quorum. From then on, the get has as much time as a put. */
    private void keep(Pending pending, DirectBuffer buffer, int offset, int length) {
        pending.deadlineNs += Math.max(0, connection.timeouts.nextSweepNs() - pending.sentNs);
        if (pending.result == null) {
            pending.result = new PooledBuffer(pool);
        }
        pending.result.reserve(0, length);
        pending.result.bytes.putBytes(0, buffer, offset, length);
        pending.resultLength = length;
        waiting.add(pending);
    }

    /** Delivers or fails the results that have a verdict by now. */
    void release() {
        for (int left = waiting.size(); left > 0 && !waiting.isEmpty(); left--) {
            Pending pending = waiting.poll();
            Verdict verdict = connection.confirmer().verdict(pending.probeNumber);
            if (verdict == Verdict.OPEN) {
                waiting.add(pending);
                continue;
            }
            int length = pending.resultLength;
            pending.resultLength = 0;
            if (verdict == Verdict.STANDS) {
                connection.deliver(pending, Objects.requireNonNull(pending.result).bytes, 0, length);
            } else {
                connection.fail(pending, ErrorCode.UNAVAILABLE, UNCONFIRMED);
            }
            Objects.requireNonNull(pending.result).release();
        }
    }

    /** The request has ended. */
    void forget(Pending pending) {
        if (pending.resultLength > 0) {
            waiting.remove(pending);
            pending.resultLength = 0;
            Objects.requireNonNull(pending.result).release();
        }
    }
}
