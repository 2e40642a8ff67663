package io.stele.server.logging;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log file that is rotated between two writes, with etcd's backup names: {@code a.log} becomes {@code
 * a-2026-01-31T23-59-59.000.log}. Logback's policies name and count backups differently.
 */
final class RotatingFile extends OutputStream {
    private static final Logger LOG = LoggerFactory.getLogger(RotatingFile.class);
    private static final String GZIP = ".gz";

    private final Path file;
    private final LogRotation settings;
    private final InstantSource clock;
    private final Executor cleaner;
    private final DateTimeFormatter times;
    private final String prefix;
    private final String extension;
    private OutputStream out;
    private long length;

    /** {@code cleaner}: compresses and deletes backups, one task at a time. */
    RotatingFile(Path file, LogRotation settings, InstantSource clock, Executor cleaner) throws IOException {
        this.file = file.toAbsolutePath();
        this.settings = settings;
        this.clock = clock;
        this.cleaner = cleaner;
        times = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT)
                .withZone(settings.zone());
        String name = file.getFileName().toString();
        int dot = name.contains(".") ? name.lastIndexOf('.') : name.length();
        prefix = name.substring(0, dot) + "-";
        extension = name.substring(dot);
        Files.createDirectories(this.file.getParent());
        out = append(this.file);
        length = Files.size(this.file);
        cleaner.execute(this::clean);
    }

    /** Opens a file for appending. A new one is private to its owner. */
    static OutputStream append(Path path) throws IOException {
        if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        return new FileOutputStream(path.toFile(), true);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        if (length > 0 && length + count > settings.bytesMax()) {
            rotate();
        }
        out.write(bytes, offset, count);
        length += count;
    }

    @Override
    public void close() throws IOException {
        out.close();
    }

    /**
     * A failure must not end the log: logging continues in the open file, and the next attempt is one file size later.
     */
    private void rotate() {
        length = 0;
        try {
            if (Files.exists(file)) {
                Files.move(file, file.resolveSibling(prefix + times.format(clock.instant()) + extension));
            }
            OutputStream full = out;
            out = append(file);
            full.close();
        } catch (IOException e) {
            LOG.warn("cannot rotate the log file {}: {}", file, e.toString());
        }
        cleaner.execute(this::clean);
    }

    private void clean() {
        Pattern names = Pattern.compile(Pattern.quote(prefix) + "\\d{4}(-\\d\\d){2}T\\d\\d(-\\d\\d){2}\\.\\d{3}"
                + Pattern.quote(extension) + "(\\.gz)?");
        String oldest = settings.ageMax().isZero()
                ? ""
                : prefix + times.format(clock.instant().minus(settings.ageMax()));
        try (Stream<Path> entries = Files.list(file.getParent())) {
            List<String> backups = entries.map(entry -> entry.getFileName().toString())
                    .filter(names.asMatchPredicate())
                    .map(name -> name.substring(0, name.indexOf('.', prefix.length()) + ".000".length()) + extension)
                    .distinct()
                    .sorted(Comparator.reverseOrder())
                    .toList();
            for (int i = 0; i < backups.size(); i++) {
                Path plain = file.resolveSibling(backups.get(i));
                Path compressed = file.resolveSibling(backups.get(i) + GZIP);
                if ((settings.backupsMax() > 0 && i >= settings.backupsMax())
                        || backups.get(i).compareTo(oldest) < 0) {
                    Files.deleteIfExists(plain);
                    Files.deleteIfExists(compressed);
                } else if (settings.compresses() && Files.exists(plain)) {
                    compress(plain, compressed);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot compress or delete the backups of the log file {}: {}", file, e.toString());
        }
    }

    private static void compress(Path plain, Path compressed) throws IOException {
        Files.deleteIfExists(compressed); // left by an interrupted attempt
        try (OutputStream gzip = new GZIPOutputStream(append(compressed), 64 * 1024)) {
            Files.copy(plain, gzip);
        }
        Files.delete(plain);
    }
}
