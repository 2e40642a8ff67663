package io.stele.backup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory of snapshots and log segments that all belong to one timeline of one cluster.
 *
 * <pre>
 *   CLUSTER-TIME-INDEX-NONCE/     named by its first writer, after the log index at which it began
 *     ....snap                    see {@link BackupFile}
 *     log-AFTER/....log           segments, in groups of a few hundred; AFTER is that of the group's first
 *     MEMBER.idle                 a {@link Point}: no entry had followed it by its time
 *     0.idle                      the {@link OwnerMark}
 *     MEMBER-KIND-TIME.partial    a file that is being written
 * </pre>
 *
 * <p>A leading zero in INDEX marks a fork: a series that begins a timeline of its own although it shares a past with
 * older ones. Every release accepts such a name.
 */
public record Series(BackupStore store, String name, long clusterId, long startIndex, boolean isFork) {
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-\\d{8}T\\d{6}Z-(\\d{1,18})-[0-9a-f]{4}");
    private static final int TIME_END = "0123456789abcdef-20260301T090000Z".length();
    private static final Pattern GROUP = Pattern.compile("log-(\\d{12}|[1-9]\\d{12,17})");
    private static final Pattern IDLE = Pattern.compile("[0-9a-f]{1,16}\\.idle");
    private static final Pattern PARTIAL = Pattern.compile("([0-9a-f]{1,16})-[a-z]+-(\\d{1,18})\\.partial");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** A file that a member began to write at this time, and has not published. */
    public record Partial(String path, long memberId, long timeMs) {}

    /**
     * The top level of a series. Snapshots and groups are in log order.
     *
     * @param groups the index in each group's name
     * @param idleFiles the paths of the idle marks and the owner mark
     * @param unknown the paths that are not part of a backup
     */
    public record Listing(
            List<BackupFile> snapshots,
            List<Long> groups,
            List<String> idleFiles,
            List<Partial> partials,
            List<String> unknown) {
        /** The position in {@link #groups} of the last group that begins at or before an index; 0 if none does. */
        public int groupAt(long index) {
            int position = groups.size() - 1;
            while (position > 0 && groups.get(position) > index) {
                position--;
            }
            return Math.max(0, position);
        }
    }

    /** Names a new series. */
    public static Series of(
            BackupStore store, long clusterId, long timeMs, long startIndex, short nonce, boolean isFork) {
        HexFormat hex = HexFormat.of();
        String name = hex.toHexDigits(clusterId) + "-" + TIME.format(Instant.ofEpochMilli(timeMs))
                + (isFork ? "-0" : "-") + startIndex + "-" + hex.toHexDigits(nonce);
        return new Series(store, name, clusterId, startIndex, isFork);
    }

    /** Null if the name is not that of a series. */
    public static Series parse(BackupStore store, String name) {
        Matcher match = NAME.matcher(name);
        return match.matches()
                ? new Series(
                        store,
                        name,
                        HexFormat.fromHexDigitsToLong(match.group(1)),
                        Long.parseLong(match.group(2)),
                        match.group(2).matches("0.+"))
                : null;
    }

    /** Whether a fork lies between the two, so that equal states do not make them one timeline. */
    public boolean isApartFrom(Series other) {
        return !name.equals(other.name) && (hasForkedFrom(other) || other.hasForkedFrom(this));
    }

    private boolean hasForkedFrom(Series other) {
        return isFork && other.startIndex <= startIndex && (other.isFork || other.startIndex < startIndex);
    }

    /**
     * Whether the time in its name is earlier than in that of another series of its cluster. Within one second the
     * index decides: a data directory never begins a series before the start of its last one.
     */
    public boolean beganBefore(Series other) {
        int byTime = name.substring(0, TIME_END).compareTo(other.name.substring(0, TIME_END));
        return byTime == 0 ? startIndex < other.startIndex : byTime < 0;
    }

    public Listing list() throws IOException {
        Listing listing = new Listing(
                new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (String entry : store.list(name)) {
            String path = name + "/" + entry;
            BackupFile file = BackupFile.parse(name, entry);
            Matcher group = GROUP.matcher(entry);
            Matcher partial = PARTIAL.matcher(entry);
            if (file != null && file.isSnapshot()) {
                listing.snapshots.add(file);
            } else if (group.matches()) {
                listing.groups.add(Long.parseLong(group.group(1)));
            } else if (IDLE.matcher(entry).matches()) {
                listing.idleFiles.add(path);
            } else if (partial.matches()) {
                long memberId = HexFormat.fromHexDigitsToLong(partial.group(1));
                listing.partials.add(new Partial(path, memberId, Long.parseLong(partial.group(2))));
            } else {
                listing.unknown.add(path);
            }
        }
        listing.snapshots.sort(BackupFile.OLDEST_FIRST);
        listing.groups.sort(null);
        return listing;
    }

    /** The segments of a group in log order; none if retention has just deleted it. */
    public List<BackupFile> segments(long group) throws IOException {
        return segments(group, new ArrayList<>());
    }

    /** Likewise, and adds the paths of other files to {@code unknown}. */
    public List<BackupFile> segments(long group, List<String> unknown) throws IOException {
        String directory = groupPath(group);
        List<BackupFile> segments = new ArrayList<>();
        try {
            for (String entry : store.list(directory)) {
                BackupFile file = BackupFile.parse(directory, entry);
                if (file == null || file.isSnapshot()) {
                    unknown.add(directory + "/" + entry);
                } else {
                    segments.add(file);
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        }
        segments.sort(BackupFile.IN_ORDER);
        return segments;
    }

    public String groupPath(long group) {
        return name + "/log-" + BackupFile.padded(group);
    }

    public String idlePath(long memberId) {
        return name + "/" + Long.toHexString(memberId) + ".idle";
    }

    public String ownerMarkPath() {
        return idlePath(0);
    }

    /** {@code kind}: lower-case letters. */
    public String partialPath(long memberId, String kind, long timeMs) {
        return name + "/" + Long.toHexString(memberId) + "-" + kind + "-" + timeMs + ".partial";
    }
}
