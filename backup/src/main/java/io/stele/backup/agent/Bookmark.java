package io.stele.backup.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.backup.IoFailures;
import io.stele.backup.Series;
import io.stele.transport.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member's own record of the series that it backs up to, and of an index up to which that series is its history.
 * It is the proof that remains when a restart and the loss of WAL have taken the digests and the entries. It lies in
 * the data directory, so it is lost or set back together with the state.
 *
 * <p>Losing it is safe: the member then starts a new series.
 */
public final class Bookmark {
    /** The file in the data directory. {@code --force-new-cluster} empties it, because the history forks there. */
    public static final String NAME = "backup-series";

    private static final Logger LOG = LoggerFactory.getLogger(Bookmark.class);
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,18}) *\n");

    /** Every line has this length, so that overwriting the file needs no new space and cannot leave a rest. */
    private static final int LINE_LENGTH = 96;

    /** Where the line is kept. */
    public interface Storage {
        /** Null if nothing was ever written. */
        String read() throws IOException;

        void write(String line, boolean syncs) throws IOException;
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
    }

    private final Storage storage;
    private boolean isLoaded;
    private boolean isForked;
    private boolean isFailing;
    private String seriesName;
    private long index = -1;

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
        if (match.matches()) {
            seriesName = match.group(1);
            index = Long.parseLong(match.group(2));
        }
        isForked = "".equals(line);
        isLoaded = true;
    }

    /** Whether {@code --force-new-cluster} has been used since the member last had a series. */
    boolean isForked() {
        return isForked;
    }

    boolean names(Series series) {
        return series.name().equals(seriesName);
    }

    long index() {
        return index;
    }

    /** Only a change of the series is synced. An index that is too low merely proves less. */
    void note(Series series, long provenIndex) {
        if (names(series) && provenIndex <= index) {
            return;
        }
        String text = series.name() + " " + provenIndex;
        try {
            storage.write(text + " ".repeat(LINE_LENGTH - 1 - text.length()) + "\n", !names(series));
            seriesName = series.name();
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
