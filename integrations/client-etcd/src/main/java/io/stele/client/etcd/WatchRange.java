package io.stele.client.etcd;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys of a watch, and range ends that keep etcd's gRPC proxy from coalescing it with another.
 *
 * <p>The proxy serves watches of exactly the same range from one watch of its own, and then loses events without an
 * error. It takes a watch for current after its first 1,000 revisions, and it adds watches to one that a compaction has
 * ended. A client can detect neither, so it asks for a range that no other watch has.
 *
 * @param end as in etcd's requests: empty for a single key, and a zero byte for no limit
 */
record WatchRange(ByteString key, ByteString end) {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final ByteString HIGHEST = ByteString.fromHex("ff".repeat(256));

    /** Whether a key that is not below the range is in it. */
    boolean reaches(ByteString other) {
        return end.equals(ZERO)
                || ByteString.unsignedLexicographicalComparator().compare(other, limit()) < 0;
    }

    /** etcd reads an empty key as a zero byte. */
    private ByteString limit() {
        return end.isEmpty() ? (key.isEmpty() ? ZERO : key).concat(ZERO) : end;
    }

    /**
     * The ends to try in turn. The first is just above the true one, which the user's permissions may not allow. The
     * second is just below it, and leaves out only keys that continue with 256 bytes of 0xff there. A range may lack
     * either of them. The last is the true end.
     */
    List<ByteString> unsharedEnds(long random) {
        ByteString unique = ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, random));
        List<ByteString> ends = new ArrayList<>();
        if (end.equals(ZERO)) {
            ends.add(HIGHEST.concat(unique));
        } else if (reaches(key)) {
            ends.add(limit().concat(ZERO).concat(unique));
            byte[] below = limit().toByteArray();
            if (below[below.length - 1] != 0) {
                below[below.length - 1]--;
                ends.add(ByteString.copyFrom(below).concat(HIGHEST).concat(unique));
            }
        }
        ends.add(end);
        return ends;
    }
}
