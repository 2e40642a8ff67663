package io.stele.node.watch;

import io.stele.protocol.LongBuffer;
import io.stele.protocol.codec.EventFlagsEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.ReplyFlagsEncoder;
import io.stele.protocol.codec.WatchEventsEncoder;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import java.nio.ByteOrder;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes a match list as frames. Consecutive events for the same watchers share a frame, across revisions.
 *
 * <pre>
 *   matches: e1 A  e1 B  e2 A  e2 B  e3 B
 *   frames:  WatchEvents{A, B} e1 e2      WatchEvents{B} e3
 * </pre>
 *
 * <p>A frame is flagged as a fragment if one of its watchers has further events in its last revision. That revision
 * stays open for its watchers until they get an unflagged frame or a later revision. A frame that starts with the rest
 * of a revision ends with that revision; otherwise every frame could be a fragment.
 *
 * <p>Events that are long, or that many connections may need, go into the {@link SharedPool} under their first event.
 * A later frame that starts with the same events takes them from there, and ends where they end.
 */
final class FrameWriter {
    /** Every event of the match list was sent. */
    static final int ALL_SENT = -1;

    /** Watchers named in one frame; more of them get frames of their own. */
    private static final int TARGETS_MAX = 4096;

    private static final int FIRST_LENGTH = 128 * 1024;
    private static final int KEPT_LENGTH = 2 * LongBuffer.HEAP_LENGTH_MAX;
    private static final long NONE = -1;

    /** Events that fill less than this part of a frame are cheaper to copy than to share. */
    private static final int SHARED_FRACTION = 32;

    /** {@link SharedBytes#contents}: the index of {@link #previousAfter}, which two numbers per event follow. */
    private static final int PREVIOUS_AFTER = 0;

    private final WatchOutput output;
    private final SharedPool pool;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WatchEventsEncoder events = new WatchEventsEncoder();
    /** A frame is sent when the next event would make it longer; an event is never cut. */
    private final int frameBytes;

    private MutableDirectBuffer frame = new ExpandableDirectByteBuffer(FIRST_LENGTH);
    private int length;
    private int headLength;

    private WatcherGroup group;
    private MatchList matches;
    private EventBatch batch;
    private boolean withPrevious;
    /** The batch ends within this revision. */
    private long incompleteMain;

    private int runFrom;
    private int runTo;
    private int runEvents;
    /** The revision that a watcher of the run has received in part; else {@link #NONE}. */
    private long runRestOf;

    /** The run's events if the pool has them already; else null, and they are in {@link #frame}. */
    private SharedBytes runShared;

    private int lastEvent;
    private boolean hasManyReceivers;

    FrameWriter(WatchOutput output, SharedPool pool, int frameBytes) {
        this.output = output;
        this.pool = pool;
        this.frameBytes = frameBytes;
    }

    /** Sets whether many connections may need the events of the next calls. */
    void hasManyReceivers(boolean value) {
        hasManyReceivers = value;
    }

    /** Whether the session's next frame would be refused for the same reason as its last. */
    boolean mustWait(WatchSession session) {
        session.awaitsPacing = session.awaitsPacing && output.isPacing(session.connectionId);
        session.awaitsMemory = session.awaitsMemory && !pool.hasCapacity();
        return session.awaitsPacing || session.awaitsMemory;
    }

    /**
     * Sends a match list's events of a batch, up to but excluding {@code endEvent}. Returns the first match that could
     * not be sent, or {@link #ALL_SENT}.
     */
    int write(WatcherGroup forGroup, WatchSession session, boolean previous, EventBatch of, int endEvent, long nowNs) {
        group = forGroup;
        matches = previous ? session.withPrevious : session.plain;
        batch = of;
        withPrevious = previous;
        incompleteMain = batch.isLast(endEvent - 1) ? NONE : batch.main(endEvent - 1);
        long countedMain = NONE;
        runEvents = 0;
        int i = 0;
        while (i < matches.count()) {
            int event = matches.event(i);
            int next = Math.min(matches.endOfEvent(i), i + TARGETS_MAX);
            if (runEvents > 0 && !goesOn(i, next, event) && !endRun(session, nowNs)) {
                return runFrom;
            }
            if (!batch.isOnly(event) && batch.main(event) != countedMain) {
                countedMain = batch.main(event);
                countPending(i, countedMain);
            }
            if (runEvents == 0) {
                beginRun(i, next);
                if (runShared == null && mustWaitForMemory(lengthOf(event))) {
                    session.awaitsMemory = true;
                    return runFrom;
                }
            }
            append(event, i, next);
            i = next;
        }
        return runEvents == 0 || endRun(session, nowNs) ? ALL_SENT : runFrom;
    }

    /** Tells a watcher that its open revision is complete; false if the connection is full. */
    boolean close(Watcher watcher) {
        begin(1);
        putId(0, watcher.watchId);
        finish(watcher.openRevision, 0, false);
        if (!output.send(watcher.session.connectionId, frame, 0, length)) {
            return false;
        }
        watcher.openRevision = 0;
        return true;
    }

    /** Counts each watcher's events of a revision; those of one revision are adjacent in the match list. */
    private void countPending(int from, long main) {
        int to = from;
        while (to < matches.count() && batch.main(matches.event(to)) == main) {
            matches.watcher(to++).pendingCount = 0;
        }
        for (int i = from; i < to; i++) {
            matches.watcher(i).pendingCount++;
        }
    }

    private boolean goesOn(int from, int to, int event) {
        if (runShared != null) {
            return runEvents < eventCount(runShared);
        }
        return mayJoin(from, to, event) && length + lengthOf(event) <= frameBytes;
    }

    private boolean mayJoin(int from, int to, int event) {
        return (runRestOf == NONE || runRestOf == batch.main(event)) && matches.isSame(runFrom, runTo, from, to);
    }

    /** The rest of a revision does not wait, because the streams that hold the memory may be waiting for its end. */
    private boolean mustWaitForMemory(int eventLength) {
        return eventLength > frameBytes && runRestOf == NONE && !pool.hasCapacity();
    }

    private int lengthOf(int event) {
        return batch.wireLength(event) + (withPrevious ? batch.previousLength(event) : 0);
    }

    private void beginRun(int from, int to) {
        runFrom = from;
        runTo = to;
        runRestOf = NONE;
        long main = batch.main(matches.event(from));
        begin(to - from);
        for (int i = from; i < to; i++) {
            putId(i - from, matches.watcher(i).watchId);
            if (matches.watcher(i).openRevision == main) {
                runRestOf = main;
            }
        }
        SharedBytes candidate = pool.find(sharedKey());
        runShared = candidate != null && startsRun(candidate) ? candidate : null;
    }

    private long sharedKey() {
        return 31 * (31 * (batch.main(matches.event(runFrom)) << Short.SIZE) + subAndFlags(runFrom)) + previousAfter();
    }

    /** The run's events after this revision have previous values; {@link #NONE} if none was requested. */
    private long previousAfter() {
        return withPrevious ? Math.max(batch.compactRevision(), batch.main(matches.event(runFrom)) - 1) : NONE;
    }

    private long subAndFlags(int match) {
        return (long) batch.sub(matches.event(match)) << Byte.SIZE | Byte.toUnsignedLong(matches.flags(match));
    }

    private static int eventCount(SharedBytes shared) {
        return shared.contents().length / 2;
    }

    /** Whether the run could start with exactly these events. */
    private boolean startsRun(SharedBytes shared) {
        long[] contents = shared.contents();
        int from = runFrom;
        for (int at = PREVIOUS_AFTER + 1; at < contents.length; at += 2) {
            if (from == matches.count()) {
                return false;
            }
            int event = matches.event(from);
            int to = Math.min(matches.endOfEvent(from), from + TARGETS_MAX);
            if (contents[at] != batch.main(event)
                    || contents[at + 1] != subAndFlags(from)
                    || !mayJoin(from, to, event)) {
                return false;
            }
            from = to;
        }
        return contents[PREVIOUS_AFTER] == previousAfter();
    }

    /** Moves the run's events to the pool if that is worthwhile and possible; else returns null. */
    private SharedBytes share() {
        int eventsLength = length - headLength;
        boolean isWorthwhile =
                eventsLength > frameBytes || (hasManyReceivers && eventsLength >= frameBytes / SHARED_FRACTION);
        if (!isWorthwhile || !pool.hasCapacity()) {
            return null;
        }
        long[] contents = new long[1 + 2 * runEvents];
        contents[PREVIOUS_AFTER] = previousAfter();
        for (int i = 0; i < runEvents; i++) {
            int match = runFrom + i * (runTo - runFrom);
            contents[1 + 2 * i] = batch.main(matches.event(match));
            contents[2 + 2 * i] = subAndFlags(match);
        }
        return pool.add(sharedKey(), contents, frame, headLength, eventsLength);
    }

    private void append(int event, int from, int to) {
        if (runShared == null) {
            encode(event, from);
        }
        if (!batch.isOnly(event)) {
            for (int i = from; i < to; i++) {
                matches.watcher(i).pendingCount--;
            }
        }
        lastEvent = event;
        runEvents++;
    }

    private void encode(int event, int from) {
        int previousLength = withPrevious ? batch.previousLength(event) : 0;
        frame = LongBuffer.expanded(frame, length, batch.wireLength(event) + previousLength);
        frame.putBytes(length, batch.buffer(), batch.wireOffset(event), batch.wireLength(event));
        byte addedFlags = EventFlagsEncoder.previous(matches.flags(from), previousLength > 0);
        if (addedFlags != 0) {
            int flagsAt = length + EventRecordDescriptor.WIRE_FLAGS;
            frame.putByte(flagsAt, (byte) (frame.getByte(flagsAt) | addedFlags));
        }
        length += batch.wireLength(event);
        if (previousLength > 0) {
            frame.putBytes(length, batch.previousBuffer(), batch.previousOffset(event), previousLength);
            length += previousLength;
        }
    }

    private boolean send(WatchSession session) {
        SharedBytes shared = runShared == null ? share() : runShared;
        if (shared == null) {
            return output.send(session.connectionId, frame, 0, length);
        }
        session.awaitsPacing = !output.send(session.connectionId, frame, headLength, shared);
        return !session.awaitsPacing;
    }

    private boolean endRun(WatchSession session, long nowNs) {
        long main = batch.main(lastEvent);
        boolean isFragment = main == incompleteMain || (!batch.isOnly(lastEvent) && isAnyPending());
        finish(main, runEvents, isFragment);
        if (!send(session)) {
            return false;
        }
        runEvents = 0;
        for (int i = runFrom; i < runTo; i++) {
            Watcher watcher = matches.watcher(i);
            watcher.sentNs = nowNs;
            if (isFragment) {
                if (watcher.openRevision == 0) {
                    group.open.add(watcher);
                }
                watcher.openRevision = main;
            } else {
                watcher.openRevision = 0;
            }
        }
        return true;
    }

    private boolean isAnyPending() {
        for (int i = runFrom; i < runTo; i++) {
            if (matches.watcher(i).pendingCount > 0) {
                return true;
            }
        }
        return false;
    }

    private void begin(int idCount) {
        if (frame.capacity() > KEPT_LENGTH) {
            frame = new ExpandableDirectByteBuffer(FIRST_LENGTH);
        }
        events.wrapAndApplyHeader(frame, 0, header);
        int idsAt = events.limit() + WatchEventsEncoder.watchIdsHeaderLength();
        frame.putInt(events.limit(), idCount * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        headLength = idsAt + idCount * Long.BYTES;
        length = headLength;
    }

    private void putId(int i, long watchId) {
        int at = MessageHeaderEncoder.ENCODED_LENGTH
                + WatchEventsEncoder.BLOCK_LENGTH
                + WatchEventsEncoder.watchIdsHeaderLength();
        frame.putLong(at + i * Long.BYTES, watchId, ByteOrder.LITTLE_ENDIAN);
    }

    private void finish(long revision, int eventCount, boolean isFragment) {
        events.wrap(frame, MessageHeaderEncoder.ENCODED_LENGTH)
                .correlationId(0)
                .revision(revision)
                .raftTerm(output.raftTerm())
                .eventCount(eventCount)
                .fragment((short) (isFragment ? 1 : 0));
        frame.putByte(
                MessageHeaderEncoder.ENCODED_LENGTH + WatchEventsEncoder.flagsEncodingOffset(),
                ReplyFlagsEncoder.partial((byte) 0, true));
    }
}
