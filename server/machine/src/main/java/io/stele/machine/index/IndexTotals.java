package io.stele.machine.index;

import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.StateDigest;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Sums up the entries of the tree of label indexes, to verify a stored or a received state against its metadata. */
public final class IndexTotals {
    static final long DIGEST_KIND = 0x3F84_D5B5_B547_0917L;

    private final StateDigest digest;
    private final UnsafeBuffer keyAtZero = new UnsafeBuffer(0, 0);
    private final Slice key = new Slice();
    private long byteCount;

    public IndexTotals(StateDigest digest) {
        this.digest = digest;
    }

    /** Throws IllegalStateException if the entry is malformed. */
    public void add(DirectBuffer buffer, int keyOffset, int keyLength, Slice value) {
        if (keyLength < IndexDescriptor.HEADER_LENGTH) {
            throw new IllegalStateException("an index entry has a key of " + keyLength + " bytes");
        }
        byteCount += keyLength + value.length();
        if (!IndexDescriptor.isMarker(key.wrap(buffer, keyOffset, keyLength))) {
            keyAtZero.wrap(buffer, keyOffset, keyLength);
            digest.addEntry(DIGEST_KIND, keyAtZero, keyLength, value.buffer(), value.offset(), value.length());
        } else if (value.length() != Long.BYTES) {
            throw new IllegalStateException("an index change marker has " + value.length() + " bytes");
        }
    }

    /** Why the entries contradict the metadata, apart from the digest; null if they agree. */
    public String problem(MachineMetadata metadata) {
        return byteCount == metadata.indexBytes()
                ? null
                : "the indexes have " + byteCount + " bytes, expected " + metadata.indexBytes();
    }
}
