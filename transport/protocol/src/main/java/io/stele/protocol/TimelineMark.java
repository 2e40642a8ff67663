package io.stele.protocol;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * What a member tells a client about the timeline that it serves, beside its cluster ID. It continues the block of a
 * {@code ServerHello}.
 *
 * <pre>
 *   little endian
 *   0               8               16              24          25
 *   +---------------+---------------+---------------+-----------+
 *   | originId      | startRevision | etcdClusterId | isPending |
 *   +---------------+---------------+---------------+-----------+
 * </pre>
 *
 * @param timelineId differs after each bootstrap, restore and recovery; 0 until the members have agreed on it
 * @param startRevision of the take-over from etcd; 0 without one
 * @param etcdClusterId the etcd whose history this one is, up to {@code startRevision}; 0 if there is none
 * @param isPending whether the member serves no keys at present, and so names no timeline
 */
public record TimelineMark(long timelineId, long startRevision, long etcdClusterId, boolean isPending) {
    public static final int LENGTH = 3 * Long.BYTES + 1;

    /**
     * The timeline ID of every cluster that a release without timeline IDs has created. No drawn one has all bits set.
     */
    public static final long LEGACY_TIMELINE_ID = -1;

    /** Stands for a server that tells only its cluster ID, as etcd does. */
    public static final TimelineMark UNKNOWN = new TimelineMark(0, 0, 0, false);

    public static final TimelineMark PENDING = new TimelineMark(0, 0, 0, true);

    public static TimelineMark read(DirectBuffer buffer, int offset) {
        return new TimelineMark(
                buffer.getLong(offset, LITTLE_ENDIAN),
                buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN),
                buffer.getLong(offset + 2 * Long.BYTES, LITTLE_ENDIAN),
                buffer.getByte(offset + 3 * Long.BYTES) != 0);
    }

    public void write(MutableDirectBuffer buffer, int offset) {
        buffer.putLong(offset, timelineId, LITTLE_ENDIAN);
        buffer.putLong(offset + Long.BYTES, startRevision, LITTLE_ENDIAN);
        buffer.putLong(offset + 2 * Long.BYTES, etcdClusterId, LITTLE_ENDIAN);
        buffer.putByte(offset + 3 * Long.BYTES, (byte) (isPending ? 1 : 0));
    }
}
