package io.stele.node;

import io.stele.machine.ApplyBatch;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.node.diagnostics.Diagnostics;
import io.stele.node.leadership.DiskHealth.ApplyWait;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.platform.CycleTime;
import io.stele.node.read.ViewPublisher;
import io.stele.node.snapshot.BackupHooks;
import io.stele.node.state.EntryFetches;
import io.stele.node.state.StateStore;
import io.stele.node.write.Completions;
import io.stele.protocol.Crc32c;
import io.stele.protocol.LongBuffer;
import io.stele.storage.wal.EntryView;
import java.util.Arrays;
import org.agrona.concurrent.NanoClock;

/** Applies committed entries in slices, between which the node keeps serving. A WAL replay is a series of slices. */
final class Applier {
    private static final int ENTRIES_PER_CYCLE = 1024;

    /** Limits wasted work: reading an entry may verify it, and entries that the slice does not reach are read again. */
    private static final int READ_AHEAD_BYTES_MAX = 64 * 1024;

    private final ReplicatedLog log;
    private final StateStore state;
    private final Completions completions;
    private final ViewPublisher views;
    private final CycleTime time;
    private final Diagnostics diagnostics;
    private final BackupHooks backup;
    private final Runnable betweenLongSteps;
    private final EntryFetches fetches;
    private final Crc32c crc = new Crc32c();

    /** The entries that this slice has read, by log index. */
    private final EntryView[] entries = new EntryView[ApplyBatch.ANNOUNCED_MAX];

    private long committedTo;
    private ApplyWait wait = ApplyWait.NONE;
    private long waitCountedNs;

    /** {@code betweenLongSteps}: keeps heartbeats going while a long entry or reply is copied. */
    Applier(
            ReplicatedLog log,
            StateStore state,
            Completions completions,
            ViewPublisher views,
            CycleTime time,
            Diagnostics diagnostics,
            BackupHooks backup,
            Runnable betweenLongSteps) {
        this.backup = backup;
        this.betweenLongSteps = betweenLongSteps;
        this.log = log;
        this.state = state;
        this.completions = completions;
        this.views = views;
        this.time = time;
        this.diagnostics = diagnostics;
        Arrays.setAll(entries, i -> new EntryView());
        fetches = new EntryFetches(log, state, time);
        committedTo = state.machine().appliedIndex();
    }

    /** What the next committed entry waited for in the last duty cycle. */
    ApplyWait waitingFor() {
        return wait;
    }

    private void countWait() {
        if (wait != ApplyWait.NONE) {
            completions.onDiskWait(Math.max(0, time.nanoTime() - waitCountedNs));
        }
        waitCountedNs = time.nanoTime();
    }

    void onCommitted(long logIndex) {
        countWait();
        committedTo = Math.max(committedTo, logIndex);
        completions.onCommitted(logIndex, time.nanoTime());
    }

    /** Starts the disk reads of the entries that were appended. Not during an apply. */
    int fetchAhead() {
        return state.isFenced() ? 0 : fetches.doWork();
    }

    /** {@code onFsync} runs between two entries, so that an acknowledgement does not wait for the slice. */
    int doWork(Runnable onFsync) {
        countWait();
        wait = ApplyWait.NONE;
        if (state.isFenced()) {
            return 0;
        }
        long from = state.machine().appliedIndex() + 1;
        long to = Math.min(committedTo, from + ENTRIES_PER_CYCLE - 1);
        if (to < from) {
            return 0;
        }
        try {
            return applySlice(from, to, onFsync);
        } finally {
            state.batch().end();
        }
    }

    private int applySlice(long from, long to, Runnable onFsync) {
        long readTo = from - 1;
        NanoClock clock = time.source();
        long beganNs = clock.nanoTime();
        long next = from;
        long nowNs = beganNs;
        for (; next <= to && (next == from || !time.quota().isUsedUpByApplies(beganNs, nowNs)); next++) {
            if (!fetches.isReady(next)) {
                wait = ApplyWait.READ;
                break; // a reader thread wakes the node
            }
            long entryBeganNs = nowNs;
            if (next > readTo) {
                readTo = readAhead(next, to);
            }
            EntryView entry = entry(next);
            if (!state.isReadyFor(entry.length())) {
                wait = ApplyWait.WRITE;
                break;
            }
            verify(next, entry);
            if (!log.durableCommit().prepare(next, entry, committedTo)) {
                wait = ApplyWait.COMMIT_INDEX;
                break;
            }
            boolean isAwaited = apply(next, entry);
            nowNs = clock.nanoTime();
            completions.onApplyTook(nowNs - entryBeganNs);
            diagnostics.onApplied(next, entry, isAwaited, nowNs - entryBeganNs, nowNs);
            if (next < to && log.hasCompletedFsync()) {
                onFsync.run();
                nowNs = clock.nanoTime();
            }
        }
        log.onApplied(next - 1);
        return (int) (next - from);
    }

    /** Reads one entry or more, and announces them to the batch. Returns the index of the last. */
    private long readAhead(long from, long to) {
        ApplyBatch batch = state.batch();
        long next = from;
        for (long bytes = 0; next <= to && next - from < entries.length && bytes < READ_AHEAD_BYTES_MAX; next++) {
            EntryView entry = entry(next);
            log.read(next, entry);
            batch.announce(entry.type(), entry.buffer(), entry.offset(), entry.length());
            bytes += entry.length();
        }
        batch.begin();
        return next - 1;
    }

    private EntryView entry(long logIndex) {
        return entries[(int) (logIndex % ApplyBatch.ANNOUNCED_MAX)];
    }

    /** The payload of a long put is not read here: its checksum goes with the value, and is verified on each read. */
    private void verify(long logIndex, EntryView entry) {
        if (entry.length() > LongBuffer.HEAP_LENGTH_MAX) {
            betweenLongSteps.run();
        }
        boolean isCarried =
                state.machine().checks().carriesChecksum(entry.type(), entry.buffer(), entry.offset(), entry.length());
        log.verifyCopy(logIndex, isCarried ? entry.crc() : crc.of(entry.buffer(), entry.offset(), entry.length()));
    }

    /** Returns whether a client of this member waited for the entry. */
    private boolean apply(long logIndex, EntryView entry) {
        boolean isLong = entry.length() > LongBuffer.HEAP_LENGTH_MAX;
        ReplyEncoder reply = completions.beforeApply(logIndex, entry.term());
        state.apply(logIndex, entry, reply);
        views.publishState();
        backup.onApplied(state.machine());
        isLong |= reply != null && reply.length() > LongBuffer.HEAP_LENGTH_MAX;
        if (reply != null) {
            if (isLong) {
                betweenLongSteps.run();
            }
            completions.afterApply(entry, time.nanoTime());
        }
        if (isLong) {
            betweenLongSteps.run();
        }
        return reply != null;
    }
}
