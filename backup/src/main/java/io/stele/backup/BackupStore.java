package io.stele.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The interface to a backup directory. Other members may use it at the same time, and any call may fail or never
 * return. Paths are relative, with {@code /} as the separator; the empty path is the directory itself.
 */
public interface BackupStore {
    /** Throws unless the destination is there to be written to. */
    void checkPresent() throws IOException;

    /** The names in a directory, sorted. Throws {@link java.nio.file.NoSuchFileException} if it does not exist. */
    List<String> list(String directory) throws IOException;

    /** Creates a directory unless it exists. Its parent must exist. */
    void createDirectory(String directory) throws IOException;

    /** Reads a file from a position, which may be beyond its end. */
    InputStream read(String file, long position) throws IOException;

    /** Creates a file under a temporary name. */
    Output create(String temporaryFile) throws IOException;

    /** Deletes a file or an empty directory. Does nothing if it is absent, or a directory that is not empty. */
    void delete(String path) throws IOException;

    /** A path as the operator knows it. */
    String describe(String path);

    /** A file that is being written. */
    interface Output {
        /** Appends the remaining bytes. */
        void write(ByteBuffer bytes) throws IOException;

        /** Syncs the file and renames it atomically, replacing any file of that name. */
        void publish(String file) throws IOException;

        /** Deletes the file, unless it was published. */
        void discard() throws IOException;
    }
}
