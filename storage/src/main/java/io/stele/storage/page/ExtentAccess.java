package io.stele.storage.page;

import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.space.GracePeriods;
import org.agrona.MutableDirectBuffer;

/**
 * One thread's access to the extents whose places a cache holds. The thread enters, looks a place up, copies, and
 * leaves. The node must take a place out of the cache before it removes or replaces the tree's entry.
 */
public final class ExtentAccess {
    private final SharedExtents extents;
    private final PageFile file;
    private final GracePeriods.Reader reader;
    private final ExtentVerifier verifier;

    ExtentAccess(SharedExtents extents, PageFile file, GracePeriods.Reader reader) {
        this.extents = extents;
        this.file = file;
        this.reader = reader;
        verifier = new ExtentVerifier(extents, file);
    }

    /** No extent that is freed from now on is reused before {@link #leave}. */
    public void enter() {
        reader.enter();
    }

    public void leave() {
        reader.leave();
    }

    /**
     * Node thread, within a dry run: requests what {@link #copy} reads. False if {@link #copy} could not use the place.
     */
    public boolean fetch(ExtentPlace place) {
        return extents.fetch(place);
    }

    /**
     * Copies the last {@code length} bytes of an extent, and verifies all of it. Returns false if the extent may have
     * moved, is not in the file yet, is not in the page cache or is damaged, or if the store is closed. The target's
     * bytes are then undefined, and the node must do the read. {@link SharedExtents#poll} throws after damage.
     */
    public boolean copy(ExtentPlace place, int length, MutableDirectBuffer target, int offset) {
        assert reader.isInside() : "the extent may have been reused";
        if (!extents.isWritten(place)) {
            extents.requestWrite();
            return false;
        }
        if (!extents.isCurrent(place) || !extents.beginCopy()) {
            return false;
        }
        try {
            return file.isCachedAt(place.position, place.length) && verifier.copy(place, length, target, offset);
        } finally {
            extents.endCopy();
        }
    }
}
