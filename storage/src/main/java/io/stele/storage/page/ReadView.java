package io.stele.storage.page;

import io.stele.storage.page.access.Pages;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.cursor.ExtentReader;
import io.stele.storage.page.cursor.ScanReadAhead;
import io.stele.storage.page.layout.TreeRoot;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A pinned state of the store, which stays unchanged until it is closed. Pin and close on the node thread; between them
 * one other thread at a time may read. Space freed meanwhile is not reused: close it soon.
 */
public final class ReadView implements AutoCloseable {
    final long epoch;

    private final LongConsumer unpin;
    private final Pages pages;
    private final TreeRoot[] trees;
    private final UnsafeBuffer userMetadata;
    private ScanReadAhead readAhead;
    private boolean closed;

    ReadView(LongConsumer unpin, long epoch, Pages pages, TreeRoot[] trees, UnsafeBuffer userMetadata) {
        this.unpin = unpin;
        this.epoch = epoch;
        this.pages = pages;
        this.trees = trees;
        this.userMetadata = userMetadata;
    }

    public Cursor cursor(int treeId) {
        return new Cursor(pages, trees[treeId], null);
    }

    /** A new cursor for reading all values of a tree in order. It has a buffer of 128 KiB. */
    public Cursor scan(int treeId) {
        return new Cursor(pages, trees[treeId], new ExtentReader(pages, readAhead()));
    }

    /**
     * Whether a scan can read its next {@code bytes} of keys and values without waiting for the disk. If not, reader
     * threads read those and more; ask again in a later duty cycle. Node thread.
     *
     * @param scan the cursor from {@link #scan} in that tree; null if the scan is about to begin the tree
     */
    public boolean isReadyToScan(int treeId, Cursor scan, int bytes) {
        return isReadyToScan(treeId, scan, bytes, Integer.MAX_VALUE);
    }

    /** Likewise, for a scan that stops after {@code entries} if it gets there first. */
    public boolean isReadyToScan(int treeId, Cursor scan, int bytes, int entries) {
        return readAhead().isReady(treeId, scan, bytes, entries);
    }

    private ScanReadAhead readAhead() {
        if (readAhead == null) {
            readAhead = new ScanReadAhead(pages, trees);
        }
        return readAhead;
    }

    public long entryCount(int treeId) {
        return trees[treeId].entryCount;
    }

    /** The caller's metadata at the time of the pin. */
    public DirectBuffer userMetadata() {
        return userMetadata;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (readAhead != null) {
                readAhead.close();
            }
            unpin.accept(epoch);
        }
    }
}
