package io.stele.backup;

import java.util.Comparator;
import java.util.HexFormat;

/**
 * A snapshot or a log segment, as its name describes it, so that listing a backup opens no file.
 *
 * <pre>
 *   INDEX-REVISION-DIGEST-TIME-MEMBER-LENGTH.snap
 *   AFTER-INDEX-REVISION-DIGEST-TIME-MEMBER-LENGTH.log
 * </pre>
 *
 * @param directory where it lies in the {@link BackupStore}
 * @param afterIndex a segment holds the entries after this index; for a snapshot it equals {@code index}
 * @param index with {@code revision}, {@code digest} and {@code timeMs}: the {@link Point} at which the file ends
 * @param memberId the member that wrote it
 */
public record BackupFile(
        String directory,
        boolean isSnapshot,
        long afterIndex,
        long index,
        long revision,
        long digest,
        long timeMs,
        long memberId,
        long length) {
    /** By their beginning, and then the longest first. */
    static final Comparator<BackupFile> IN_ORDER = Comparator.comparingLong(BackupFile::afterIndex)
            .thenComparing(Comparator.comparingLong(BackupFile::index).reversed());

    /** By where they end. Of two files with one state, the later one replaces the earlier after a key rotation. */
    public static final Comparator<BackupFile> OLDEST_FIRST =
            Comparator.comparingLong(BackupFile::index).thenComparingLong(BackupFile::timeMs);

    private static final String SNAPSHOT = ".snap";
    private static final String SEGMENT = ".log";
    private static final int SNAPSHOT_FIELDS = 6;
    private static final int INDEX_DIGITS = 12;

    public static BackupFile snapshot(String directory, Point point, long memberId, long length) {
        return of(directory, true, point.index(), point, memberId, length);
    }

    public static BackupFile segment(String directory, long afterIndex, Point end, long memberId, long length) {
        return of(directory, false, afterIndex, end, memberId, length);
    }

    private static BackupFile of(
            String directory, boolean isSnapshot, long afterIndex, Point end, long memberId, long length) {
        return new BackupFile(
                directory,
                isSnapshot,
                afterIndex,
                end.index(),
                end.revision(),
                end.digest(),
                end.timeMs(),
                memberId,
                length);
    }

    /** Null if the name is not that of a backup file. */
    public static BackupFile parse(String directory, String name) {
        boolean isSnapshot = name.endsWith(SNAPSHOT);
        if (!isSnapshot && !name.endsWith(SEGMENT)) {
            return null;
        }
        String[] fields = name.substring(0, name.lastIndexOf('.')).split("-", -1);
        int at = isSnapshot ? 0 : 1;
        if (fields.length != at + SNAPSHOT_FIELDS) {
            return null;
        }
        try {
            BackupFile file = new BackupFile(
                    directory,
                    isSnapshot,
                    Long.parseLong(fields[0]),
                    Long.parseLong(fields[at]),
                    Long.parseLong(fields[at + 1]),
                    HexFormat.fromHexDigitsToLong(fields[at + 2]),
                    Long.parseLong(fields[at + 3]),
                    HexFormat.fromHexDigitsToLong(fields[at + 4]),
                    Long.parseLong(fields[at + 5]));
            return file.afterIndex <= file.index && file.name().equals(name) ? file : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** An index with leading zeros, so that names sort in log order. */
    static String padded(long index) {
        String digits = Long.toString(index);
        return "0".repeat(Math.max(0, INDEX_DIGITS - digits.length())) + digits;
    }

    public String name() {
        String fields = padded(index) + "-" + revision + "-" + HexFormat.of().toHexDigits(digest) + "-" + timeMs + "-"
                + Long.toHexString(memberId) + "-" + length;
        return isSnapshot ? fields + SNAPSHOT : padded(afterIndex) + "-" + fields + SEGMENT;
    }

    public String path() {
        return directory + "/" + name();
    }

    /** Whether the file ends at this state. */
    public boolean endsAt(Point point) {
        return index == point.index() && revision == point.revision() && digest == point.digest();
    }
}
