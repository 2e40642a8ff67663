package io.stele.simulator.check;

import static io.stele.simulator.message.Messages.decode;

import io.stele.consensus.log.Entry;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.LeaseLeasesRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.model.ReferenceModel;
import io.stele.simulator.workload.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares every reply with the reference model, which applies the entries in log order. Since that order is known,
 * this is a complete check of strict serializability.
 *
 * <ul>
 *   <li>A write's reply equals the model's at its entry, which follows every entry applied before the request was sent.
 *   <li>A linearizable read shows the state at the time of its reply, and so every write acknowledged before it was
 *       sent. A hit is answered before the applies of its duty cycle, and a miss after them. The state before them
 *       counts only if it is current, since no request is sent within a cycle.
 *   <li>A serializable read may always show the state at the start of the duty cycle that served it.
 *   <li>A refused write never becomes an entry, and no request becomes two.
 * </ul>
 */
public final class ReplyCheck {
    /** The acceptable replies to a request. */
    @SuppressWarnings("ArrayRecordComponent") // compared field by field
    private record Expected(byte[] answer, byte[] alternative) {}

    private final ReferenceModel model;
    private final Coverage coverage;
    private final Long2ObjectHashMap<Call> calls = new Long2ObjectHashMap<>();
    private final List<Call> begun = new ArrayList<>();
    private final List<byte[]> answersBefore = new ArrayList<>();
    private boolean wasCurrent;

    public ReplyCheck(ReferenceModel model, Coverage coverage) {
        this.model = model;
        this.coverage = coverage;
    }

    public ReferenceModel model() {
        return model;
    }

    /** A client sends a request. */
    public void onInvoked(Call call, long appliedIndex) {
        call.invokedAtIndex = appliedIndex;
        call.invokedAtRevision = model.revision();
        calls.put(call.correlationId, call);
    }

    /**
     * A duty cycle begins. {@code isCurrent} is false during WAL replay, when serializable reads are stale and not
     * checked.
     */
    public void onCycleBegin(boolean isCurrent) {
        wasCurrent = isCurrent;
    }

    /** The node begins a reply. The expected state is recorded when the duty cycle ends. */
    public void onAnswerBegun(long correlationId, boolean isLate) {
        Call call = calls.get(correlationId);
        if (call == null) {
            throw new Violation("answers", "a reply to request " + correlationId + ", which was never made");
        }
        if (isLate) {
            call.isLate = true;
            return;
        }
        begun.add(call);
        boolean isValidRead = model.isRead(call.request) && model.refusal(call.request) == null;
        answersBefore.add(isSerializable(call) || (isValidRead && wasCurrent) ? model.read(call.request) : null);
    }

    /** An entry is applied for the first time. */
    public void onApplied(long logIndex, CommittedPrefix.Applied applied) {
        if (applied.type() != Entry.COMMAND) {
            return;
        }
        coverage.note(Total.ENTRIES);
        model.beginEntry(logIndex, applied.term());
        if (applied.isInternal()) {
            model.apply(applied.payload());
            return;
        }
        long correlationId = ReplySplitter.correlationId(new UnsafeBuffer(applied.payload()), 0);
        Call call = calls.get(correlationId);
        if (call == null || !Arrays.equals(call.request, applied.payload())) {
            throw new Violation("no phantom", "entry " + logIndex + " is a request that no client made");
        }
        if (call.logIndex != 0) {
            throw new Violation(
                    "at most once", call + " is entry " + logIndex + " and was entry " + call.logIndex + " before");
        }
        if (call.outcome == Call.Outcome.ANSWERED) {
            throw new Violation("answers", call + " was answered before it became entry " + logIndex);
        }
        if (logIndex <= call.invokedAtIndex) {
            throw new Violation("real time", call + " became entry " + logIndex + " before it was invoked");
        }
        call.logIndex = logIndex;
        call.expected = new Expected(model.apply(call.request), null);
        if (call.outcome == Call.Outcome.UNKNOWN) {
            coverage.note(Sometimes.UNACKNOWLEDGED_WRITE_SURVIVED);
        }
    }

    /** The duty cycle is over, and the model has applied its entries. */
    public void onCycleEnd(boolean isCurrent) {
        for (int i = 0; i < begun.size(); i++) {
            Call call = begun.get(i);
            if (call.expected == null) {
                call.expected = expectation(call, answersBefore.get(i), isCurrent);
            }
        }
        begun.clear();
        answersBefore.clear();
    }

    private Expected expectation(Call call, byte[] before, boolean isCurrent) {
        byte[] refusal = model.refusal(call.request);
        if (refusal != null) {
            return new Expected(refusal, null);
        }
        if (!isCurrent || !model.isRead(call.request) || (before != null && !wasCurrent)) {
            return null;
        }
        return new Expected(model.read(call.request), before);
    }

    private boolean isSerializable(Call call) {
        return model.isRead(call.request)
                && model.refusal(call.request) == null
                && (call.templateId != RangeRequestDecoder.TEMPLATE_ID || isSerializableRange(call));
    }

    private static boolean isSerializableRange(Call call) {
        var range = decode(call.request, new RangeRequestDecoder()::wrapAndApplyHeader);
        return range.flags().serializable();
    }

    /** A client has received a complete reply. */
    public void onAnswered(Call call) {
        byte[] answer = CanonicalReply.canonical(call.frames);
        if (call.outcome == Call.Outcome.ANSWERED) {
            throw new Violation("answers", call + " was answered twice");
        }
        call.outcome = Call.Outcome.ANSWERED;
        coverage.note(Total.ANSWERS);
        noteShape(call, answer);
        if (call.isLate && call.logIndex == 0 && model.isRead(call.request) && model.refusal(call.request) == null) {
            checkLate(call, answer);
            return;
        }
        Expected expected = (Expected) call.expected;
        if (expected == null) {
            if (call.mayWrite() && !model.isRead(call.request) && CanonicalReply.errorText(answer) == null) {
                throw new Violation("durability", call + " was acknowledged but is no applied entry");
            }
            return;
        }
        boolean isRight = Arrays.equals(answer, expected.answer)
                || (expected.alternative != null && Arrays.equals(answer, expected.alternative))
                || (call.logIndex == 0 && isRefusalByNode(answer));
        if (!isRight) {
            throw new Violation(
                    "answers",
                    call + (call.logIndex == 0 ? "" : ", entry " + call.logIndex) + "\n  got the reply"
                            + CanonicalReply.text(answer) + "\n  expected" + CanonicalReply.text(expected.answer));
        }
    }

    /** A reply that was queued behind others may show any state since its request was sent. */
    private void checkLate(Call call, byte[] answer) {
        long revision = CanonicalReply.revision(answer);
        boolean isError = CanonicalReply.errorText(answer) != null;
        if (isError
                || call.templateId == LeaseTimeToLiveRequestDecoder.TEMPLATE_ID
                || call.templateId == LeaseLeasesRequestDecoder.TEMPLATE_ID) {
            return;
        }
        if (revision > model.revision() || (revision < call.invokedAtRevision && !isSerializable(call))) {
            throw new Violation(
                    "real time",
                    call + " shows revision " + revision + ", it was made at " + call.invokedAtRevision
                            + ", the newest is " + model.revision());
        }
        byte[] then = model.readAsOf(call.request, revision);
        if (CanonicalReply.errorText(then) == null && !Arrays.equals(answer, then)) {
            throw new Violation(
                    "answers",
                    call + "\n  got the reply" + CanonicalReply.text(answer) + "\n  expected"
                            + CanonicalReply.text(then));
        }
    }

    /** At the end of a run, counts writes that were neither acknowledged nor applied. */
    public void noteLost() {
        for (Call call : calls.values()) {
            if (call.mayWrite() && call.outcome == Call.Outcome.UNKNOWN && call.logIndex == 0) {
                coverage.note(Sometimes.UNACKNOWLEDGED_WRITE_LOST);
            }
        }
    }

    /** Errors that a node may return for any request that it does not execute. */
    private static boolean isRefusalByNode(byte[] answer) {
        String text = CanonicalReply.errorText(answer);
        return text != null
                && (text.endsWith("no leader")
                        || text.endsWith("leader changed")
                        || text.endsWith("too many requests")
                        || text.endsWith("database space exceeded"));
    }

    private void noteShape(Call call, byte[] answer) {
        String error = CanonicalReply.errorText(answer);
        if (call.frames.size() > 1) {
            coverage.note(Sometimes.RANGE_IN_SEVERAL_FRAMES);
        }
        if (error == null) {
            if (call.text.startsWith("txn")) {
                coverage.note(
                        CanonicalReply.isTxnThatSucceeded(answer) ? Sometimes.TXN_SUCCEEDED : Sometimes.TXN_FAILED);
                if (call.text.contains("with txn")) {
                    coverage.note(Sometimes.TXN_NESTED);
                }
            } else if (call.text.startsWith("revoke")) {
                coverage.note(Sometimes.LEASE_REVOKED);
            }
        } else if (call.text.startsWith("ill-formed")) {
            coverage.note(Sometimes.ILL_FORMED_REFUSED);
        } else if (error.endsWith("compacted")) {
            coverage.note(Sometimes.COMPACTED_READ_REFUSED);
        } else if (error.endsWith("future revision")) {
            coverage.note(Sometimes.FUTURE_READ_REFUSED);
        } else if (error.endsWith("space exceeded")) {
            coverage.note(Sometimes.NO_SPACE_REFUSED_WRITE);
        }
    }
}
