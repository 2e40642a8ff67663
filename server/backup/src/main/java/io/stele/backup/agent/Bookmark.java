package io.stele.backup.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.backup.BackupStore;
import io.stele.backup.IoFailures;
import io.stele.backup.Series;
import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory's record of the series that it backs up to. It is lost, copied or set back together with the
 * state. Losing it is safe: the member then joins the series of its peers, or starts a new one.
 *
 * <pre>
 *   SERIES INDEX PLACE UNTIL
 * </pre>
 *
 * <p>Up to INDEX, the series has this member's log. PLACE identifies where the file was written, so that a copy in
 * another place inherits nothing. UNTIL, in seconds, is later than each owner mark of the series that this directory
 * has seen, and than each idle mark that it has written. Releases before 0.5.0 wrote neither PLACE nor UNTIL.
 */
public final class Bookmark {
    /** The file in the data directory. A recovery empties it on each member, because a new timeline begins there. */
    public static final String NAME = "backup-series";

    private static final Logger LOG = LoggerFactory.getLogger(Bookmark.class);
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,18})(?: ([0-9a-f]{1,8}) (\\d{1,12}))? *\n");

    /** Every line has this length, so that overwriting the file needs no new space and cannot leave a rest. */
    private static final int LINE_LENGTH = 96;

    /** Where the line is kept. */
    public interface Storage {
        /** Null if nothing was ever written. */
        String read() throws IOException;

        void write(String line, boolean syncs) throws IOException;

        /** Differs in a copy of the data directory, as far as the host can tell. */
        default int place() throws IOException {
            return 0;
        }
    }

    private record InFile(Path file) implements Storage {
        @Override
        public String read() throws IOException {
            try {
                return new String(Files.readAllBytes(file), US_ASCII);
            } catch (NoSuchFileException e) {
                return null;
            }
        }

        @Override
        public void write(String line, boolean syncs) throws IOException {
            Files.writeString(
                    PrivateFiles.touch(file), line, syncs ? StandardOpenOption.SYNC : StandardOpenOption.WRITE);
        }

        /** Device numbers and host names are left out: they change when a container or a host restarts. */
        @Override
        public int place() throws IOException {
            Path directory = file.toAbsolutePath().getParent().toRealPath();
            Path machineId = Path.of("/etc/machine-id");
            boolean hasInodes =
                    directory.getFileSystem().supportedFileAttributeViews().contains("unix");
            return (directory + " " + (hasInodes ? Files.getAttribute(directory, "unix:ino") : "") + " "
                            + (Files.isReadable(machineId) ? Arrays.hashCode(Files.readAllBytes(machineId)) : 0))
                    .hashCode();
        }
    }

    private final Storage storage;
    private boolean isLoaded;
    private boolean isForked;
    private boolean isFailing;
    private String seriesName;
    private long index = -1;
    private String place;
    private long untilSeconds;
    private long loadedUntilMs;

    Bookmark(Storage storage) {
        this.storage = storage;
    }

    /** Does no I/O. */
    public static Storage in(Path dataDirectory) {
        return new InFile(dataDirectory.resolve(NAME));
    }

    void load() throws IOException {
        if (isLoaded) {
            return;
        }
        String line = storage.read();
        Matcher match = LINE.matcher(line == null ? "" : line);
        place = Integer.toHexString(storage.place());
        isForked = "".equals(line);
        if (match.matches()) {
            seriesName = match.group(1);
            index = Long.parseLong(match.group(2));
            untilSeconds = match.group(4) == null ? 0 : Long.parseLong(match.group(4));
            if (match.group(3) != null && !match.group(3).equals(place)) {
                fork("the data directory has been copied or moved");
            }
        }
        loadedUntilMs = untilMs();
        isLoaded = true;
    }

    /** Whether the member may have left the timeline of its last series. Lasts until it has another series. */
    boolean isForked() {
        return isForked;
    }

    /** Null if there is none. */
    Series series(BackupStore store) {
        return seriesName == null ? null : Series.parse(store, seriesName);
    }

    /** 0 if it is not known. */
    long untilMs() {
        return TimeUnit.SECONDS.toMillis(untilSeconds);
    }

    /** What {@link #untilMs} was when this process started. */
    long loadedUntilMs() {
        return loadedUntilMs;
    }

    /** {@code timeMs}: of the idle mark with this member's ID. */
    void checkIdleMark(long timeMs) {
        if (timeMs > untilMs()) {
            fork("another process with this member's ID has backed up since this data directory was last used");
        }
    }

    /** Durably raises UNTIL to at least this time. */
    void extend(long timeMs) {
        if (seriesName != null) {
            write(seriesName, index, TimeUnit.MILLISECONDS.toSeconds(timeMs) + 1, true);
        }
    }

    private void fork(String why) {
        LOG.warn("backup: {}; this member begins a new timeline, unless its cluster continues {}", why, seriesName);
        isForked = true;
        seriesName = null;
        index = -1;
        untilSeconds = 0;
    }

    boolean names(Series series) {
        return series.name().equals(seriesName);
    }

    long index() {
        return index;
    }

    /** Only a change of the series is synced. An index that is too low merely proves less. */
    void note(Series series, long provenIndex) {
        if (!names(series) || provenIndex > index) {
            write(series.name(), provenIndex, names(series) ? untilSeconds : 0, !names(series));
        }
    }

    private void write(String name, long provenIndex, long until, boolean syncs) {
        String text = name + " " + provenIndex + " " + place + " " + until;
        try {
            storage.write(text + " ".repeat(Math.max(0, LINE_LENGTH - 1 - text.length())) + "\n", syncs);
            seriesName = name;
            untilSeconds = until;
            index = provenIndex;
            isForked = false;
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "backup: cannot write {} in the data directory: {}; a restart may begin a new series",
                        NAME,
                        IoFailures.describe(e));
            }
            isFailing = true;
        }
    }
}
