package io.stele.node.watch;

import io.stele.machine.MachineView;
import io.stele.machine.history.HistoryReader;
import io.stele.transport.server.SharedPool;
import java.util.ArrayList;
import java.util.function.IntSupplier;

/**
 * Delivers events to watchers: reads a batch at a group's position, matches each event, and sends each connection its
 * frames. A watcher whose connection is full becomes unsynced at its first undelivered event. It costs nothing until
 * the connection has capacity, and then resumes from there.
 */
final class Dispatcher implements MatchHandler {
    /** Matches after which a step ends; bounds its time, and the memory of all sessions' match lists. */
    private static final int MATCHES_MAX = 16 * 1024;

    /**
     * A step for many connections may go on to this many matches for each, which cost about as much as its send. Else
     * each of thousands of connections would get a frame for every event.
     */
    private static final int MATCHES_PER_SESSION = 32;

    private static final int FAN_OUT_MATCHES_MAX = 256 * 1024;

    /** Parsing this many bytes for selector watches counts as one match. */
    private static final int PARSED_BYTES_PER_MATCH = 64;

    /** What a match costs, in bytes examined. */
    private static final int BYTES_PER_MATCH = 32;

    private static final int KEY_FIRST_LENGTH = 256;

    private final EventLog log;
    private final HistorySlices slices;
    private final WatchOutput output;
    private final FrameWriter writer;
    private final WatchCatchUp catchUp;
    private final IntSupplier unsyncedSessionCount;
    private final EventBatch batch;
    private final ColdEvents cold;
    private final int sharedReceiversMin;
    private final SelectorMatch selectors = new SelectorMatch();
    private final ArrayList<WatchSession> touched = new ArrayList<>();
    private byte[] key = new byte[KEY_FIRST_LENGTH];
    private long nowNs;
    private int matchCount;
    private long parsedBytes;
    private int servedCount;
    private boolean hasSent;

    private int event;
    private long main;
    private int sub;
    private boolean isDeletion;

    Dispatcher(
            EventLog log,
            HistorySlices slices,
            WatchLimits limits,
            WatchOutput output,
            SharedPool pool,
            WatchCatchUp catchUp,
            IntSupplier unsyncedSessionCount) {
        this.log = log;
        this.slices = slices;
        batch = new EventBatch(limits.batchEvents, limits.batchBytes);
        cold = new ColdEvents(limits);
        sharedReceiversMin = limits.sharedReceiversMin;
        this.output = output;
        this.catchUp = catchUp;
        this.unsyncedSessionCount = unsyncedSessionCount;
        writer = new FrameWriter(output, pool, limits.frameBytes);
    }

    /** Sets the history in which previous values are looked up. */
    void source(MachineView machine, HistoryReader history) {
        batch.source(machine, history);
        cold.source(machine, history);
    }

    /** Whether a step could send the session something. */
    boolean canServe(WatchSession session) {
        return output.hasCapacity(session.connectionId) && !writer.mustWait(session);
    }

    /**
     * Delivers one batch of the events from the group's position up to {@code (untilMain, untilSub)}, which must be
     * ahead of it. Returns its cost, in bytes examined; 0 if the group has to wait for the disk.
     */
    int step(WatcherGroup group, long untilMain, int untilSub, long cycleNs) {
        assert group.isBefore(untilMain, untilSub);
        nowNs = cycleNs;
        parsedBytes = 0;
        hasSent = false;
        if (log.has(group.main)) {
            log.fill(batch, group.main, group.sub, untilMain, untilSub);
        } else if (cold.isCold() && !slices.has(group.main, group.sub) && !cold.isSliceCached(group)) {
            return 0;
        } else {
            slices.at(group.main, group.sub).fill(batch, group.main, group.sub, untilMain, untilSub);
        }
        if (batch.count() == 0) {
            throw new IllegalStateException("no event at " + group.main + "." + group.sub);
        }
        if (cold.isCold() && !cold.arePreviousCached(group, batch)) {
            return 0;
        }
        int count = 0;
        long matchBytes;
        try {
            while (count < batch.count() && matchCount < matchesMax()) {
                match(group, count++);
            }
            matchBytes = (long) BYTES_PER_MATCH * matchCount;
            flush(group, count);
        } finally {
            forgetMatches();
        }
        return (int) Math.min(Integer.MAX_VALUE / 2, Math.max(batch.bytes() + parsedBytes, matchBytes));
    }

    private int matchesMax() {
        return Math.max(MATCHES_MAX, Math.min(MATCHES_PER_SESSION * touched.size(), FAN_OUT_MATCHES_MAX));
    }

    /** Whether the last step has sent a frame. */
    boolean hasSent() {
        return hasSent;
    }

    /** Connections that were sent events since the last call; one that was served in two steps counts twice. */
    int takeServedCount() {
        int count = servedCount;
        servedCount = 0;
        return count;
    }

    /** Discards the matches left by a failed read of a previous value, since the next step has another batch. */
    private void forgetMatches() {
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).plain.clear();
            touched.get(i).withPrevious.clear();
        }
        touched.clear();
        matchCount = 0;
    }

    private void match(WatcherGroup group, int number) {
        event = number;
        main = batch.main(number);
        sub = batch.sub(number);
        isDeletion = batch.isDeletion(number);
        int length = batch.keyLength(number);
        if (key.length < length) {
            key = new byte[2 * length];
        }
        batch.buffer().getBytes(batch.keyOffset(number), key, 0, length);
        selectors.onNextEvent();
        group.match(key, length, this);
        long parsed = selectors.takeParsedBytes();
        parsedBytes += parsed;
        matchCount += (int) (parsed / PARSED_BYTES_PER_MATCH);
    }

    @Override
    public void onMatch(WatcherList watchers) {
        int count = watchers.count();
        matchCount += count; // those that do not want the event take time too
        for (int i = 0; i < count; i++) {
            Watcher watcher = watchers.get(i);
            if (watcher.session.isClosed || Position.isBefore(main, sub, watcher.startMain, watcher.startSub)) {
                continue;
            }
            int flags = 0;
            if (watcher.selection != null) {
                flags = selectors.flags(watcher.selection, batch, event);
                matchCount++;
            }
            if (flags == SelectorMatch.IRRELEVANT || !watcher.wants(isDeletion || flags == SelectorMatch.LEFT)) {
                continue;
            }
            WatchSession session = watcher.session;
            MatchList matches = watcher.options.previous() ? session.withPrevious : session.plain;
            if (session.plain.count() == 0 && session.withPrevious.count() == 0) {
                touched.add(session);
            }
            matches.add(event, watcher, (byte) flags);
        }
    }

    /** Writes the matched events, and moves the group past them. */
    private void flush(WatcherGroup group, int endEvent) {
        servedCount += touched.size();
        writer.hasManyReceivers(touched.size() + unsyncedSessionCount.getAsInt() >= sharedReceiversMin);
        for (int i = 0; i < touched.size(); i++) {
            WatchSession session = touched.get(i);
            boolean hasCapacity = output.hasCapacity(session.connectionId);
            hasCapacity = write(group, session, false, endEvent, hasCapacity);
            write(group, session, true, endEvent, hasCapacity);
        }
        boolean isLast = batch.isLast(endEvent - 1);
        group.moveTo(batch.main(endEvent - 1) + (isLast ? 1 : 0), isLast ? 0 : batch.sub(endEvent - 1) + 1);
        closeOpen(group);
    }

    /** Returns whether the session still has capacity. */
    private boolean write(
            WatcherGroup group, WatchSession session, boolean previous, int endEvent, boolean hasCapacity) {
        MatchList matches = previous ? session.withPrevious : session.plain;
        if (matches.count() == 0) {
            return hasCapacity;
        }
        int unsent = hasCapacity ? writer.write(group, session, previous, batch, endEvent, nowNs) : 0;
        hasSent |= unsent != 0;
        if (unsent != FrameWriter.ALL_SENT) {
            for (int i = unsent; i < matches.count(); i++) {
                markUnsynced(group, matches.watcher(i), matches.event(i));
            }
        }
        matches.clear();
        return unsent == FrameWriter.ALL_SENT;
    }

    private void markUnsynced(WatcherGroup group, Watcher watcher, int firstUnsent) {
        if (watcher.group != group) {
            return; // unsynced since an earlier event
        }
        group.remove(watcher);
        watcher.startMain = batch.main(firstUnsent);
        watcher.startSub = batch.sub(firstUnsent);
        catchUp.stall(watcher);
    }

    /** Tells watchers with an open revision that it is complete. Those on a full connection are told later. */
    void closeOpen(WatcherGroup group) {
        ArrayList<Watcher> open = group.open;
        int kept = 0;
        for (int i = 0; i < open.size(); i++) {
            Watcher watcher = open.get(i);
            boolean isOpen = watcher.group == group && watcher.openRevision != 0;
            if (isOpen && (watcher.openRevision >= group.main || !writer.close(watcher))) {
                open.set(kept++, watcher);
            }
        }
        while (open.size() > kept) {
            open.remove(open.size() - 1);
        }
    }
}
