package io.stele.storage.file;

/**
 * A file that reserves disk space and is deleted when the disk is full, so that the node can still compact, checkpoint
 * and shut down cleanly. The node then rejects writes until the ballast has been recreated.
 */
public final class Ballast {
    public static final String NAME = "ballast";

    private final FileStore store;
    private final long length;

    public Ballast(FileStore store, long length) {
        this.store = store;
        this.length = length;
    }

    public boolean isHeld() {
        return store.exists(NAME);
    }

    /** Frees the space; false if there was nothing to free. */
    public boolean drop() {
        if (!isHeld()) {
            return false;
        }
        store.delete(NAME);
        return true;
    }

    /** Creates the file if as much space again would stay free. Slow. Returns whether the file now exists. */
    public boolean acquire() {
        if (isHeld()) {
            return true;
        }
        if (store.freeBytes() < 2 * length) {
            return false;
        }
        try {
            store.reserve(NAME, length);
            return true;
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.NO_SPACE) {
                return false;
            }
            throw e;
        }
    }
}
