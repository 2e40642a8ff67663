package io.stele.protocol.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The summary of a verified snapshot file, printed as etcdutl prints it.
 *
 * @param hash identifies the snapshot
 * @param revision the newest revision
 * @param keyCount the number of live keys
 * @param length the file's length in bytes
 * @param version the version of its format
 */
public record SnapshotSummary(int hash, long revision, long keyCount, long length, int version) {
    public static final List<String> FORMATS = List.of("simple", "json", "fields", "table");
    /** The version of a snapshot in etcd's format, printed as "etcd". */
    public static final int ETCD_FORMAT = 0;

    private static final int KILO = 1000;
    private static final String[] TITLES = {"HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION"};

    /** Reads and verifies the whole file, or throws {@link SnapshotException}. */
    public static SnapshotSummary of(Path file) {
        try (SnapshotReader reader = SnapshotReader.stream(file)) {
            while (reader.next()) {
                // next() verifies each chunk
            }
            SnapshotHeader header = reader.header();
            return new SnapshotSummary(
                    reader.shortHash(), header.revision(), header.keyCount(), Files.size(file), header.featureLevel());
        } catch (IOException e) {
            throw new SnapshotException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** The output lines in one of {@link #FORMATS}. */
    public List<String> lines(String format) {
        return switch (format) {
            case "json" ->
                List.of("{\"hash\":" + Integer.toUnsignedString(hash) + ",\"revision\":" + revision + ",\"totalKey\":"
                        + keyCount + ",\"totalSize\":" + length + ",\"version\":\"" + versionText() + "\"}");
            case "fields" ->
                List.of(
                        "\"Hash\" : " + Integer.toUnsignedString(hash),
                        "\"Revision\" : " + revision,
                        "\"Keys\" : " + keyCount,
                        "\"Size\" : " + length,
                        "\"Version\" : \"" + versionText() + "\"");
            case "table" -> table();
            default -> List.of(String.join(", ", cells()));
        };
    }

    private String versionText() {
        return version == ETCD_FORMAT ? "etcd" : Integer.toString(version);
    }

    private String[] cells() {
        return new String[] {
            Integer.toHexString(hash), Long.toString(revision), Long.toString(keyCount), size(), versionText()
        };
    }

    private List<String> table() {
        StringBuilder rule = new StringBuilder("+");
        StringBuilder titles = new StringBuilder("|");
        StringBuilder row = new StringBuilder("|");
        String[] cells = cells();
        for (int i = 0; i < cells.length; i++) {
            int width = Math.max(TITLES[i].length(), cells[i].length());
            rule.append("-".repeat(width + 2)).append('+');
            int left = (width - TITLES[i].length()) / 2;
            titles.append(" ".repeat(left + 1))
                    .append(TITLES[i])
                    .append(" ".repeat(width - TITLES[i].length() - left + 1))
                    .append('|');
            row.append(" ".repeat(width - cells[i].length() + 1))
                    .append(cells[i])
                    .append(" |");
        }
        return List.of(rule.toString(), titles.toString(), rule.toString(), row.toString(), rule.toString());
    }

    /** Rounded as etcd's tools do: 1.2 MB, 25 kB. */
    private String size() {
        if (length < KILO) {
            return length + " B";
        }
        double value = length;
        int unit = -1;
        while (value >= KILO) {
            value /= KILO;
            unit++;
        }
        String number = value < 10 ? String.format(Locale.ROOT, "%.1f", value) : Long.toString(Math.round(value));
        return number + " " + "kMGTPE".charAt(unit) + "B";
    }
}
