package io.stele.simulator.cluster.check;

import io.stele.protocol.ApiError;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.AuthenticateRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.check.CommittedPrefix;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Messages;
import io.stele.simulator.model.ReferenceModel;
import io.stele.simulator.model.ReferenceModel.Moment;
import io.stele.simulator.workload.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares every reply of every member with the reference model, which applies the entries in log order. Since that
 * order is known, this is a complete check of strict serializability.
 *
 * <ul>
 *   <li>A write's reply equals the model's at its entry, which follows every entry that any member had applied when the
 *       request was sent.
 *   <li>A linearizable read shows a state between the cluster's highest applied index when it was sent and the member's
 *       applied index when it replied.
 *   <li>A keep-alive shows the lease of such a state. The revision in its header is that of the leader's state, which
 *       includes every write that had been acknowledged when it was sent.
 *   <li>A serializable read shows a state of its member, which includes every entry that had been applied before
 *       that member first heard of a leader. With the flag {@code committed}, that state includes the commit index of
 *       the probe before it.
 *   <li>Every entry is a request that a client sent, and no request becomes two entries. An acknowledged write is an
 *       entry, and a write that was reported to have no effect is not.
 * </ul>
 */
public final class ClusterReplyCheck {
    /** Errors that do not depend on the key space. */
    private static final Set<ApiError> REFUSALS = EnumSet.of(
            ApiError.NO_LEADER,
            ApiError.LEADER_CHANGED,
            ApiError.NOT_LEADER,
            ApiError.TOO_MANY_REQUESTS,
            ApiError.OVERLOADED,
            ApiError.NOT_PROPOSED,
            ApiError.NO_SPACE,
            ApiError.TIMEOUT,
            ApiError.TIMEOUT_LEADER_LOST,
            ApiError.TIMEOUT_CONNECTION_LOST,
            ApiError.STOPPED,
            ApiError.UNHEALTHY,
            ApiError.REPLICA_BEHIND,
            ApiError.NOT_FOR_LEARNER);

    /** A paused member can delay a reply for seconds, so many states are candidates. */
    private static final int MOMENTS_TRIED_MAX = 4096;

    private final ReferenceModel model;
    private final CommittedPrefix prefix;
    private final Coverage coverage;
    private final Long2ObjectHashMap<Call> calls = new Long2ObjectHashMap<>();

    private final AccessCheck access;
    private long lastCall;
    private long acknowledgedRevision;

    /** The state after each entry. */
    private final List<Moment> moments = new ArrayList<>();

    public ClusterReplyCheck(ReferenceModel model, CommittedPrefix prefix, Coverage coverage) {
        this.model = model;
        this.prefix = prefix;
        this.coverage = coverage;
        access = new AccessCheck(model, coverage);
        moments.add(model.moment());
    }

    public AccessCheck access() {
        return access;
    }

    public ReferenceModel model() {
        return model;
    }

    /** Whether no index covered the range at some log index from this one on. */
    public boolean lackedIndexSince(long logIndex, byte[] key, byte[] end) {
        return moments.subList((int) logIndex, moments.size()).stream()
                .anyMatch(moment -> !model.isIndexed(key, end, moment));
    }

    /** A client sends a request to a member that must serve no state before this index. */
    public void onInvoked(Call call, long memberApplied) {
        call.invokedAtIndex = prefix.lastIndex();
        call.invokedAtRevision = model.revision();
        call.acknowledgedRevisionThen = acknowledgedRevision;
        call.memberAppliedThen = memberApplied;
        calls.put(call.correlationId, call);
        lastCall = call.correlationId;
    }

    /** A member begins a reply. */
    public void onAnswerBegun(long memberApplied, long correlationId, boolean isLate) {
        Call call = calls.get(correlationId);
        if (call != null) {
            call.answeredAtIndex = memberApplied;
            call.isLate = isLate;
        }
    }

    /** An entry is applied for the first time by any member. Returns false if it fails authorization. */
    public boolean onApplied(long logIndex, CommittedPrefix.Applied applied) {
        boolean isAllowed = true;
        if (applied.isRequest()) {
            model.beginEntry(logIndex, applied.term());
            coverage.note(Total.ENTRIES);
            if (applied.isInternal()) {
                model.apply(applied.request());
                access.onInternalEntry(logIndex, applied.request());
            } else {
                isAllowed = !onCommand(logIndex, applied).isDenied;
            }
        }
        moments.add(model.moment());
        return isAllowed;
    }

    private Call onCommand(long logIndex, CommittedPrefix.Applied applied) {
        byte[] payload = applied.request();
        Call call = calls.get(ReplySplitter.correlationId(new UnsafeBuffer(payload), 0));
        if (call == null || !Arrays.equals(call.request, payload)) {
            throw new Violation(
                    "no phantom",
                    "entry " + logIndex + " is a request that no client made: template "
                            + Messages.templateId(payload)
                            + (call == null ? "" : ", with the ID of " + call));
        }
        if (call.logIndex != 0) {
            throw new Violation(
                    "exactly once", call + " is entry " + logIndex + " and was entry " + call.logIndex + " before");
        }
        if (call.hasNoEffect) {
            throw new Violation(
                    "unknown outcome", call + " was reported to have no effect, but became entry " + logIndex);
        }
        if (logIndex <= call.invokedAtIndex) {
            throw new Violation("real time", call + " became entry " + logIndex + " before it was sent");
        }
        call.logIndex = logIndex;
        call.expected = access.apply(call, applied);
        if (call.outcome == Call.Outcome.UNKNOWN) {
            coverage.note(Sometimes.UNACKNOWLEDGED_WRITE_SURVIVED);
        }
        return call;
    }

    /** A client has received a complete reply. */
    public void onAnswered(Call call) {
        byte[] answer = CanonicalReply.canonical(call.frames);
        if (call.outcome == Call.Outcome.ANSWERED) {
            throw new Violation("answers", call + " was answered twice");
        }
        call.outcome = Call.Outcome.ANSWERED;
        coverage.note(Total.ANSWERS);
        String error = CanonicalReply.errorText(answer);
        boolean isOfEntry = call.logIndex != 0 && Arrays.equals(answer, (byte[]) call.expected); // as for an alarm
        if (error != null && isRefusal(error) && !isOfEntry) {
            onRefused(call, error);
            return;
        }
        if (error != null && error.startsWith(ApiError.RESPONSE_ABORTED.text())) {
            onAborted(call, error);
            return;
        }
        if (call.templateId == AuthenticateRequestDecoder.TEMPLATE_ID) {
            access.onLogin(call, error);
            return;
        }
        if (error != null && call.logIndex == 0 && access.isDenial(call, error)) {
            onRefused(call, error);
            return;
        }
        call.wasRefused = call.isDenied;
        byte[] refusal = model.refusal(call.request);
        if (refusal != null) {
            compare(call, answer, refusal);
        } else if (model.isRead(call.request)) {
            onRead(call, answer, error);
        } else if (call.logIndex == 0) {
            throw new Violation(
                    "durability", call + " was answered" + CanonicalReply.text(answer) + "\n  but is not in the log");
        } else {
            compare(call, answer, (byte[]) call.expected);
            acknowledgedRevision = Math.max(
                    acknowledgedRevision, moments.get((int) call.logIndex).revision());
            nameSession(call);
        }
    }

    /** The client's probes have confirmed a read that was answered as a serializable one. */
    public void onConfirmed(Call call) {
        call.isConfirmed = true;
        onRead(call, CanonicalReply.canonical(call.frames), call.error());
    }

    /** Checks that session IDs are unique. */
    private void nameSession(Call call) {
        if (call.templateId == OpenSessionRequestDecoder.TEMPLATE_ID && call.error() == null) {
            long id = CanonicalReply.openedSession(call.frames.get(0));
            if (!model.nameSession(call.logIndex, id)) {
                throw new Violation(
                        "exactly once", call + " has opened session " + id + ", whose ID is already in use");
            }
        }
    }

    private static boolean isRefusal(String error) {
        for (ApiError refusal : REFUSALS) {
            if (error.equals(refusal.text())) {
                return true;
            }
        }
        return false;
    }

    /** A member aborts a response only after it has run the request, so an aborted write must be in the log. */
    private void onAborted(Call call, String error) {
        if (call.logIndex == 0 && !model.isRead(call.request)) {
            throw new Violation("durability", call + " had its response aborted, but is not in the log: " + error);
        }
        onRefused(call, error);
    }

    private void onRefused(Call call, String error) {
        call.wasRefused = true;
        if (call.mustSucceed) {
            throw new Violation("liveness", call + " was refused by a healthy cluster: " + error);
        }
        if (!CanonicalReply.saysNoEffect(call.frames.get(call.frames.size() - 1))) {
            call.outcome = Call.Outcome.UNKNOWN;
            coverage.note(Sometimes.UNKNOWN_OUTCOME_REPORTED);
            return;
        }
        call.hasNoEffect = true;
        if (call.logIndex != 0) {
            throw new Violation(
                    "unknown outcome",
                    call + " is entry " + call.logIndex + ", but was reported to have no effect: " + error);
        }
    }

    private void onRead(Call call, byte[] answer, String error) {
        // The leader serves TTL queries and renewals, whichever member receives them.
        boolean isLeaders = call.templateId == LeaseTimeToLiveRequestDecoder.TEMPLATE_ID
                || call.templateId == LeaseKeepAliveRequestDecoder.TEMPLATE_ID;
        long to = isLeaders ? prefix.lastIndex() : call.answeredAtIndex;
        boolean isSerializable = model.isLocal(call.request) && !call.isConfirmed;
        long from = isSerializable ? Math.max(call.memberAppliedThen, call.leastIndex) : call.invokedAtIndex;
        if (to < from) {
            throw new Violation(
                    "real time",
                    call + " was answered from the state of entry " + to + ", it was sent when entry " + from
                            + " had been applied");
        }
        access.requireAccess(call, from, to, Sometimes.USER_READ_ALLOWED);
        coverage.note(isSerializable ? Sometimes.SERIALIZABLE_READ : Sometimes.LINEARIZABLE_READ);
        if (call.templateId == SelectRequestDecoder.TEMPLATE_ID && error == null) {
            coverage.note(call.frames.size() > 1 ? Sometimes.SELECT_IN_SEVERAL_FRAMES : Sometimes.SELECT_IN_ONE_FRAME);
        }
        if (call.templateId == LeaseKeepAliveRequestDecoder.TEMPLATE_ID && error == null) {
            onRenewal(call, answer, from, to);
            return;
        }
        byte[] newest = model.readAt(call.request, moments.get((int) to));
        if (Arrays.equals(answer, newest)) {
            return;
        }
        // A long range read shows the state in which it began.
        long revision = error == null ? CanonicalReply.revision(answer) : 0;
        int tried = 0;
        Moment last = moments.get((int) to);
        for (long at = to - 1; at >= from && tried < MOMENTS_TRIED_MAX; at--) {
            Moment moment = moments.get((int) at);
            boolean isCandidate = !moment.equals(last) && (error != null || isLeaders || moment.revision() == revision);
            last = moment;
            if (isCandidate) {
                tried++;
                if (Arrays.equals(answer, model.readAt(call.request, moment))) {
                    coverage.note(Sometimes.READ_MATCHED_EARLIER_STATE);
                    return;
                }
            }
        }
        compare(call, answer, newest);
    }

    private void onRenewal(Call call, byte[] answer, long from, long to) {
        long revision = CanonicalReply.revision(answer);
        if (revision < call.acknowledgedRevisionThen || revision > model.revision()) {
            throw new Violation(
                    "real time",
                    call + " was answered at revision " + revision + ", it was sent when revision "
                            + call.acknowledgedRevisionThen + " had been acknowledged");
        }
        byte[] expected = null;
        for (long at = to; at >= from && !Arrays.equals(answer, expected); at--) {
            expected = CanonicalReply.withRevision(model.readAt(call.request, moments.get((int) at)), revision);
        }
        compare(call, answer, expected);
        if (revision < call.invokedAtRevision) {
            coverage.note(Sometimes.KEEP_ALIVE_OVERTOOK_APPLY);
        }
    }

    private static void compare(Call call, byte[] answer, byte[] expected) {
        if (!Arrays.equals(answer, expected)) {
            throw new Violation(
                    "answers",
                    call + (call.logIndex == 0 ? "" : ", entry " + call.logIndex) + ", sent at entry "
                            + call.invokedAtIndex + ", answered at entry " + call.answeredAtIndex + "\n  was answered"
                            + CanonicalReply.text(answer) + "\n  expected" + CanonicalReply.text(expected));
        }
    }

    /** At the end of a run, checks the clients' histories for linearizability. */
    public void checkLinearizability() {
        RegisterHistories histories = new RegisterHistories();
        for (long id = 1; id <= lastCall; id++) {
            Call call = calls.get(id);
            if (call != null && !call.isOfOwnKey) {
                histories.add(call);
            }
        }
        if (histories.check() > 0) {
            coverage.note(Sometimes.HISTORY_FOUND_LINEARIZABLE);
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
}
