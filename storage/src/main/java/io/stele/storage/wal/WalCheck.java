package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.file.UnsupportedVersionException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Verifies every record of a log that no node has open, without changing anything. */
public final class WalCheck {
    private WalCheck() {}

    /**
     * The result of a check.
     *
     * @param problems one line each; empty if the log is intact
     * @param segmentCount segment files that hold records
     * @param recordCount valid records, up to the first problem
     * @param firstIndex index of the first entry; {@code lastIndex + 1} if there is none
     * @param lastIndex index of the last entry
     * @param headerCopies false if the second copy of the headers is missing or unusable, which is no problem by itself
     */
    public record Report(
            List<String> problems,
            int segmentCount,
            long recordCount,
            long firstIndex,
            long lastIndex,
            boolean headerCopies) {

        public boolean isIntact() {
            return problems.isEmpty();
        }
    }

    /**
     * Reads only the file headers, and throws {@link UnsupportedVersionException} if one is of a newer format. Damaged
     * files are skipped, so that damage in one file cannot hide the version of the next.
     */
    public static void checkVersions(FileStore store) {
        Checksum checksum = new Checksum();
        for (String name : store.list()) {
            long generation = WalDescriptor.generation(name);
            if (generation >= 0) {
                WalDescriptor.segmentHeaderFault(
                        header(store, name, WalDescriptor.SEGMENT_HEADER_LENGTH), checksum, generation);
            } else if (name.equals(HeaderRing.NAME)) {
                HeaderRing.validHeader(header(store, name, HeaderRing.HEADER_LENGTH), checksum);
            }
        }
    }

    /** The first bytes of a file; zeros where they cannot be read. */
    private static UnsafeBuffer header(FileStore store, String name, int length) {
        UnsafeBuffer header = new UnsafeBuffer(new byte[length]);
        try (StoredFile file = store.open(name)) {
            file.readIfReadable(0, header, 0, length);
        }
        return header;
    }

    public static Report run(FileStore store) {
        List<AutoCloseable> opened = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        try {
            List<WalSegment> segments = WalRecovery.openSegments(store, false, opened);
            Checksum checksum = new Checksum();
            HeaderRing ring = HeaderRing.openExisting(store, checksum);
            if (ring != null) {
                opened.add(ring);
            }
            if (segments.isEmpty()) {
                if (ring != null && ring.evidence(checksum) > 0) {
                    problems.add(WalRecovery.missingSegments(ring.evidence(checksum)));
                }
                return new Report(problems, 0, 0, 1, 0, ring != null);
            }
            WalScanner scanner = new WalScanner(segments, ring);
            scanner.scan();
            if (scanner.fault() != null) {
                problems.add(scanner.fault());
            }
            int segmentCount = scanner.begun() ? scanner.segments().size() : 0;
            EntryIndex entries = scanner.entries();
            return new Report(
                    problems,
                    segmentCount,
                    scanner.recordCount(),
                    entries.firstIndex(),
                    entries.lastIndex(),
                    ring != null);
        } catch (StorageException e) {
            problems.add(e.getMessage());
            return new Report(problems, 0, 0, 1, 0, false);
        } finally {
            CloseHelper.closeAll(opened);
        }
    }
}
