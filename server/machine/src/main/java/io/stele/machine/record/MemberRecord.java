package io.stele.machine.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A member's name and URLs. In an update, a null part is left unchanged. Little endian:
 *
 * <pre>
 *   0            8          12
 *   +------------+----------+--------+----------+---------------+----------+-----------------+
 *   | member id  | length   | name   | length   | peer URLs     | length   | client URLs     |
 *   +------------+----------+--------+----------+---------------+----------+-----------------+
 *                  length -1: null                comma-separated
 * </pre>
 *
 * @param name empty until the member has started for the first time
 * @param mark unless it is {@link Mark#NONE}, its code follows the client URLs as one byte
 */
public record MemberRecord(long memberId, String name, List<String> peerUrls, List<String> clientUrls, Mark mark) {
    private static final int PART_LENGTH_MAX = 16 * 1024;
    private static final int ABSENT = -1;

    /** What kind of learner a member is. */
    public enum Mark {
        /** A voter or an ordinary learner. In an update, the mark is left unchanged. */
        NONE(0),
        /** The leader promotes it once it has caught up; feature level 3. */
        AUTO_PROMOTED(1),
        /** A read replica, which serves clients; feature level 6. */
        REPLICA(2),
        /** A read replica whose host has the cluster's keys, so that it may become a voter; feature level 8. */
        STANDBY(3);

        private final int code;

        Mark(int code) {
            this.code = code;
        }
    }

    public MemberRecord {
        peerUrls = peerUrls == null ? null : List.copyOf(peerUrls);
        clientUrls = clientUrls == null ? null : List.copyOf(clientUrls);
    }

    public MemberRecord(long memberId, String name, List<String> peerUrls, List<String> clientUrls) {
        this(memberId, name, peerUrls, clientUrls, Mark.NONE);
    }

    public MemberRecord(
            long memberId, String name, List<String> peerUrls, List<String> clientUrls, boolean autoPromotes) {
        this(memberId, name, peerUrls, clientUrls, autoPromotes ? Mark.AUTO_PROMOTED : Mark.NONE);
    }

    public boolean autoPromotes() {
        return mark == Mark.AUTO_PROMOTED;
    }

    /** Whether it is a read replica: a plain one or a standby. */
    public boolean isReplica() {
        return mark == Mark.REPLICA || isStandby();
    }

    public boolean isStandby() {
        return mark == Mark.STANDBY;
    }

    public MemberRecord withMark(Mark value) {
        return new MemberRecord(memberId, name, peerUrls, clientUrls, value);
    }

    public MemberRecord withReplicaMark(boolean value) {
        return value == isReplica() ? this : withMark(value ? Mark.REPLICA : Mark.NONE);
    }

    /** This record with the parts that a change brings. */
    public MemberRecord with(MemberRecord change) {
        return new MemberRecord(
                memberId,
                change.name == null ? name : change.name,
                change.peerUrls == null ? peerUrls : change.peerUrls,
                change.clientUrls == null ? clientUrls : change.clientUrls,
                change.mark == Mark.NONE ? mark : change.mark);
    }

    /** Whether {@link #decode} would accept it. Every member must always be able to decode a committed record. */
    public boolean isEncodable() {
        return isPart(name)
                && isPart(peerUrls == null ? null : String.join(",", peerUrls))
                && isPart(clientUrls == null ? null : String.join(",", clientUrls));
    }

    private static boolean isPart(String text) {
        return text == null || text.getBytes(StandardCharsets.UTF_8).length <= PART_LENGTH_MAX;
    }

    /** Writes the record; returns its length. */
    public int encode(MutableDirectBuffer buffer, int offset) {
        buffer.putLong(offset, memberId, LITTLE_ENDIAN);
        int at = putText(buffer, offset + Long.BYTES, name);
        at = putText(buffer, at, peerUrls == null ? null : String.join(",", peerUrls));
        at = putText(buffer, at, clientUrls == null ? null : String.join(",", clientUrls));
        if (mark != Mark.NONE) {
            buffer.putByte(at++, (byte) mark.code);
        }
        return at - offset;
    }

    private static int putText(MutableDirectBuffer buffer, int at, String text) {
        if (text == null) {
            buffer.putInt(at, ABSENT, LITTLE_ENDIAN);
            return at + Integer.BYTES;
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        buffer.putInt(at, bytes.length, LITTLE_ENDIAN);
        buffer.putBytes(at + Integer.BYTES, bytes);
        return at + Integer.BYTES + bytes.length;
    }

    /** Reads what {@link #encode} has written; throws on anything else. */
    public static MemberRecord decode(DirectBuffer buffer, int offset, int length) {
        Reader reader = new Reader(buffer, offset, offset + length);
        MemberRecord record = new MemberRecord(
                reader.memberId(), reader.text(), split(reader.text()), split(reader.text()), reader.mark());
        if (reader.at != reader.limit) {
            throw new IllegalArgumentException("bytes are left over behind a member");
        }
        return record;
    }

    private static List<String> split(String text) {
        if (text == null) {
            return null;
        }
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    private static final class Reader {
        private final DirectBuffer buffer;
        private final int limit;
        private int at;

        Reader(DirectBuffer buffer, int offset, int limit) {
            this.buffer = buffer;
            this.at = offset;
            this.limit = limit;
        }

        long memberId() {
            check(Long.BYTES);
            at += Long.BYTES;
            return buffer.getLong(at - Long.BYTES, LITTLE_ENDIAN);
        }

        String text() {
            check(Integer.BYTES);
            int length = buffer.getInt(at, LITTLE_ENDIAN);
            at += Integer.BYTES;
            if (length == ABSENT) {
                return null;
            }
            if (length < 0 || length > PART_LENGTH_MAX) {
                throw new IllegalArgumentException("a member's text of " + length + " bytes");
            }
            check(length);
            byte[] bytes = new byte[length];
            buffer.getBytes(at, bytes);
            at += length;
            return new String(bytes, StandardCharsets.UTF_8);
        }

        Mark mark() {
            for (Mark mark : Mark.values()) {
                if (mark != Mark.NONE && at < limit && buffer.getByte(at) == mark.code) {
                    at++;
                    return mark;
                }
            }
            return Mark.NONE;
        }

        private void check(int length) {
            if (length > limit - at) {
                throw new IllegalArgumentException("a member is cut off");
            }
        }
    }
}
