package io.stele.storage.file;

import static java.nio.file.StandardOpenOption.READ;

import io.stele.storage.file.StorageException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.agrona.CloseHelper;

/**
 * Recognizes a file of a {@link DiskFileStore} by its device and inode number. No other file can get that number while
 * the descriptor is open. Linux cannot link a deleted file again, so {@link #restore} has to copy it.
 */
final class DiskHeldFile implements HeldFile {
    private static final System.Logger LOG = System.getLogger(DiskHeldFile.class.getName());

    private final DiskFileStore store;
    private Path path;
    private FileChannel channel;
    private Object key;

    DiskHeldFile(DiskFileStore store, Path path) {
        this.store = store;
        this.path = path;
        open();
    }

    private void open() {
        FileChannel opened = null;
        try {
            opened = FileChannel.open(path, READ);
            key = keyOf(path);
        } catch (IOException e) {
            StorageException failure = DiskFailures.io("cannot open " + path, e);
            CloseHelper.close(failure::addSuppressed, opened);
            throw failure;
        }
        FileChannel former = channel;
        channel = opened;
        close(former);
    }

    /** Null if the file system has no inode numbers. */
    static Object keyOf(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    @Override
    public boolean hasLostName() {
        try {
            return !Objects.equals(key, keyOf(path));
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot check that " + path + " exists", e);
            return false;
        }
    }

    /** Some network and FUSE file systems derive the inode number from the name. */
    @Override
    public void onRenamed(String name) {
        path = path.resolveSibling(name);
        try {
            key = keyOf(path);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "assuming that " + path + " has kept its inode number", e);
        }
    }

    @Override
    public void restore() {
        long length;
        try {
            length = channel.size();
        } catch (IOException e) {
            throw DiskFailures.io("cannot read the length of the former " + path, e);
        }
        if (store.freeBytes() < length) { // an attempt would fill the disk for other programs too
            throw new StorageException(Kind.NO_SPACE, "the disk has no space for the " + length + " bytes of " + path);
        }
        store.create(path.getFileName().toString(), copy -> copyTo(copy, length))
                .close();
        open();
    }

    /** Writes every byte, because a mapping must not cover a hole. */
    private void copyTo(StoredFile copy, long length) {
        ByteBuffer chunk = ByteBuffer.allocateDirect(DiskStoredFile.ZEROS_LENGTH);
        try {
            for (long position = 0; position < length && channel.read(chunk.clear(), position) > 0; ) {
                int count = chunk.flip().remaining();
                copy.write(position, chunk);
                position += count;
            }
        } catch (IOException e) {
            throw DiskFailures.io("cannot read the former " + path, e);
        }
        copy.sync();
    }

    @Override
    public void close() {
        close(channel);
    }

    private void close(FileChannel opened) {
        try {
            if (opened != null) {
                opened.close();
            }
        } catch (IOException e) {
            throw DiskFailures.io("cannot close " + path, e);
        }
    }
}
