package io.stele.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.machine.request.Availability;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.node.log.DurableCommit;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.LeaderlessErrors;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.ReadBarrier;
import io.stele.node.queue.RequestQueue;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.state.StateView;
import io.stele.node.write.HeldRequests;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients from a member that does not have its state yet. It would answer that keys do not exist, and that
 * authentication is off. Such a member reports only its status, as a fenced one does.
 *
 * <ul>
 *   <li>A member that starts with an empty or damaged log makes a linearizable read, and saves the index that it
 *       has then applied as its {@link DurableCommit}.
 *   <li>After each start, a member replays its log up to that commit index, which needs no leader. A sole voter
 *       replays all of it.
 * </ul>
 *
 * <p>Requests wait for a replay and for a new cluster's first election. A member that is known to lack data refuses
 * reads at once, so that their clients try another member. Few clients repeat a write, so writes wait even then,
 * until one of them has timed out.
 */
final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final DurableCommit commit;
    private final StateView state;
    private final Responder responder;
    private final Consumer<Envelope> submit;
    private final Runnable onDone;
    private final ReadBarrier barrier;
    private final LeaderlessErrors leaderless;
    private final Router router = new Router();
    private final MemoryAccount account = new MemoryAccount(Long.MAX_VALUE);
    private final RequestQueue<Envelope> waiting = RequestQueue.of(account);
    private final long retryNs;
    private final long commitIndexAtStart;
    private final long lastIndexAtStart;

    private boolean isDone;
    private boolean isReading;
    private boolean hasTimedOut;
    private long nextReadNs;

    CatchUp(PipelineContext context, Runnable onDone) {
        log = context.log();
        raft = log.status();
        commit = log.durableCommit();
        state = context.state();
        responder = context.responder();
        submit = context.submit();
        this.onDone = onDone;
        retryNs = context.config().heartbeatNs();
        barrier = new ReadBarrier(responder, submit);
        leaderless = new LeaderlessErrors(responder);
        commitIndexAtStart = raft.commitIndex();
        lastIndexAtStart = log.appendedIndex();
        nextReadNs = context.time().nanoTime();
        checkState();
    }

    private void checkState() {
        isDone = hasState();
        if (isDone) {
            onDone.run();
        }
    }

    /** Once true, it stays so. */
    boolean isDone() {
        return isDone;
    }

    /** Whether clients should use another member, instead of waiting for this one. */
    boolean lacksState() {
        return !isDone && (hasTimedOut || lacksData());
    }

    /** Whether the request, which has a type, must not be served yet. */
    boolean bars(Envelope request) {
        return !isDone && request.origin() == Origin.CLIENT && !isStatus(request);
    }

    /** Takes over a request that is barred but may wait; false for any other. */
    boolean holds(Envelope request, long nowNs) {
        if (request.type() == null
                || !bars(request)
                || !mayWait(request)
                || account.bytes() >= HeldRequests.BYTES_MAX) {
            return false;
        }
        request.retain().enter(Stage.QUEUE, nowNs);
        waiting.add(request);
        return true;
    }

    int doWork(long nowNs) {
        if (isDone) {
            return 0;
        }
        checkState();
        if (isDone && isReading) {
            LOG.info(
                    "this member has caught up with its cluster at revision {}, and serves clients",
                    state.machine().revision());
        }
        return (isDone ? 1 : beginRead(nowNs)) + release(nowNs);
    }

    private boolean hasState() {
        boolean isSoleVoter = raft.membership().isSoleVoter(raft.memberId());
        return commit.hasCaughtUp()
                && state.machine().appliedIndex() >= (isSoleVoter ? lastIndexAtStart : commitIndexAtStart);
    }

    private boolean isStatus(Envelope request) {
        RequestType type = request.type();
        if (type.permission() == Permission.ROOT
                && !commit.hasCaughtUp()
                && state.machine().appliedIndex() > 0) {
            return false; // it would describe data that a later entry may protect
        }
        return type.availability().onCorruption() == Availability.OnCorruption.SERVE
                || (type.availability() == Availability.DISCOVERY
                        && request.caller().isProbe());
    }

    /** A health check never waits, and a request that needs no leader does not wait for an election. */
    private boolean mayWait(Envelope request) {
        if (request.caller().isProbe() || !state.serves() || hasTimedOut) {
            return false;
        }
        Route route = router.route(request.type(), request.buffer(), request.offset(), request.length());
        return lacksData()
                ? route == Route.PROPOSE
                : commit.hasCaughtUp() || raft.leaderId() != 0 || route != Route.LOCAL;
    }

    /** It waits for its first snapshot, or has lost its log. */
    private boolean lacksData() {
        return raft.membership().isEmpty() || !log.voteFloor().equals(LogEnd.EMPTY);
    }

    private int beginRead(long nowNs) {
        if (commit.hasCaughtUp()
                || isReading
                || raft.leaderId() == 0
                || raft.membership().isEmpty()
                || state.isFencedOrLost()
                || nowNs - nextReadNs < 0) {
            return 0;
        }
        isReading = true;
        nextReadNs = nowNs + retryNs;
        barrier.begin(nowNs, (done, outcome, reply, offset) -> onRead(outcome));
        return 1;
    }

    private void onRead(ErrorCode outcome) {
        hasTimedOut = outcome != ErrorCode.OK;
        if (hasTimedOut) {
            isReading = false;
        } else {
            commit.onCaughtUp(state.machine().appliedIndex(), state.machine().appliedTerm());
        }
    }

    /** A request that may wait no longer is refused when it is submitted again. */
    private int release(long nowNs) {
        int count = 0;
        for (; !waiting.isEmpty(); count++) {
            Envelope oldest = waiting.peek();
            boolean isExpired = oldest.isExpired(nowNs);
            if (!isDone && !isExpired && mayWait(oldest)) {
                break;
            }
            waiting.poll();
            if (isExpired) {
                hasTimedOut |= lacksData();
                responder.fail(oldest, raft.leaderId() == 0 ? leaderless.errorFor(oldest) : ApiError.UNHEALTHY);
            } else if (responder.isAbandoned(oldest)) {
                responder.fail(oldest, ApiError.CANCELLED);
            } else {
                submit.accept(oldest);
            }
        }
        return count;
    }
}
