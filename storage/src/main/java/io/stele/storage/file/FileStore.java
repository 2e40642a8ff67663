package io.stele.storage.file;

import java.util.List;

/**
 * The interface to the disk: one flat data directory. Names are plain file names without separators.
 *
 * <p>Every operation that changes the directory (create, rename, delete) is durable when it returns: the directory
 * itself has been synced. Failures are {@link StorageException}s; after a failed sync the caller must stop the node.
 */
public interface FileStore extends AutoCloseable {

    /** Creates a file of {@code length} zero bytes, written and synced; fails if it exists. */
    StoredFile create(String name, long length);

    /** Like {@link #create}, for a file that only holds disk space, so its zeros need not be written. */
    default void reserve(String name, long length) {
        create(name, length).close();
    }

    /** Opens an existing file. */
    StoredFile open(String name);

    boolean exists(String name);

    /** Renames atomically, replacing {@code to} if it exists. */
    void rename(String from, String to);

    void delete(String name);

    /** Names of all files, sorted. */
    List<String> list();

    /** Bytes that may still be allocated. */
    long freeBytes();

    /** Likewise on the volume of the page file, however full a separate volume of the WAL is. */
    default long dataFreeBytes() {
        return freeBytes();
    }

    /** Holds an existing file, whatever happens to its name. */
    default HeldFile hold(String name) {
        return HeldFile.ALWAYS_NAMED;
    }

    /** The files that this store itself needs in order to be opened again. */
    default List<String> markers() {
        return List.of();
    }

    /**
     * Makes the directory this process's again after another program has deleted or replaced it. Fails if another
     * process uses it now, or if it is missing and must not be created.
     */
    default void reclaim(boolean mayCreate) {}

    @Override
    void close();
}
