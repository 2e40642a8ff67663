package io.stele.backup.etcd;

import io.stele.protocol.DurableFiles;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStoreContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A private, locked directory for the work of one conversion. It is removed on close and when a signal ends the
 * process. Its name follows from the output's, so the next attempt reuses one that {@code kill -9} left.
 */
public final class ScratchDirectory implements AutoCloseable {
    private static final String OUTPUT = "output.tmp";
    private static final String PAGES = new PageStoreContext().fileName();

    /** On a signal the conversion goes on meanwhile, and can still create its few files. */
    private static final int REMOVAL_ATTEMPTS_MAX = 4;

    private final Path output;
    private final Path directory;
    private final DiskFileStore files;
    private final Thread onSignal = new Thread(this::removeOnSignal, "stele-convert-cleanup");

    private ScratchDirectory(Path output) {
        this.output = output;
        directory = output.resolveSibling("." + output.getFileName() + ".converting");
        files = DiskFileStore.open(directory);
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    /** Refuses an output that exists already, or whose directory does not. */
    public static ScratchDirectory beside(Path output) {
        checkOutput(output);
        return new ScratchDirectory(output);
    }

    private static void checkOutput(Path output) {
        if (Files.exists(output, LinkOption.NOFOLLOW_LINKS)) {
            throw new SnapshotException(output + " already exists");
        }
        if (!Files.isDirectory(output.toAbsolutePath().getParent())) {
            throw new SnapshotException("the directory of " + output + " does not exist");
        }
    }

    /** A file store whose page file is a copy of this one. */
    public FileStore filesWith(InputStream pageFile) throws IOException {
        Files.copy(pageFile, directory.resolve(PAGES), StandardCopyOption.REPLACE_EXISTING);
        return files;
    }

    /** A file store without a page file. */
    FileStore files() throws IOException {
        Files.deleteIfExists(directory.resolve(PAGES));
        return files;
    }

    public FileChannel createOutput() throws IOException {
        return FileChannel.open(
                directory.resolve(OUTPUT),
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Gives the output its name, durably. Fails if that name has been taken. */
    public void publish() throws IOException {
        DurableFiles.syncParent(Files.move(directory.resolve(OUTPUT), output));
    }

    @Override
    public void close() throws IOException {
        files.close();
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException e) {
            // A signal is ending the process; the hook finds nothing left to remove.
        }
    }

    private void removeOnSignal() {
        try {
            remove();
        } catch (IOException e) {
            System.getLogger(ScratchDirectory.class.getName())
                    .log(System.Logger.Level.WARNING, "cannot remove " + directory + ": " + e);
        }
    }

    private synchronized void remove() throws IOException {
        for (int attempt = 1; Files.exists(directory); attempt++) {
            for (Path file : ownFiles()) {
                Files.deleteIfExists(file);
            }
            try {
                Files.delete(directory);
            } catch (DirectoryNotEmptyException e) {
                if (attempt == REMOVAL_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private List<Path> ownFiles() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(file -> {
                        String name = file.getFileName().toString();
                        return name.equals(PAGES) || DiskFileStore.isOwn(name);
                    })
                    .toList();
        }
    }
}
