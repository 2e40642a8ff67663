package io.stele.protocol.snapshot;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A snapshot's bytes, of which a second thread computes the SHA-256. */
interface SnapshotInput extends Closeable {
    /** A buffer of the kind that {@link #read} fills with the fewest copies. */
    ByteBuffer allocate(int capacity);

    /** Fills the target, unless the input ends first. */
    void read(ByteBuffer target) throws IOException;

    /** The hash of all that precedes the snapshot's own. Call it once, when that much has been read. */
    byte[] digest() throws IOException;

    static Thread hashThread(Runnable task) {
        Thread thread = new Thread(task, "stele-snapshot-hash");
        thread.setDaemon(true);
        return thread;
    }
}
