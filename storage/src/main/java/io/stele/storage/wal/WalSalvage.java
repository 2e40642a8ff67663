package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Salvages the intact prefix of a log that {@link Wal#open} rejects, for a member whose peers hold the lost entries.
 *
 * <ol>
 *   <li>{@link #examine} only reads. It determines the last entry from every header that is still readable. The caller
 *       must persist that entry as its vote floor before the next step.
 *   <li>{@link #cut} discards everything from the first damage on, so that the log can be opened. A crash leaves a log
 *       that is either rejected again or already truncated.
 * </ol>
 */
public final class WalSalvage {
    /** Returned by {@link #lastIndex} when no readable header shows where the log ended. */
    public static final long UNKNOWN = Long.MAX_VALUE / 2;

    /** The entries before the first damage, which {@link #cut} keeps. */
    public record Prefix(long firstIndex, long lastIndex, long lastTerm) {}

    private final FileStore store;
    private final Checksum checksum = new Checksum();
    private long wholeGeneration = -1;
    private int wholeOffset;
    private Prefix prefix = new Prefix(1, 0, 0);
    private long lastIndex;
    private long lastTerm;
    private long knownTo;
    private boolean blind;

    private WalSalvage(FileStore store) {
        this.store = store;
    }

    /** Examines the log of a directory that no node has open. */
    public static WalSalvage examine(FileStore store) {
        WalSalvage salvage = new WalSalvage(store);
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            salvage.examine(opened);
        } finally {
            CloseHelper.closeAll(opened);
        }
        return salvage;
    }

    /** Visits every intact entry, also those after damage and those that were truncated, in no certain order. */
    public static void forEachEntry(FileStore store, Consumer<EntryView> visitor) {
        WalSalvage salvage = new WalSalvage(store);
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            store.list().stream()
                    .map(WalDescriptor::generation)
                    .filter(generation -> generation >= 0)
                    .map(generation -> salvage.open(generation, opened))
                    .filter(Objects::nonNull)
                    .forEach(segment -> salvage.visitEntries(segment, visitor));
        } finally {
            CloseHelper.closeAll(opened);
        }
    }

    private void visitEntries(WalSegment segment, Consumer<EntryView> visitor) {
        EntryView entry = new EntryView();
        int last = segment.capacity() - WalDescriptor.RECORD_HEADER_LENGTH;
        int at = segment.nextWritten(WalDescriptor.SEGMENT_HEADER_LENGTH, last);
        for (; at <= last; at = segment.nextWritten(at + WalDescriptor.ALIGNMENT, last)) {
            if (segment.valid(at, checksum) && WalDescriptor.kind(segment.buffer(), at) == WalDescriptor.KIND_ENTRY) {
                entry.wrap(segment.buffer(), at);
                visitor.accept(entry);
            }
        }
    }

    private void examine(List<AutoCloseable> opened) {
        HeaderRing ring = HeaderRing.openExisting(store, checksum);
        if (ring != null) {
            opened.add(ring);
            ring.forEach(checksum, this::see);
        }
        List<WalSegment> beginning = new ArrayList<>();
        boolean isWhole = true;
        long newest = -1;
        long newestUnreadable = -1;
        for (String name : store.list()) {
            long generation = WalDescriptor.generation(name);
            if (generation < 0) {
                continue;
            }
            WalSegment segment = open(generation, opened);
            isWhole &= segment != null && (newest < 0 || generation == newest + 1);
            newest = generation;
            if (segment == null) {
                newestUnreadable = generation;
            } else {
                seeHeaders(segment);
            }
            if (isWhole) {
                beginning.add(segment);
            }
        }
        // The ring is written after the records, so an unreadable segment may hold entries beyond the last known one.
        blind = WalDescriptor.generation(knownTo) <= newestUnreadable || lastTerm == 0;
        findWhole(beginning);
    }

    private WalSegment open(long generation, List<AutoCloseable> opened) {
        try {
            WalSegment segment = WalSegment.open(store, generation, false, checksum);
            opened.add(segment);
            return segment;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT) {
                throw e;
            }
            return null;
        }
    }

    private void findWhole(List<WalSegment> beginning) {
        if (beginning.isEmpty()) {
            return;
        }
        WalScanner scanner = new WalScanner(beginning, null);
        scanner.scan();
        if (scanner.begun()) {
            wholeGeneration = WalDescriptor.generation(scanner.endPosition());
            wholeOffset = WalDescriptor.offset(scanner.endPosition());
            EntryIndex entries = scanner.entries();
            prefix = new Prefix(entries.firstIndex(), entries.lastIndex(), entries.lastTerm());
        }
    }

    private void seeHeaders(WalSegment segment) {
        int last = segment.capacity() - WalDescriptor.RECORD_HEADER_LENGTH;
        for (int at = WalDescriptor.SEGMENT_HEADER_LENGTH; at <= last; at += WalDescriptor.ALIGNMENT) {
            if (segment.validHeader(at, checksum)) {
                see(
                        segment.position(at),
                        WalDescriptor.index(segment.buffer(), at),
                        WalDescriptor.term(segment.buffer(), at));
            }
        }
    }

    private void see(long position, long index, long term) {
        knownTo = Math.max(knownTo, position);
        if (term > lastTerm || (term == lastTerm && index > lastIndex)) {
            lastTerm = term;
            lastIndex = index;
        }
    }

    public Prefix prefix() {
        return prefix;
    }

    /** An upper bound on the index at which the log ended; {@link #UNKNOWN} if there is none. */
    public long lastIndex() {
        return blind ? UNKNOWN : lastIndex;
    }

    /** The highest term in any readable header. */
    public long lastTerm() {
        return lastTerm;
    }

    /**
     * Truncates the log to its intact prefix, if any. Deletes the newest files first, so that a crash leaves no gap.
     */
    public void cut() {
        List<String> names = new ArrayList<>();
        for (String name : store.list()) {
            if (WalDescriptor.generation(name) > wholeGeneration) {
                names.add(name);
            }
        }
        for (int i = names.size() - 1; i >= 0; i--) {
            store.delete(names.get(i));
        }
        if (wholeGeneration >= 0) {
            fillWithZeros(WalDescriptor.segmentName(wholeGeneration));
        }
        if (store.exists(HeaderRing.NAME)) {
            store.delete(HeaderRing.NAME);
        }
    }

    private void fillWithZeros(String name) {
        try (StoredFile file = store.open(name)) {
            WalSegment.fillWithZeros(file, wholeOffset, file.length());
            file.sync();
        }
    }
}
