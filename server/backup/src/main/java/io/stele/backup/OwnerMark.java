package io.stele.backup;

import static io.stele.backup.SegmentDescriptor.POINT_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.storage.file.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Names the process that keeps a series for its cluster. Little endian.
 *
 * <pre>
 *   0       68       72          80        88       96        104
 *   +-------+--------+-----------+---------+--------+---------+
 *   | point | CRC32C | member id | boot id | serial | leaseMs |
 *   +-------+--------+-----------+---------+--------+---------+
 * </pre>
 *
 * <p>The file has the name of an idle mark of member 0, which no member is, and its {@link Point} has only a time. So
 * releases up to 0.7.0 read it as a mark that matches no state, and delete it with its series.
 *
 * @param bootId identifies one run of the member's process
 * @param serial rises with each owner mark of a series. It is in milliseconds, and at least {@code timeMs}.
 * @param leaseMs the process means to renew the owner mark within this time; 0 if it is stopping
 */
public record OwnerMark(long memberId, long bootId, long serial, long timeMs, long leaseMs) {
    private static final int CRC = POINT_LENGTH;
    private static final int MEMBER = CRC + Integer.BYTES;
    private static final int BOOT = MEMBER + Long.BYTES;
    private static final int SERIAL = BOOT + Long.BYTES;
    private static final int LEASE = SERIAL + Long.BYTES;
    private static final int LENGTH = LEASE + Long.BYTES;

    /** Throws {@link BackupException} if the file is damaged. */
    public static OwnerMark read(Series series) throws IOException {
        byte[] bytes;
        try (InputStream in = series.store().read(series.ownerMarkPath(), 0)) {
            bytes = in.readNBytes(LENGTH);
        }
        String file = series.store().describe(series.ownerMarkPath());
        Point point = SegmentDescriptor.decode(bytes, series.clusterId(), file);
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        if (bytes.length < LENGTH || buffer.getInt(CRC, LITTLE_ENDIAN) != crc(buffer)) {
            throw new BackupException(file + " is damaged");
        }
        return new OwnerMark(
                buffer.getLong(MEMBER, LITTLE_ENDIAN),
                buffer.getLong(BOOT, LITTLE_ENDIAN),
                buffer.getLong(SERIAL, LITTLE_ENDIAN),
                point.timeMs(),
                buffer.getLong(LEASE, LITTLE_ENDIAN));
    }

    public byte[] encode(long clusterId) {
        byte[] point = SegmentDescriptor.encode(clusterId, new Point(0, 0, 0, 0, timeMs, 0));
        UnsafeBuffer buffer = new UnsafeBuffer(Arrays.copyOf(point, LENGTH));
        buffer.putLong(MEMBER, memberId, LITTLE_ENDIAN);
        buffer.putLong(BOOT, bootId, LITTLE_ENDIAN);
        buffer.putLong(SERIAL, serial, LITTLE_ENDIAN);
        buffer.putLong(LEASE, leaseMs, LITTLE_ENDIAN);
        buffer.putInt(CRC, crc(buffer), LITTLE_ENDIAN);
        return buffer.byteArray();
    }

    private static int crc(UnsafeBuffer buffer) {
        return new Checksum().compute(buffer, MEMBER, LENGTH - MEMBER);
    }
}
