package io.stele.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The interface to a backup directory, in a file system or an object store. Other members and threads may use it at the
 * same time, and any call may fail or never return. Paths are relative, with {@code /} as the separator; the empty path
 * is the directory itself. In an object store, an empty directory does not exist.
 */
public interface BackupStore {
    /** Throws unless the destination is there. Never throws {@link java.nio.file.NoSuchFileException}. */
    void checkPresent() throws IOException;

    /** The names in a directory, sorted. Throws {@link java.nio.file.NoSuchFileException} if it does not exist. */
    List<String> list(String directory) throws IOException;

    /** Creates a directory unless it exists. Its parent must exist. */
    void createDirectory(String directory) throws IOException;

    /**
     * Reads a file from a position, which may be beyond its end. This call and the stream throw {@link BackupException}
     * if the store itself can tell that the file is damaged.
     */
    InputStream read(String file, long position) throws IOException;

    /** The last {@code length} bytes of a file, or all of a shorter one. */
    default byte[] readTail(String file, int length) throws IOException {
        long fileLength = 0;
        try (InputStream in = read(file, 0)) {
            for (long skipped = 1; skipped > 0; fileLength += skipped) {
                skipped = in.skip(Integer.MAX_VALUE);
            }
        }
        try (InputStream in = read(file, Math.max(0, fileLength - length))) {
            return in.readNBytes(length);
        }
    }

    /** Creates a file under a temporary name. */
    Output create(String temporaryFile) throws IOException;

    /** Deletes a file or an empty directory. Does nothing if it is absent, or a directory that is not empty. */
    void delete(String path) throws IOException;

    /** Deletes files in any order. An object store needs one request for a thousand of them. */
    default void deleteAll(List<String> files) throws IOException {
        for (String file : files) {
            delete(file);
        }
    }

    default KeyRing keyRing() {
        return KeyRing.NONE;
    }

    /** The ID of the key that encrypted a file; null without encryption. Costs one short read. */
    default String keyIdOf(String file) throws IOException {
        return null;
    }

    /** A path as the operator knows it. */
    String describe(String path);

    /** A file that is being written. */
    interface Output {
        /** Announces, before the first write, that the file will not be longer than about this. */
        default void expect(long lengthMax) {}

        /** Whether the next write need not wait for earlier ones. Waits only briefly, and throws if those failed. */
        default boolean isReady() throws IOException {
            return true;
        }

        /** Appends the remaining bytes. */
        void write(ByteBuffer bytes) throws IOException;

        /** Syncs the file and renames it atomically, replacing any file of that name. */
        void publish(String file) throws IOException;

        /**
         * Like {@link #publish}, for a long file, which an object store may take minutes to rename. Waits only briefly,
         * and returns whether the file is published. Until then, call it again with the same name.
         */
        default boolean tryPublish(String file) throws IOException {
            publish(file);
            return true;
        }

        /** Deletes the file, unless it was published. */
        void discard() throws IOException;
    }
}
