package io.stele.node.watch;

import io.stele.machine.MachineView;
import io.stele.machine.history.HistoryReader;
import io.stele.machine.index.Index;
import io.stele.machine.index.IndexCatalog;
import io.stele.machine.index.Selection;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.WatchCancelCause;
import io.stele.transport.server.SharedPool;
import io.stele.transport.server.limit.ClientBudget;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableInteger;

/**
 * All watches of a node.
 *
 * <pre>
 *   apply --> EventLog (ring, newest events)   <-- live group --> frames for synced watchers
 *             HistorySlices <-- page store     <-- catch-up groups --> frames for unsynced watchers
 * </pre>
 *
 * <p>It gives etcd's watch guarantees. Ordered, unique, reliable: a watcher group only moves forward, from each event
 * to the next, and a watcher is in exactly one group, and moves only to one at or before its first undelivered event.
 * Atomic: see {@link FrameWriter}. Resumable: a watch can start at any uncompacted revision. Bookmarkable: progress is
 * the position of the groups. A watcher whose next event is compacted is cancelled, so it never sees a gap.
 *
 * <p>Belongs to the node's thread. The caller passes the time in.
 */
public final class WatchHub {
    private static final String RANGE_EMPTY = "mvcc: watcher range is empty";
    private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
    private static final String COMPACTED = "";

    /** Before it, at revision 1, the store is empty. */
    private static final long FIRST_CHANGE = 2;

    private static final byte[] FIRST_KEY = new byte[1];

    /** The live group's work in one cycle, in steps and in their cost; further events wait for the next one. */
    private static final int LIVE_STEPS_MAX = 32;

    private static final int LIVE_BYTES_MAX = 512 * 1024;

    /** Watches whose progress is looked at in one cycle. */
    private static final int PROGRESS_STEPS_MAX = 512;

    /** Watches of closed connections that are dropped in one cycle. Each takes microseconds. */
    static final int DROPS_MAX = 1024;

    private final WatchLimits limits;
    private final WatchOutput output;
    private final MutableInteger unsyncedSessionCount = new MutableInteger();
    private final EventLog log;
    private final HistorySlices slices;
    private final SharedPool pool;
    private final WatcherGroup live;
    private final WatchCatchUp catchUp;
    private final Dispatcher dispatcher;
    private final WatchReplies replies;
    private final Long2ObjectHashMap<WatchSession> sessions = new Long2ObjectHashMap<>();
    private final ArrayDeque<Watcher> awaitingProgress = new ArrayDeque<>();
    private final ArrayDeque<Watcher> awaitingDrop = new ArrayDeque<>();
    private MachineView machine;
    private HistoryReader history;
    private int watchCount;
    private int selectorWatchCount;

    /** The auth table's change count at which all watches were last authorized. */
    private long authorizedAt;
    /** The index catalog's change count at which all selector watches last had their index. */
    private long indexedAt;

    /** When events were last delivered, and how long the next ones are batched. */
    private long handedOutNs;

    private long restNs;

    /** The seed keeps clients from choosing keys that collide in the watcher tables. */
    public WatchHub(MachineView machine, WatchLimits limits, WatchOutput output, long seed) {
        this.limits = limits;
        this.output = output;
        log = new EventLog(limits.logBytes, limits.logRevisionsMax);
        slices = new HistorySlices(limits);
        live = new WatcherGroup(true, machine.revision() + 1, 0, seed);
        catchUp = new WatchCatchUp(live, this::leaveCompacted, seed);
        pool = output.sharedPool();
        dispatcher = new Dispatcher(log, slices, limits, output, pool, catchUp, this::sessionsBehind);
        replies = new WatchReplies(output);
        machine(machine);
    }

    /** Switches to the state of a snapshot. The events between the two states are read from its history. */
    public void machine(MachineView value) {
        machine = value;
        authorizedAt = -1;
        indexedAt = -1;
        machine.listener(log);
        // Retain history for synced watchers, so that a compaction cannot cancel them while events are batched.
        machine.reads()
                .historyHold(() -> live.count() == 0 || live.main > value.revision() ? Long.MAX_VALUE : oldestNeeded());
        history = machine.reads().history();
        slices.history(history);
        dispatcher.source(machine, history);
        pool.clear();
        if (watchCount > 0) {
            log.begin(machine.revision() + 1);
        }
    }

    /** A selector watch needs the version that its next event replaced. */
    private long oldestNeeded() {
        return live.hasSelectors() ? live.main - 1 : live.main;
    }

    public int selectorWatchCount() {
        return selectorWatchCount;
    }

    /** The number of open watches. */
    public int watchCount() {
        return watchCount;
    }

    /** Connections that have watches. */
    public int sessionCount() {
        return sessions.size();
    }

    /** Connections that have unsynced watchers. */
    public int sessionsBehind() {
        return unsyncedSessionCount.get();
    }

    /** The batches of old events that were read for several connections at once; for tests. */
    public long sharedStepCount() {
        return catchUp.sharedStepCount();
    }

    // ---- requests

    /** Handles a create request. */
    public void create(long connectionId, long correlationId, NewWatch watch, long nowNs) {
        long revision = machine.revision();
        long wantedId = watch.watchId();
        long startRevision = watch.startRevision();
        Selection selection = watch.selection();
        if (selection != null && selection.error() != null) {
            ApiError error = selection.error();
            replies.refused(connectionId, correlationId, revision, error.code(), error.text(selection.detail()));
            return;
        }
        byte[] key = watch.key().length == 0 ? FIRST_KEY : watch.key();
        byte[] end = watch.rangeEnd().length == 0 ? null : watch.rangeEnd();
        if (Arrays.equals(watch.rangeEnd(), FIRST_KEY)) {
            end = Watcher.UNBOUNDED;
        }
        WatchSession session = sessions.get(connectionId);
        String refusal = refusal(session, wantedId, startRevision, key, end);
        if (refusal != null) {
            replies.canceled(
                    connectionId, correlationId, revision, WatchReplies.NO_WATCH, 0, WatchCancelCause.OTHER, refusal);
            return;
        }
        if (watch.quota().count >= watch.quota().countMax) {
            refuse(connectionId, correlationId, Limit.WATCHES, ApiError.TOO_MANY_REQUESTS);
            return;
        }
        ClientBudget.Holder holder = session == null ? watch.holder() : session.holder;
        int bytes = bytesOf(key, end, selection);
        if (!holder.tryHoldWatch(bytes)) {
            refuse(connectionId, correlationId, Limit.CLIENTS, ApiError.TOO_MANY_WATCHES);
            return;
        }
        if (session == null) {
            session = new WatchSession(connectionId, holder, unsyncedSessionCount);
            sessions.put(connectionId, session);
        }
        long watchId = wantedId == 0 ? session.freeId() : wantedId;
        Watcher watcher = new Watcher(session, watchId, key, end, watch.options());
        watcher.startMain = startRevision == 0 ? revision + 1 : Math.max(startRevision, FIRST_CHANGE);
        watcher.sentNs = nowNs;
        watcher.owner = watch.owner();
        watcher.quota = watch.quota();
        watcher.selection = selection;
        replies.created(connectionId, correlationId, revision, watchId);
        // No event precedes the first change, so a selector watch loses nothing to a compaction before it.
        boolean needsEarlier = selection != null && machine.compactRevision() >= FIRST_CHANGE;
        long firstRevision = machine.compactRevision() + (needsEarlier ? 1 : 0);
        if (startRevision != 0 && startRevision < firstRevision) {
            holder.releaseWatch(bytes);
            replies.canceled(
                    connectionId,
                    WatchReplies.PUSHED,
                    revision,
                    watchId,
                    firstRevision,
                    WatchCancelCause.OTHER,
                    COMPACTED);
            return;
        }
        add(watcher, nowNs);
    }

    private static String refusal(WatchSession session, long wantedId, long startRevision, byte[] key, byte[] end) {
        if (startRevision < 0) {
            return ApiError.COMPACTED.text();
        }
        if (end != null && end.length > 0 && Arrays.compareUnsigned(key, end) >= 0) {
            return RANGE_EMPTY;
        }
        return wantedId != 0 && session != null && session.find(wantedId) != null ? DUPLICATE_ID : null;
    }

    private void refuse(long connectionId, long correlationId, Limit limit, ApiError error) {
        output.onReached(limit);
        replies.refused(connectionId, correlationId, machine.revision(), ErrorCode.RESOURCE_EXHAUSTED, error.text());
    }

    private void add(Watcher watcher, long nowNs) {
        if (watchCount == 0) {
            log.begin(machine.revision() + 1);
            live.moveTo(machine.revision() + 1, 0);
        }
        watchCount++;
        watcher.quota.count++;
        selectorWatchCount += watcher.selection == null ? 0 : 1;
        watcher.session.add(watcher);
        if (Position.isBefore(watcher.startMain, 0, live.main, live.sub)) {
            catchUp.join(watcher);
        } else {
            live.add(watcher);
        }
        if (watcher.options.progressNotify()) {
            watcher.progressNs = nowNs;
            if (awaitingProgress.size() > 2 * watchCount) {
                awaitingProgress.removeIf(ended -> ended.group == null);
            }
            awaitingProgress.add(watcher);
        }
    }

    private static int bytesOf(byte[] key, byte[] end, Selection selection) {
        int selectorBytes = selection == null ? 0 : selection.selector().heapBytes();
        return WatchLimits.WATCH_BYTES + selectorBytes + key.length + (end == null ? 0 : end.length);
    }

    /** Cancels a watch, and confirms that even if it did not exist. */
    public void cancel(long connectionId, long correlationId, long watchId) {
        WatchSession session = sessions.get(connectionId);
        Watcher watcher = session == null ? null : session.find(watchId);
        if (watcher != null) {
            drop(watcher);
            session.remove(watcher);
        }
        replies.canceled(connectionId, correlationId, machine.revision(), watchId, 0, WatchCancelCause.OTHER, "");
    }

    /** Reports the revision up to which all watches of a connection have received their events. */
    public void progress(long connectionId, long correlationId) {
        WatchSession session = sessions.get(connectionId);
        long delivered = Math.min(live.main - 1, machine.revision());
        boolean isSynced = delivered == machine.revision();
        if (session != null) {
            if (session.hasUnsynced() || !live.open.isEmpty()) {
                for (Watcher watcher : session.all()) {
                    delivered = Math.min(delivered, deliveredTo(watcher));
                }
            }
            isSynced &= delivered == machine.revision()
                    && !session.hasUnsynced()
                    && !session.startsAfter(machine.revision() + 1);
        }
        replies.progress(connectionId, correlationId, delivered, WatchReplies.NO_WATCH, isSynced);
    }

    /** Reports the progress of some watches of a connection. */
    public void progress(long connectionId, long correlationId, long[] watchIds) {
        WatchSession session = sessions.get(connectionId);
        long delivered = machine.revision();
        boolean isSynced = true;
        for (long watchId : watchIds) {
            Watcher watcher = session == null ? null : session.find(watchId);
            if (watcher != null) {
                delivered = Math.min(delivered, deliveredTo(watcher));
                isSynced &= isSynced(watcher);
            }
        }
        isSynced &= delivered == machine.revision();
        replies.progress(connectionId, correlationId, delivered, WatchReplies.NO_WATCH, isSynced);
    }

    private long deliveredTo(Watcher watcher) {
        long next = Math.max(watcher.group.main, watcher.startMain);
        long delivered = watcher.openRevision == 0 ? next - 1 : Math.min(next, watcher.openRevision) - 1;
        return Math.min(delivered, machine.revision());
    }

    private boolean isSynced(Watcher watcher) {
        return watcher.group == live
                && live.main > machine.revision()
                && watcher.openRevision == 0
                && watcher.startMain <= machine.revision() + 1;
    }

    /** Ends a connection's watches. They count until {@link #dropClosed} has reached them. */
    public void onDisconnected(long connectionId) {
        WatchSession session = sessions.remove(connectionId);
        if (session != null) {
            session.isClosed = true;
            catchUp.remove(session);
            awaitingDrop.addAll(session.all());
        }
    }

    /** Call it in every cycle. To drop all watches of a large client at once would delay heartbeats. */
    public int dropClosed() {
        int count = Math.min(DROPS_MAX, awaitingDrop.size());
        for (int i = 0; i < count; i++) {
            Watcher watcher = awaitingDrop.remove();
            if (watcher.group != null) { // a compaction may have ended it
                drop(watcher);
            }
            catchUp.remove(watcher.session); // its unsynced watchers may have stalled it again
        }
        return count;
    }

    /** Ends the watches whose owners have lost read permission. Precedes every delivery. */
    private void endUnauthorized() {
        if (!machine.auth().isEnabled() || authorizedAt == machine.auth().changeCount()) {
            return;
        }
        for (WatchSession session : sessions.values().toArray(new WatchSession[0])) {
            for (Watcher watcher : session.all()) {
                ApiError denial = machine.authorizer().checkOpenWatch(watcher.owner, watcher.key, rangeEnd(watcher));
                if (denial != null) {
                    end(watcher, 0, denial.text());
                }
            }
        }
        authorizedAt = machine.auth().changeCount();
    }

    /** Ends the selector watches whose index was dropped. */
    private void endUnindexed() {
        IndexCatalog catalog = machine.indexes().catalog();
        if (selectorWatchCount == 0 || indexedAt == catalog.changeCount()) {
            return;
        }
        for (WatchSession session : sessions.values().toArray(new WatchSession[0])) {
            for (Watcher watcher : session.all()) {
                Index index = watcher.selection == null ? null : watcher.selection.index();
                if (index != null && !catalog.exists(index.createdIndex())) {
                    end(watcher, 0, WatchCancelCause.INDEX_DROPPED, ApiError.INDEX_DROPPED.text(index.name()));
                }
            }
        }
        indexedAt = catalog.changeCount();
    }

    /** The watch's range end as a request states it. */
    private static byte[] rangeEnd(Watcher watcher) {
        if (watcher.end == null) {
            return new byte[0];
        }
        return watcher.end.length == 0 ? FIRST_KEY : watcher.end;
    }

    /** Cancels the watches that require a leader, because there is none. */
    public void endLeaderless() {
        endAll(true, ApiError.NO_LEADER.text());
    }

    /** Ends all watches: this member cannot serve them any more, others may. */
    public void endAll(ApiError reason) {
        endAll(false, reason.text());
    }

    private void endAll(boolean wantLeaderOnly, String reason) {
        for (WatchSession session : sessions.values().toArray(new WatchSession[0])) {
            for (Watcher watcher : session.all()) {
                if (watcher.options.requireLeader() || !wantLeaderOnly) {
                    end(watcher, 0, reason);
                }
            }
        }
    }

    // ---- the duty cycle

    /**
     * Delivers applied events to synced watchers. Events that closely follow a delivery are batched for
     * {@link #restingNs}, because a send costs more than many events in one frame.
     */
    public int deliver(long nowNs) {
        endUnauthorized();
        endUnindexed();
        if (sessionsBehind() == 0) {
            pool.clear(); // every connection has been given its events
        }
        long end = machine.revision() + 1;
        if (live.main == end && live.open.isEmpty() && awaitingProgress.isEmpty()) {
            return 0;
        }
        int steps = restingNs(nowNs) > 0 ? 0 : deliverNow(nowNs);
        return steps + notifyProgress(nowNs);
    }

    /** How long pending events will still be batched; 0 if there are none. */
    public long restingNs(long nowNs) {
        return live.main == machine.revision() + 1 ? 0 : Math.max(0, restNs - (nowNs - handedOutNs));
    }

    /** Like {@link #deliver}, without batching. */
    public int deliverNow(long nowNs) {
        endUnauthorized();
        long end = machine.revision() + 1;
        int steps = 0;
        dispatcher.takeServedCount(); // discard the count of unsynced watchers, which have their own budget
        int bytes = 0;
        while (live.main < end && steps < LIVE_STEPS_MAX && bytes < LIVE_BYTES_MAX) {
            leaveCompacted(live);
            if (live.count() == 0) {
                live.moveTo(end, 0);
            } else if (live.main < end) {
                int stepBytes = dispatcher.step(live, end, 0, nowNs);
                if (stepBytes == 0) {
                    break;
                }
                bytes += stepBytes;
            }
            steps++;
        }
        if (!live.open.isEmpty()) {
            dispatcher.closeOpen(live);
        }
        if (steps > 0) {
            handedOutNs = nowNs;
            restNs = live.main < end
                    ? 0
                    : Math.min(limits.restNsPerConnection * dispatcher.takeServedCount(), limits.restNsMax);
        }
        return steps;
    }

    /** Serves unsynced watchers with about {@code bytesMax} of events; returns 0 if none can be served now. */
    public int catchUp(int bytesMax, long nowNs) {
        endUnauthorized();
        return catchUp.doWork(dispatcher, bytesMax, nowNs);
    }

    /** Sends progress notifications to idle synced watches. */
    private int notifyProgress(long nowNs) {
        if (live.main <= machine.revision()) {
            return 0; // events are being batched, so due notifications wait
        }
        int workCount = 0;
        while (!awaitingProgress.isEmpty()
                && nowNs - awaitingProgress.peek().progressNs >= limits.progressIntervalNs
                && workCount < PROGRESS_STEPS_MAX) {
            Watcher watcher = awaitingProgress.poll();
            workCount++;
            if (watcher.group == null) {
                continue;
            }
            boolean wasQuiet = nowNs - watcher.sentNs >= limits.progressIntervalNs;
            if (wasQuiet && isSynced(watcher) && output.hasCapacity(watcher.session.connectionId)) {
                replies.progress(
                        watcher.session.connectionId, WatchReplies.PUSHED, machine.revision(), watcher.watchId, true);
                watcher.sentNs = nowNs;
            }
            watcher.progressNs = nowNs;
            awaitingProgress.add(watcher);
        }
        return workCount;
    }

    /**
     * Advances a group whose next events are compacted and no longer in the event log, cancelling the watches that
     * needed them.
     */
    private void leaveCompacted(WatcherGroup group) {
        if (group.hasSelectors() && group.main <= machine.historyBegin()) {
            endSelectorsWithoutHistory(group);
        }
        long compactRevision = group.isLive() ? machine.historyBegin() : machine.compactRevision();
        if (group.main > compactRevision || log.has(group.main)) {
            return;
        }
        if (group.main < compactRevision) {
            endCompacted(group, compactRevision);
            group.moveTo(compactRevision, 0);
        }
        // Nothing was changed at this revision where a state was imported, or restored with later revisions.
        long next = history.firstFrom(compactRevision);
        if (next > compactRevision) {
            group.moveTo(next, 0);
        }
    }

    /** The event log may still have their next events, but the versions that those replaced are gone. */
    private void endSelectorsWithoutHistory(WatcherGroup group) {
        for (int i = group.count() - 1; i >= 0; i--) {
            Watcher watcher = group.member(i);
            if (watcher.selection != null && watcher.startMain <= machine.historyBegin()) {
                end(watcher, machine.compactRevision() + 1, COMPACTED);
            }
        }
    }

    private void endCompacted(WatcherGroup group, long compactRevision) {
        for (int i = group.count() - 1; i >= 0; i--) {
            Watcher watcher = group.member(i);
            if (watcher.startMain < compactRevision) {
                end(watcher, compactRevision + (watcher.selection == null ? 0 : 1), COMPACTED);
            }
        }
    }

    private void end(Watcher watcher, long compactRevision, String reason) {
        end(watcher, compactRevision, WatchCancelCause.OTHER, reason);
    }

    private void end(Watcher watcher, long compactRevision, WatchCancelCause cause, String reason) {
        drop(watcher);
        WatchSession session = watcher.session;
        session.remove(watcher);
        replies.canceled(
                session.connectionId,
                WatchReplies.PUSHED,
                machine.revision(),
                watcher.watchId,
                compactRevision,
                cause,
                reason);
    }

    private void drop(Watcher watcher) {
        watcher.group.remove(watcher);
        watchCount--;
        watcher.quota.count--;
        selectorWatchCount -= watcher.selection == null ? 0 : 1;
        watcher.session.holder.releaseWatch(bytesOf(watcher.key, watcher.end, watcher.selection));
        if (watchCount == 0) {
            log.end();
        }
    }
}
