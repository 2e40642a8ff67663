package io.stele.node.read;

import io.stele.machine.auth.ReadableKeys;
import io.stele.node.auth.AccessControl;
import io.stele.node.diagnostics.Diagnostics;
import io.stele.node.diagnostics.HitStats;
import io.stele.node.platform.CycleTime;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.PrefixTable;
import io.stele.node.queue.UsageMeter;
import io.stele.node.state.StateView;
import io.stele.settings.UserLimits;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.port.Caller;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The node's side of the reads that I/O threads answer. It gives permits by the pipeline's own checks. Once a tick
 * it collects the threads' counts for usage, metrics, the slow request log and traces.
 *
 * <p>A caller with a rate limit gets no permit, because its limit must be checked before each read.
 */
@SuppressWarnings("ReferenceEquality") // the compared objects are replaced when they change
public final class IoThreadReads implements IoReader.Factory {
    /** The permit of a caller that has not read for this long ends. */
    private static final long PERMIT_NS = TimeUnit.SECONDS.toNanos(1);

    /** A permit keeps its token in memory. This covers simple tokens and JWTs. */
    private static final int TOKEN_LENGTH_MAX = 2048;

    /** Only reports show the usage by prefix, over ten seconds or more, and moving it takes longer than the sums. */
    private static final long PREFIX_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private record IoThread(HitReader reader, HitCounter counter) {}

    private final HitReader.Context readerContext;
    private final ViewPublisher views;
    private final StateView state;
    private final AccessControl access;
    private final UsageMeter usage;
    private final PeerConnections connections;
    private final Diagnostics diagnostics;
    private final CycleTime time;
    private final List<IoThread> threads = new CopyOnWriteArrayList<>();
    private final Consumer<HitStats> takeStats;
    private final Consumer<PrefixTable> takePrefixes;
    private final Consumer<CallerHits> onCaller = this::onCaller;

    private UserLimits limits;
    private long prefixesTakenNs;
    private long sweptNs;
    private long readNs;

    public IoThreadReads(
            PipelineContext context,
            HitReader.Context readerContext,
            AccessControl access,
            UsageMeter usage,
            Diagnostics diagnostics) {
        this.readerContext = readerContext;
        state = context.state();
        this.access = access;
        this.usage = usage;
        connections = context.connections();
        this.diagnostics = diagnostics;
        time = context.time();
        views = readerContext.views();
        limits = access.limits();
        takeStats = hits -> diagnostics.takeHits(hits, connections);
        takePrefixes = usage.accounts()::takePrefixes;
        sweptNs = time.nanoTime();
        prefixesTakenNs = sweptNs;
        readNs = sweptNs - PERMIT_NS;
    }

    @Override
    public IoReader open(Runnable wakeReader, Runnable wakeNode) {
        HitCounter counter = new HitCounter(diagnostics::newHitStats, connections::isLocal, wakeNode);
        HitReader reader = new HitReader(readerContext, counter, wakeReader, wakeNode);
        threads.add(new IoThread(reader, counter));
        return reader;
    }

    /** The node has admitted a read. Its caller's next ones may be answered by the I/O threads. */
    public void onAdmitted(Envelope read, long nowNs) {
        Caller caller = read.caller();
        if (read.origin() != Origin.CLIENT || caller.isProbe() || caller.token().length() > TOKEN_LENGTH_MAX) {
            return;
        }
        readNs = nowNs;
        views.publishState();
        ReadPermit permit = views.permitOf(caller);
        if (permit == null && views.takesPermit() && !read.account().isLimited(access.limits(), nowNs)) {
            ReadableKeys keys = state.machine().authorizer().readableKeys(read.principal());
            if (keys != null) {
                permit = new ReadPermit(caller, read.principal(), keys, nowNs);
                views.permit(permit);
            }
        }
        if (permit != null && permit.isExpired(nowNs)) {
            renew(permit, nowNs);
        }
    }

    /** Whether a client has read within the life of a permit, on the node thread or on an I/O thread. */
    public boolean hasReadLately(long nowNs) {
        return nowNs - readNs < PERMIT_NS;
    }

    private void renew(ReadPermit permit, long nowNs) {
        long validNs = access.remainingNs(permit.caller(), permit.principal(), nowNs);
        permit.renew(nowNs + Math.min(PERMIT_NS, validNs));
    }

    /** Collects the counts of the I/O threads, without waiting for any. */
    public void onTick(long nowNs) {
        boolean takesPrefixes = nowNs - prefixesTakenNs >= PREFIX_INTERVAL_NS;
        if (collect(false, takesPrefixes) && takesPrefixes) {
            prefixesTakenNs = nowNs;
        }
    }

    /** Collects all counts, so that a report includes every read that a client has seen. */
    public void beforeReport() {
        collect(true, true);
    }

    /** Returns false if a thread's prefixes were skipped. */
    private boolean collect(boolean mayWait, boolean takesPrefixes) {
        boolean isComplete = true;
        for (int i = 0; i < threads.size(); i++) {
            HitCounter counter = threads.get(i).counter;
            counter.collect(mayWait, takeStats, onCaller);
            isComplete &= !takesPrefixes || counter.collectPrefixes(mayWait, takePrefixes);
        }
        return isComplete;
    }

    /** Collects from the threads that have woken the node, because they hold many callers or single reads. */
    public void collectHalfFull() {
        for (int i = 0; i < threads.size(); i++) {
            HitCounter counter = threads.get(i).counter;
            if (counter.isHalfFull()) {
                counter.collect(false, takeStats, onCaller);
            }
        }
    }

    private void onCaller(CallerHits hits) {
        readNs = time.nanoTime();
        ReadPermit permit = hits.permit();
        long bytes = hits.requestBytes() + hits.replyBytes();
        usage.onHits(permit.caller(), permit.principal(), hits.count(), bytes, hits.executionNs());
        if (state.serves()) {
            renew(permit, time.nanoTime());
        }
    }

    /** Wakes the I/O threads whose reads may go on. Returns how many. */
    public int wakeReaders(boolean isTick) {
        int count = 0;
        for (int i = 0; i < threads.size(); i++) {
            count += threads.get(i).reader.wakeIfDue(isTick) ? 1 : 0;
        }
        return count;
    }

    /** Ends the permits that new limits may forbid, and forgets the expired ones. */
    public void removeOldPermits(long nowNs) {
        if (limits != access.limits()) {
            limits = access.limits();
            views.removePermits(permit -> true);
        } else if (nowNs - sweptNs >= PERMIT_NS) {
            sweptNs = nowNs;
            views.removePermits(permit -> permit.isExpired(nowNs));
        }
    }
}
