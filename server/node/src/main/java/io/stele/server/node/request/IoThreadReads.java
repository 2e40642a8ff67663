package io.stele.server.node.request;

import io.stele.machine.auth.ReadableKeys;
import io.stele.machine.request.RequestType;
import io.stele.server.config.UserLimits;
import io.stele.server.node.agent.CycleTime;
import io.stele.server.node.diagnostics.Diagnostics;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Origin;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.read.HeldRead;
import io.stele.server.node.read.HitReader;
import io.stele.server.node.read.ReadPermit;
import io.stele.server.node.read.ViewPublisher;
import io.stele.server.node.state.StateView;
import io.stele.server.node.usage.Account;
import io.stele.transport.client.Caller;
import io.stele.transport.client.IoReader;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The node's side of the reads that I/O threads answer. It gives permits by the pipeline's own checks, and takes each
 * answered read through the pipeline's accounting: fair shares, usage, metrics, the slow request log and traces.
 *
 * <p>A caller with a rate limit gets no permit, because its limit must be checked before each read.
 */
@SuppressWarnings("ReferenceEquality") // the compared objects are replaced when they change
final class IoThreadReads implements IoReader.Factory {
    /** The permit of a caller that has not read for this long ends. */
    private static final long PERMIT_NS = TimeUnit.SECONDS.toNanos(1);

    /** A permit keeps its token in memory. This covers simple tokens and JWTs. */
    private static final int TOKEN_LENGTH_MAX = 2048;

    private final HitReader.Context context;
    private final ViewPublisher views;
    private final StateView state;
    private final AccessControl access;
    private final FairShare fairShare;
    private final Responder responder;
    private final Diagnostics diagnostics;
    private final CycleTime time;
    private final List<HitReader> readers = new CopyOnWriteArrayList<>();
    private final Consumer<HeldRead> counter = this::count;

    private UserLimits limits;
    private ReadPermit lastRenewed;
    private long sweptNs;

    IoThreadReads(
            HitReader.Context context,
            StateView state,
            AccessControl access,
            FairShare fairShare,
            Responder responder,
            Diagnostics diagnostics,
            CycleTime time) {
        this.context = context;
        this.state = state;
        this.access = access;
        this.fairShare = fairShare;
        this.responder = responder;
        this.diagnostics = diagnostics;
        this.time = time;
        views = context.views();
        limits = access.limits();
        sweptNs = time.nanoTime();
    }

    @Override
    public IoReader open(Runnable wakeReader, Runnable wakeNode) {
        HitReader reader = new HitReader(context, wakeReader, wakeNode);
        readers.add(reader);
        return reader;
    }

    /** The node has admitted a read. Its caller's next ones may be answered by the I/O threads. */
    void onAdmitted(Envelope read, long nowNs) {
        Caller caller = read.caller();
        if (read.origin() != Origin.CLIENT || caller.isProbe() || caller.token().length() > TOKEN_LENGTH_MAX) {
            return;
        }
        views.publishState();
        ReadPermit permit = views.permitOf(caller);
        if (permit == null && views.takesPermit() && !read.account().isLimited(access.limits(), nowNs)) {
            ReadableKeys keys = state.machine().authorizer().readableKeys(read.principal());
            if (keys != null) {
                permit = new ReadPermit(read.principal(), keys, nowNs);
                views.permit(caller, permit);
            }
        }
        if (permit != null && permit.isExpired(nowNs)) {
            renew(permit, caller, read.account(), nowNs);
        }
    }

    private void renew(ReadPermit permit, Caller caller, Account account, long nowNs) {
        long validNs = access.remainingNs(caller, permit.principal(), nowNs);
        permit.renew(nowNs + Math.min(PERMIT_NS, validNs), fairShare.isHeavy(account));
    }

    /** Counts the reads that the I/O threads have answered. */
    void countAnswered() {
        lastRenewed = null;
        for (int i = 0; i < readers.size(); i++) {
            readers.get(i).countAnswered(counter);
        }
    }

    private void count(HeldRead read) {
        Envelope request = read.open(responder);
        Caller caller = request.caller();
        diagnostics.onArrival(request);
        diagnostics.counters().onRangeOnIoThread(request.type() == RequestType.TXN);
        Account account = fairShare.onActivity(request, time.nanoTime());
        responder.onAnswered(request, read.executionNs(), read.replyLength(), read.repliedNs());
        if (read.permit() != lastRenewed && state.serves()) {
            lastRenewed = read.permit();
            renew(lastRenewed, caller, account, time.nanoTime());
        }
    }

    /** Wakes the I/O threads whose reads may go on. Returns how many. */
    int wakeReaders(boolean isTick) {
        int count = 0;
        for (int i = 0; i < readers.size(); i++) {
            count += readers.get(i).wakeIfDue(isTick) ? 1 : 0;
        }
        return count;
    }

    /** Ends the permits that new limits may forbid, and forgets the expired ones. */
    void removeOldPermits(long nowNs) {
        if (limits != access.limits()) {
            limits = access.limits();
            views.removePermits(permit -> true);
        } else if (nowNs - sweptNs >= PERMIT_NS) {
            sweptNs = nowNs;
            views.removePermits(permit -> permit.isExpired(nowNs));
        }
    }
}
