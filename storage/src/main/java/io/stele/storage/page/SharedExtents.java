package io.stele.storage.page;

import io.stele.storage.file.StorageException;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.cursor.ValueReference;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.io.ValueWriter;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.space.GracePeriods;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.StampedLock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets other threads read extents from the mapping: an {@link ExtentAccess} for places that a cache holds, and an
 * {@link ExtentLoan} for places that the node hands over. Node thread, except where a method says otherwise.
 *
 * <p>A checksum only finds damage. These rules keep a reader from copying the wrong bytes:
 *
 * <ul>
 *   <li>A freed extent stays allocated until its readers have left ({@link GracePeriods}). So it is not overwritten,
 *       and its region is not given to pages, truncated or unmapped.
 *   <li>A place says which write brings its extent to the file, and how many extents had been moved.
 *   <li>Closing waits for the copies under way, and no later one begins.
 * </ul>
 */
public final class SharedExtents {
    private final PageFile file;
    private final Pages pages;
    private final ValueWriter writer;
    private final GracePeriods grace;
    /** A copy holds it shared. Closing the store takes it exclusively, and never releases it. */
    private final StampedLock mapping = new StampedLock();

    private final AtomicLong moveCount = new AtomicLong();
    private final AtomicBoolean isWriteWanted = new AtomicBoolean();
    private final AtomicBoolean hasReaderWaited = new AtomicBoolean();
    private final AtomicReference<StorageException> damage = new AtomicReference<>();
    private volatile boolean isClosed;

    SharedExtents(PageFile file, Pages pages, ValueWriter writer, GracePeriods grace) {
        this.file = file;
        this.pages = pages;
        this.writer = writer;
        this.grace = grace;
    }

    /** Any thread. The store keeps it until it closes, so take one for each thread. */
    public ExtentAccess newAccess() {
        return new ExtentAccess(this, file, grace.register());
    }

    /** Whether no extent has moved since the place was found. If one has, find the place again. Any thread. */
    public boolean isCurrent(ExtentPlace place) {
        return place.moveCount == moveCount.get();
    }

    /**
     * Whether a place that was just found may be added to a loan. The node itself reads from a cold store, and makes
     * the first read of an extent, which may fail.
     */
    public boolean canLend(ExtentPlace place) {
        return isWritten(place) && !pages.cache().isCold() && pages.wasReadable(place.position, place.length);
    }

    /**
     * Within a dry run: requests the extent's blocks unless they are cached. Returns false, and requests nothing, if an
     * {@link ExtentAccess} cannot use the place.
     */
    boolean fetch(ExtentPlace place) {
        boolean isUsable = isCurrent(place) && isWritten(place);
        if (isUsable) {
            pages.fetchValue(place.position, place.length, true);
        }
        return isUsable;
    }

    /** An empty loan; null if the extent that it would begin with has left the page cache. */
    public ExtentLoan newLoan(ExtentPlace first) {
        return file.isCachedAt(first.position, first.length) ? new ExtentLoan(this, file, grace) : null;
    }

    /** Call in each duty cycle. Throws if a reader has found damage, and frees what the readers have left. */
    public void poll() {
        if (damage.get() != null) {
            throw damage.getAndSet(null);
        }
        if (hasReaderWaited.get() && hasReaderWaited.getAndSet(false)) {
            pages.cache().onWaited();
        }
        if (isWriteWanted.get() && isWriteWanted.getAndSet(false)) {
            writer.writeSoon();
        }
        grace.release();
    }

    /** Fills a place from the reference in a verified leaf. */
    void locate(UnsafeBuffer leaf, int reference, ExtentPlace into) {
        into.position = ValueReference.extentPosition(leaf, reference, pages.blockBytes());
        into.length = leaf.getInt(reference + PageDescriptor.RUN_LENGTH);
        into.checksum = leaf.getInt(reference + PageDescriptor.RUN_CRC);
        into.writeCount = writer.writeCountFor(into.position);
        into.moveCount = moveCount.get();
        pages.blocksOfExtent(into.position, into.length); // throws unless it lies in the file
    }

    /** Call when a value has moved, before its old extent is freed. */
    void onMoved() {
        moveCount.incrementAndGet();
    }

    void close() {
        if (!isClosed) {
            isClosed = true;
            mapping.asWriteLock().lock();
        }
    }

    // ---- for readers, on any thread

    /** Whether the store is open. If so, it stays open until {@link #endCopy}. */
    boolean beginCopy() {
        return !isClosed && mapping.asReadLock().tryLock();
    }

    void endCopy() {
        mapping.asReadLock().unlock();
    }

    boolean isWritten(ExtentPlace place) {
        return place.writeCount <= writer.queue().writtenCount();
    }

    void requestWrite() {
        isWriteWanted.set(true);
    }

    void onWaited() {
        hasReaderWaited.set(true);
    }

    void onDamaged(ExtentPlace place) {
        int block = (int) (place.position / pages.blockBytes());
        damage.compareAndSet(null, pages.corrupt(block, "does not match the checksum of its value"));
    }
}
