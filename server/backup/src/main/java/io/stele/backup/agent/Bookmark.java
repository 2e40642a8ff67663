package io.stele.backup.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.backup.BackupStore;
import io.stele.backup.IoFailures;
import io.stele.backup.Series;
import io.stele.transport.PrivateFiles;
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
 * The member's own record of the series that it backs up to, and of an index up to which that series is its history.
 * It is the proof that remains when a restart and the loss of WAL have taken the digests and the entries. It lies in
 * the data directory, so it is lost or set back together with the state.
 *
 * <p>Losing it is safe: the member then starts a new series. A copy of the data directory has the same proof as the
 * original, so the line has two more fields, by which a copy knows itself and forks:
 *
 * <pre>
 *   SERIES INDEX PLACE UNTIL
 * </pre>
 *
 * <p>PLACE identifies where the file was written. UNTIL, in seconds, is later than every idle mark that was written
 * from this directory: a later mark with this member's ID is another process's. Releases before 0.5.0 wrote neither.
 */
public final class Bookmark {
    /** The file in the data directory. {@code --force-new-cluster} empties it, because the history forks there. */
    public static final String NAME = "backup-series";

    private static final Logger LOG = LoggerFactory.getLogger(Bookmark.class);
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,18})(?: ([0-9a-f]{1,8}) (\\d{1,12}))? *\n");

    /** Every line has this length, so that overwriting the file needs no new space and cannot leave a rest. */
    private static final int LINE_LENGTH = 96;

    /** How far UNTIL is set ahead, so that it costs one fsync in this many intervals. */
    private static final int INTERVALS_AHEAD = 30;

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
        isLoaded = true;
    }

    /** Whether the member's history has left that of its last series, or may have. Lasts until it has another one. */
    boolean isForked() {
        return isForked;
    }

    /** Null if there is none. */
    Series series(BackupStore store) {
        return seriesName == null ? null : Series.parse(store, seriesName);
    }

    /** Whether the time of this member's own idle mark can show that another process has written it. */
    boolean limitsIdleMarks() {
        return untilSeconds > 0;
    }

    void checkIdleMark(long timeMs) {
        if (timeMs > TimeUnit.SECONDS.toMillis(untilSeconds)) {
            fork("another process with this member's ID has backed up since this data directory was last used");
        }
    }

    void beforeIdleMark(long timeMs, long intervalMs) {
        if (timeMs > TimeUnit.SECONDS.toMillis(untilSeconds) && seriesName != null && !isForked) {
            write(seriesName, index, TimeUnit.MILLISECONDS.toSeconds(timeMs + INTERVALS_AHEAD * intervalMs) + 1, true);
        }
    }

    private void fork(String why) {
        LOG.warn("backup: {}; this member begins a new history, unless its cluster continues {}", why, seriesName);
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
                        "backup: cannot write {} in the data directory: {}; a restart may begin a new history",
                        NAME,
                        IoFailures.describe(e));
            }
            isFailing = true;
        }
    }
}
