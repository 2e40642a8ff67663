package io.stele.storage.page;

import io.stele.storage.file.Checksum;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.layout.PageChecksum;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Copies extents out of the mapping, and verifies the copies, which are the bytes that are sent. One thread. */
final class ExtentVerifier {
    private final SharedExtents extents;
    private final PageFile file;
    private final Checksum checksum = new Checksum();
    private final ExpandableArrayBuffer head = new ExpandableArrayBuffer();

    ExtentVerifier(SharedExtents extents, PageFile file) {
        this.extents = extents;
        this.file = file;
    }

    /** Copies the last {@code length} bytes of an extent. If any of the extent is damaged, tells the node. */
    boolean copy(ExtentPlace place, int length, MutableDirectBuffer target, int offset) {
        boolean isIntact = copyAndVerify(place, length, target, offset);
        if (!isIntact) {
            extents.onDamaged(place);
        }
        return isIntact;
    }

    private boolean copyAndVerify(ExtentPlace place, int length, MutableDirectBuffer target, int offset) {
        int regionBytes = file.meta().regionBytes;
        DirectBuffer region = file.buffer((int) (place.position / regionBytes));
        int start = (int) (place.position % regionBytes);
        int headLength = place.length - length;
        try {
            head.putBytes(0, region, start, headLength);
            target.putBytes(offset, region, start + headLength, length);
            checksum.compute(head, 0, headLength);
            return PageChecksum.fromCrc(checksum.extend(target, offset, length)) == place.checksum;
        } catch (InternalError e) { // the JVM's report of a block that the disk cannot read
            return false;
        }
    }
}
