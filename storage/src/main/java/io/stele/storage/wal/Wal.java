package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * The write-ahead log: entries by consecutive index, in mapped segment files, made durable by group commit.
 *
 * <p>Threads, and what each may call:
 *
 * <pre>
 *   node thread    stage, append, flush, canAppend, read, term, firstIndex, lastIndex, appendedPosition,
 *                  truncateFrom, releaseTo, reset. Writes only to the page cache; never waits for the disk as
 *                  long as {@link #canAppend} returns true.
 *   sync thread    sync: makes all records flushed before the call durable (group commit). The node thread may
 *                  call it too, and then waits for a running fsync as well as for its own.
 *   pool thread    doWork: prepares the next segment, recycles released ones. May be the sync thread, but then a
 *                  commit may wait for a segment of zeros to reach the disk.
 * </pre>
 *
 * <p>The threads share one number each way: the node thread publishes the appended position, the sync thread the
 * durable one. Records below the appended position never change, which is why the sync thread may read them.
 *
 * <p>The first failed fsync is fatal: every later {@link #sync()} and {@link #append} fails too, because the contents
 * of the disk are unknown and a retry could falsely succeed. The node stops, and recovery determines what was written.
 */
public final class Wal implements AutoCloseable {
    /** {@link #term}: not in the log. */
    public static final long NO_TERM = -1;

    private static final int SEGMENTS_CAPACITY = 16;
    private static final int BATCH_LENGTH = 256 * 1024;
    private static final int STAGING_LENGTH = 1024 * 1024;

    /**
     * The end of a segment is reserved for the entries that are already in flight when {@link #awaitsSegment} turns
     * true.
     */
    private static final int LAST_PART = 16;

    /** The unit in which file systems usually write. */
    static final int DISK_BLOCK_BYTES = 4096;

    private final WalContext context;
    private final SegmentPool pool;
    private final HeaderRing ring;
    private final EntryIndex entries;
    private final Checksum checksum = new Checksum();
    /** A checksum allocates when it changes between buffers, so reads have their own. */
    private final Checksum readChecksum = new Checksum();

    private final WalSegment.Draft record = new WalSegment.Draft();

    /** Live segments by generation modulo length; {@code active} is the newest. */
    private WalSegment[] segments = new WalSegment[SEGMENTS_CAPACITY];

    private long oldestGeneration;
    private WalSegment active;

    /** Records that are appended but not written yet; they end at the tail. */
    private RecordBatch batch;

    /** {@link #batch} is one of these two: the records of {@link #stage}, or all others. */
    private final RecordBatch staged;

    private final RecordBatch copies;

    private int tail;

    /** The last segment that had no space for an entry while the next was being prepared. */
    private volatile long refusingGeneration = -1;

    private long digest;

    /** Written by the node thread after the bytes, read by the sync thread before it touches them. */
    private final AtomicLong appendedPosition = new AtomicLong();

    /** Written by the sync thread after a sync has succeeded. */
    private final AtomicLong durablePosition = new AtomicLong();

    /** End position of the last TRUNCATE record. */
    private long truncatedPosition;

    /** The segment that holds the durable position, set by the sync thread. Older ones may be released. */
    private volatile WalSegment syncSegment;

    /** Set when a segment is finished: the pool thread then syncs the header ring, off the commit path. */
    private volatile boolean headersDue;

    private long durableIndex;
    private long durableTerm;
    private volatile StorageException failure;

    /** An entry was found damaged by {@link #read}. */
    private boolean damaged;

    private Wal(WalContext context, SegmentPool pool, HeaderRing ring, EntryIndex entries) {
        this.context = context;
        this.pool = pool;
        this.ring = ring;
        this.entries = entries;
        staged = new RecordBatch(Math.min(context.segmentLength(), STAGING_LENGTH));
        copies = new RecordBatch(Math.min(context.segmentLength(), BATCH_LENGTH));
        batch = copies;
    }

    /** Opens or creates the log of a data directory. Every entry is durable when this returns. */
    public static Wal open(FileStore store, WalContext context) {
        context.conclude();
        return WalRecovery.open(store, context);
    }

    /** Whether a log uses a file of this name. */
    public static boolean isOwnFile(String name) {
        return WalDescriptor.generation(name) >= 0
                || name.equals(HeaderRing.NAME)
                || name.equals(WalDescriptor.SPARE_NAME);
    }

    /**
     * The files of a log, in the order in which to delete them. A crash then leaves a shorter log, and not a damaged
     * one: the headers that prove its length go first, and the segments follow from the newest on.
     */
    public static List<String> filesToDelete(FileStore store) {
        return store.list().stream()
                .filter(Wal::isOwnFile)
                .sorted(Comparator.comparing((String name) -> !name.equals(HeaderRing.NAME))
                        .thenComparing(Comparator.<String>comparingLong(WalDescriptor::generation)
                                .reversed()))
                .toList();
    }

    /** Creates an empty log, whose first segment starts with a BASE record. */
    static Wal begin(WalContext context, SegmentPool pool, HeaderRing ring, long salt) {
        Wal wal = new Wal(context, pool, ring, new EntryIndex());
        wal.digest = salt;
        wal.activate(pool.acquireFirst());
        wal.flush();
        wal.startSync(wal.active, wal.active.position(WalDescriptor.SEGMENT_HEADER_LENGTH));
        wal.sync();
        return wal;
    }

    /** Resumes a log at the end that recovery found, and syncs the records that are not known to be durable. */
    static Wal resume(WalContext context, SegmentPool pool, HeaderRing ring, WalScanner scanner) {
        Wal wal = new Wal(context, pool, ring, scanner.entries());
        wal.oldestGeneration = scanner.segments().get(0).generation();
        WalSegment syncSegment = null;
        for (WalSegment segment : scanner.segments()) {
            wal.addSegment(segment);
            if (segment.generation() == WalDescriptor.generation(scanner.evidence())) {
                syncSegment = segment;
            }
            wal.active = segment;
        }
        wal.tail = scanner.endOffset();
        wal.digest = scanner.endDigest();
        wal.appendedPosition.set(scanner.endPosition());
        wal.startSync(syncSegment, scanner.evidence());
        wal.writeControl(WalDescriptor.KIND_OPEN, wal.entries.lastIndex(), wal.entries.lastTerm());
        wal.sync();
        return wal;
    }

    private void startSync(WalSegment segment, long position) {
        syncSegment = segment;
        durablePosition.set(position);
        durableIndex = entries.lastIndex();
        durableTerm = entries.lastTerm();
    }

    /** True if an entry of this length can be appended without waiting for the disk. */
    public boolean canAppend(int length) {
        int frameLength = WalDescriptor.frameLength(length);
        return active.capacity() - tail >= frameLength || pool.isReady(frameLength);
    }

    /**
     * Whether the segment is almost full and the next one is still being prepared. New entries should wait, so that
     * {@link #append} need not. False on a full disk, where waiting would not help.
     */
    public boolean awaitsSegment() {
        boolean isAlmostFull = active.capacity() - tail < context.segmentLength() / LAST_PART;
        return (isAlmostFull || refusingGeneration == active.generation()) && pool.isPreparing();
    }

    /** Any thread: whether the next segment cannot be created despite free bytes, for lack of inodes or quota. */
    public boolean isSegmentRefused() {
        return pool.isRefused();
    }

    /**
     * Whether an entry should be taken now, behind {@code unwrittenBytes} of records that will be appended first. If
     * not, {@link #append} would have to create the segment that the pool thread is about to provide.
     */
    public boolean admits(int unwrittenBytes, int length) {
        if (canAppend(unwrittenBytes + length)) {
            return true;
        }
        if (pool.isPreparing()) {
            refusingGeneration = active.generation();
            return false;
        }
        return unwrittenBytes == 0; // the disk is full, or the entry is longer than a segment
    }

    /**
     * Node thread: whether {@link #doWork()} should be called soon, so that {@link #append} need not create a segment.
     */
    public boolean wantsWork() {
        return !pool.isReady(0);
    }

    /**
     * Appends the entry after {@link #lastIndex()}. It may be read at once; it is durable after a flush and a
     * subsequent {@link #sync()}. If the segment is full and no other is ready, this creates one, which is slow. On a
     * full disk it throws {@link Kind#NO_SPACE} and appends nothing.
     */
    public void append(long index, long term, byte type, DirectBuffer buffer, int offset, int length) {
        if (index != entries.lastIndex() + 1) {
            throw new IllegalArgumentException("cannot append " + index + " after " + entries.lastIndex());
        }
        if (length > context.entryLengthMax()) {
            throw new IllegalArgumentException(
                    "entry of " + length + " bytes is longer than " + context.entryLengthMax());
        }
        reserve(length);
        int at = buffer == staged.buffer() ? adopt(offset, length) : copy(buffer, offset, length);
        entries.onEntry(index, term, seal(at, WalDescriptor.KIND_ENTRY, type, index, term, length));
    }

    /** Whether {@link #stage} has space for a payload of this length. */
    public boolean canStage(int length) {
        return staged.hasSpace(WalDescriptor.frameLength(length));
    }

    /**
     * Copies and checksums the payload of an entry that may be appended later; returns its offset in {@link
     * #stagingBuffer()}. {@link #append} writes it from there without a copy. Staged payloads are appended in their
     * order; any may be left out.
     */
    public int stage(DirectBuffer payload, int offset, int length) {
        return staged.addPayload(payload, offset, length, checksum) + WalDescriptor.RECORD_HEADER_LENGTH;
    }

    public DirectBuffer stagingBuffer() {
        return staged.buffer();
    }

    /** Flushes, and frees the space of all staged payloads. */
    public void clearStaged() {
        flush();
        staged.clear();
    }

    /** Writes what was appended since the last call, in one go: the next {@link #sync()} makes it durable. */
    public void flush() {
        if (batch.isEmpty()) {
            return;
        }
        throwIfFailed();
        boolean isWritten = false;
        try {
            batch.writeTo(active, tail);
            isWritten = true;
        } catch (StorageException e) {
            failure = e;
            throw e;
        } finally {
            if (!isWritten) {
                forgetUnwritten();
            }
        }
        assert active.position(tail) > appendedPosition.get() : "a flush has overwritten published records";
        appendedPosition.setRelease(active.position(tail));
    }

    /** Drops unwritten entries after a failed write, so that the failed log can still be read. */
    private void forgetUnwritten() {
        batch.clear();
        long last = entries.lastIndex();
        while (entries.contains(last) && entries.position(last) >= appendedPosition.get()) {
            last--;
        }
        entries.onTruncate(last, term(last));
    }

    /** Position after the last record that was flushed. Grows across segments too; not a count of bytes. */
    public long appendedPosition() {
        return appendedPosition.get();
    }

    /** Index of the last entry; that of the entry before the first if there is none. */
    public long lastIndex() {
        return entries.lastIndex();
    }

    /** Index of the first entry that can be read; {@link #lastIndex()} + 1 if there is none. */
    public long firstIndex() {
        return entries.firstIndex();
    }

    /** Term of an entry, or of the one before the first; {@link #NO_TERM} for all others. */
    public long term(long index) {
        if (entries.contains(index)) {
            long position = entries.position(index);
            return WalDescriptor.term(segment(position).buffer(), WalDescriptor.offset(position));
        }
        return index == entries.firstIndex() - 1 ? entries.baseTerm() : NO_TERM;
    }

    /**
     * Points the view at an entry; false if the log does not hold it. An older entry may have been evicted from the
     * page cache and read back corrupted, so its checksum is verified on every read and a damaged entry is never
     * replicated. Damage stops the member; recovery handles it at the next start.
     */
    public boolean read(long index, EntryView view) {
        if (!entries.contains(index)) {
            return false;
        }
        long position = entries.position(index);
        WalSegment segment = segment(position);
        int offset = WalDescriptor.offset(position);
        boolean isFresh = segment == active && offset >= tail - context.freshBytes();
        if (!isFresh && !segment.holds(index, offset, readChecksum)) {
            throw damage(index, segment, offset);
        }
        view.wrap(segment.buffer(), offset);
        return true;
    }

    /** Verifies an entry that was just read, by the CRC32C that the caller has computed of its payload or of a copy. */
    public void verifyCopy(long index, int payloadCrc) {
        long position = entries.position(index);
        WalSegment segment = segment(position);
        int offset = WalDescriptor.offset(position);
        if (!segment.isHeaderIntact(offset, readChecksum)
                || WalDescriptor.payloadCrc(segment.buffer(), offset) != payloadCrc) {
            throw damage(index, segment, offset);
        }
    }

    private StorageException damage(long index, WalSegment segment, int offset) {
        damaged = true;
        return new StorageException(
                Kind.CORRUPT,
                segment.name() + " offset " + offset + ": entry " + index + " has been damaged since it was written");
    }

    /** Whether a read has found a damaged entry. */
    public boolean isDamaged() {
        return damaged;
    }

    /** Removes all entries from {@code index} on. Flushed already; durable with the next {@link #sync()}. */
    public void truncateFrom(long index) {
        if (index < entries.firstIndex()) {
            throw new IllegalArgumentException("cannot truncate from " + index + ": first is " + entries.firstIndex());
        }
        if (index <= entries.lastIndex()) {
            long term = term(index - 1);
            writeControl(WalDescriptor.KIND_TRUNCATE, index - 1, term);
            truncatedPosition = appendedPosition.get();
            entries.onTruncate(index - 1, term);
        }
    }

    /**
     * Empties the log, which then continues after (index, term): a snapshot has replaced the entries. Flushed already;
     * durable with the next {@link #sync()}.
     */
    public void reset(long index, long term) {
        writeControl(WalDescriptor.KIND_RESET, index, term);
        entries.onBase(index, term);
        releaseSegmentsBefore(active.generation());
    }

    /**
     * Releases the entries up to {@code index}. Only whole segments are freed, so {@link #firstIndex()} lags behind and
     * may decrease when the log is reopened.
     */
    public void releaseTo(long index) {
        releaseTo(index, 0);
    }

    /** Like {@link #releaseTo(long)}, but retains {@code keptBytes} of the log, rounded down to whole segments. */
    public void releaseTo(long index, long keptBytes) {
        if (durablePosition.get() < truncatedPosition) {
            return; // if a crash lost the TRUNCATE record, the log would begin after the released index
        }
        long keep = Math.min(index, entries.lastIndex()) + 1;
        if (keep < entries.firstIndex()) {
            pool.noteReleased(0); // the caller wants to retain entries that are already released
            return;
        }
        long generation =
                entries.contains(keep) ? WalDescriptor.generation(entries.position(keep)) : active.generation();
        long keptSegments = keptBytes / context.segmentLength();
        pool.noteReleased(releaseSegmentsBefore(Math.min(generation, active.generation() - keptSegments)));
        assert entries.firstIndex() <= keep : "entry " + keep + " was released before a checkpoint covered it";
    }

    private int releaseSegmentsBefore(long wanted) {
        long oldest = oldestGeneration;
        long generation = Math.min(wanted, syncSegment.generation());
        if (generation <= oldest) {
            return 0;
        }
        long first = entries.firstIndex();
        while (first <= entries.lastIndex() && WalDescriptor.generation(entries.position(first)) < generation) {
            first++;
        }
        entries.release(first, term(first - 1));
        while (oldestGeneration < generation) {
            int slot = slot(oldestGeneration);
            assert segments[slot] != active && segments[slot] != syncSegment : "a segment in use is recycled";
            pool.retire(segments[slot]);
            segments[slot] = null;
            oldestGeneration++;
        }
        return (int) (generation - oldest);
    }

    /** Bytes that the log's segments take on the disk. */
    public long lengthInBytes() {
        long length = 0;
        for (long generation = oldestGeneration; generation <= active.generation(); generation++) {
            length += segments[slot(generation)].capacity();
        }
        return length;
    }

    /**
     * Sync thread: makes the records flushed before the call durable and returns the index of the last entry. A
     * concurrent truncation may have removed that entry; compare {@link #durableTerm()} to detect this.
     */
    public synchronized long sync() {
        throwIfFailed();
        long target = appendedPosition.get();
        try {
            fsync(target);
        } catch (StorageException e) {
            failure = e;
            throw e;
        } catch (RuntimeException | InternalError e) {
            // InternalError: the JVM met a fault in the mapping.
            failure = new StorageException(Kind.IO, "cannot fsync the WAL: " + e, e);
            throw failure;
        }
        return durableIndex;
    }

    /** Sync thread: term of the entry whose index {@link #sync()} has returned. */
    public long durableTerm() {
        return durableTerm;
    }

    /**
     * Sync or pool thread: syncs the header ring, so that corruption of the newest entries is detected even after a
     * power failure. Call it when the log is idle; {@link #doWork} calls it once per segment.
     */
    public void syncHeaders() {
        throwIfFailed();
        headersDue = false;
        try {
            ring.sync();
        } catch (StorageException e) {
            failure = e;
            throw e;
        }
    }

    /** Pool thread: background work; returns the number of things done. */
    public int doWork() {
        int workCount = pool.doWork();
        if (headersDue) {
            syncHeaders();
            workCount++;
        }
        return workCount;
    }

    /**
     * Pool thread: whether {@link #doWork} is filling a new segment, and may rest. That is so while no entry waits for
     * it, and it is on course to be ready when the active segment is half full.
     */
    public boolean isFillingAhead() {
        long filledBytes = pool.filledBytes();
        long position = appendedPosition.get();
        return filledBytes > 0
                && refusingGeneration != WalDescriptor.generation(position)
                && filledBytes * syncSegment.capacity()
                        >= 2L * WalDescriptor.offset(position) * context.segmentLength();
    }

    /** Flushes, syncs and closes the files. No other thread may still be using the log. */
    @Override
    public void close() {
        try {
            if (failure == null) {
                flush();
                sync();
                syncHeaders();
            }
        } finally {
            closeFiles();
        }
    }

    /** Closes the files without a sync, so that the header ring gains no entry. */
    public void closeFiles() {
        for (long generation = oldestGeneration; generation <= active.generation(); generation++) {
            segments[slot(generation)].close();
        }
        CloseHelper.closeAll(pool, ring);
    }

    private void fsync(long target) {
        long position = durablePosition.get();
        if (position == target) {
            return;
        }
        WalSegment first = syncSegment;
        assert position < target : "the durable position " + position + " is beyond the appended one, " + target;
        assert first.generation() == WalDescriptor.generation(position) : "the fsync would skip a segment";
        WalSegment last = first;
        first.sync();
        while (last.generation() < WalDescriptor.generation(target)) {
            last = last.next();
            last.sync();
        }
        noteDurable(WalDescriptor.offset(position), target);
        assert syncSegment == last : "records count as durable in a segment that was not synced";
        durablePosition.set(target);
        if (last != first) {
            headersDue = true;
        }
    }

    /** Walks the records that have just become durable, and notes their headers. */
    private void noteDurable(int from, long target) {
        WalSegment segment = syncSegment;
        int offset = from;
        long writtenBytes = from % DISK_BLOCK_BYTES;
        long copiedBytes = 0;
        while (segment.position(offset) != target) {
            WalSegment next = segment.next();
            if (next != null && offset == segment.endOffset()) {
                segment = next;
                offset = WalDescriptor.SEGMENT_HEADER_LENGTH;
            } else {
                ring.note(segment, offset);
                durableIndex = WalDescriptor.index(segment.buffer(), offset);
                durableTerm = WalDescriptor.term(segment.buffer(), offset);
                int frameLength = WalDescriptor.frameLength(WalDescriptor.length(segment.buffer(), offset));
                offset += frameLength;
                writtenBytes += frameLength;
                copiedBytes += HeaderRing.SLOT_LENGTH;
            }
        }
        context.writes().add(DiskWrites.Cause.WAL, BitUtil.align(writtenBytes, DISK_BLOCK_BYTES) + copiedBytes);
        syncSegment = segment;
    }

    private void writeControl(byte kind, long index, long term) {
        reserve(0);
        seal(copy(null, 0, 0), kind, (byte) 0, index, term, 0);
        flush();
    }

    /** Rolls to a segment that has space for a payload of this length. */
    private void reserve(int length) {
        throwIfFailed();
        int frameLength = WalDescriptor.frameLength(length);
        while (active.capacity() - tail < frameLength) {
            roll(frameLength);
        }
    }

    /** Selects the batch of copies and adds a payload to it; returns the offset of its record there. */
    private int copy(DirectBuffer payload, int offset, int length) {
        int frameLength = WalDescriptor.frameLength(length);
        if (batch != copies || copies.isEmpty() || !copies.hasSpace(frameLength)) {
            flush();
            copies.makeSpace(frameLength);
            batch = copies;
        }
        return copies.addPayload(payload, offset, length, checksum);
    }

    /** Selects the batch of staged payloads; returns the offset of this payload's record there. */
    private int adopt(int payloadOffset, int length) {
        int at = payloadOffset - WalDescriptor.RECORD_HEADER_LENGTH;
        if (!staged.holdsPayload(at, length)) {
            throw new IllegalArgumentException("no payload of " + length + " bytes is staged at " + payloadOffset);
        }
        if (batch != staged || !staged.isNext(at)) {
            flush();
            batch = staged;
        }
        return at;
    }

    /** Completes the record at {@code at} of the selected batch; returns its position. */
    private long seal(int at, byte kind, byte type, long index, long term, int length) {
        record.kind = kind;
        record.type = type;
        record.index = index;
        record.term = term;
        record.previousDigest = digest;
        record.durablePosition = durablePosition.get();
        assert record.durablePosition <= active.position(tail) : "a record would overwrite durable ones";
        assert WalDescriptor.frameLength(length) <= active.capacity() - tail : "a record ends beyond allocated space";
        int offset = tail;
        digest = batch.seal(at, active, offset, record, checksum);
        tail += WalDescriptor.frameLength(length);
        return active.position(offset);
    }

    private void roll(int frameLength) {
        flush();
        WalSegment full = active;
        int end = tail;
        WalSegment next = pool.acquire(frameLength);
        assert next.generation() == full.generation() + 1 : "segment " + next.name() + " leaves a gap in the log";
        // The sync thread follows the link only after seeing a position beyond it, which flush() publishes after this.
        full.continueIn(next, end);
        activate(next);
    }

    private void activate(WalSegment segment) {
        if (active == null) {
            oldestGeneration = segment.generation();
        }
        addSegment(segment);
        active = segment;
        tail = WalDescriptor.SEGMENT_HEADER_LENGTH;
        seal(copy(null, 0, 0), WalDescriptor.KIND_BASE, (byte) 0, entries.lastIndex(), entries.lastTerm(), 0);
    }

    private void addSegment(WalSegment segment) {
        if (segment.generation() - oldestGeneration == segments.length) {
            WalSegment[] grown = new WalSegment[segments.length * 2];
            for (WalSegment old : segments) {
                grown[(int) old.generation() & (grown.length - 1)] = old;
            }
            segments = grown;
        }
        segments[slot(segment.generation())] = segment;
    }

    /** The segment that holds a position. Flushes first, so that the position can be read. */
    private WalSegment segment(long position) {
        flush();
        return segments[slot(WalDescriptor.generation(position))];
    }

    private int slot(long generation) {
        return (int) generation & (segments.length - 1);
    }

    private void throwIfFailed() {
        StorageException cause = failure;
        if (cause != null) {
            throw new StorageException(
                    cause.kind(), "the WAL is unusable after an earlier error: " + cause.getMessage(), cause);
        }
    }
}
