package io.stele.machine.follow;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.record.AuthRecord;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Reads and writes the records of a {@code FollowRequest}. They are cut into parts at any byte, so that neither a long
 * value nor a revision with a million changes needs a long log entry.
 *
 * <pre>
 *   little endian
 *   | kind 8 | number 8 | lease 8 | key length 4 | value length 4 | key | value |
 *
 *   action    kind                       number            lease   key    value
 *   CHANGES   version; 0 for a deletion  create revision   ID      key    value
 *   LEASES    0                          TTL; 0: ended     ID
 *   ACCESS    USER                       1: no password            name   password hash
 *             USER_ROLE, of that user                              role
 *             ROLE                                                 name
 *             PERMISSION, of that role   type                      key    range end
 * </pre>
 */
public final class FollowRecords {
    /**
     * The length of every part but the last. It fits a log entry under any {@code --max-request-bytes}. Two senders cut
     * alike, so each can complete the other's records.
     */
    public static final int PART_LENGTH = 32 * 1024;

    public static final int HEADER_LENGTH = 3 * Long.BYTES + 2 * Integer.BYTES;

    static final int USER = 1;
    static final int USER_ROLE = 2;
    static final int ROLE = 3;
    static final int PERMISSION = 4;

    private static final byte[] NOTHING = {};

    long kind;
    long number;
    long lease;
    byte[] key;
    byte[] value;

    private final IntFunction<byte[]> parts;
    private final int lengthMax;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH).order(LITTLE_ENDIAN);
    private ByteBuffer part = ByteBuffer.wrap(NOTHING);
    private int nextPart;
    private boolean isMalformed;

    /** {@code parts} returns null after the last. {@code lengthMax} bounds a key and its value together. */
    FollowRecords(IntFunction<byte[]> parts, int lengthMax) {
        this.parts = parts;
        this.lengthMax = lengthMax;
    }

    public static byte[] change(long version, long createRevision, long leaseId, ByteBuffer key, ByteBuffer value) {
        byte[] record = new byte[HEADER_LENGTH + key.remaining() + value.remaining()];
        ByteBuffer.wrap(record)
                .order(LITTLE_ENDIAN)
                .putLong(version)
                .putLong(createRevision)
                .putLong(leaseId)
                .putInt(key.remaining())
                .putInt(value.remaining())
                .put(key.duplicate())
                .put(value.duplicate());
        return record;
    }

    public static byte[] lease(long leaseId, long ttl) {
        return change(0, ttl, leaseId, ByteBuffer.wrap(NOTHING), ByteBuffer.wrap(NOTHING));
    }

    public static void user(byte[] name, AuthRecord.User user, Consumer<byte[]> out) {
        out.accept(access(USER, user.hasNoPassword ? 1 : 0, name, user.passwordHash));
        user.roles.forEach(role -> out.accept(access(USER_ROLE, 0, role, NOTHING)));
    }

    public static void role(byte[] name, AuthRecord.Role role, Consumer<byte[]> out) {
        out.accept(access(ROLE, 0, name, NOTHING));
        role.permissions.forEach(each -> out.accept(access(PERMISSION, each.type(), each.key(), each.rangeEnd())));
    }

    /** Rises with each change of users, roles or the auth setting: enabling keeps the auth revision. */
    public static long accessNumber(long authRevision, boolean isEnabled) {
        return 2 * Math.max(1, authRevision) + (isEnabled ? 1 : 0);
    }

    private static byte[] access(int kind, long number, byte[] key, byte[] value) {
        return change(kind, number, 0, ByteBuffer.wrap(key), ByteBuffer.wrap(value));
    }

    /** Moves to the next record. False after the last, and at one that is cut off or too long. */
    boolean next() {
        if (!hasBytes()) {
            return false;
        }
        isMalformed = true;
        if (!read(header.array())) {
            return false;
        }
        kind = header.rewind().getLong();
        number = header.getLong();
        lease = header.getLong();
        int keyLength = header.getInt();
        int valueLength = header.getInt();
        if (keyLength < 0 || valueLength < 0 || valueLength > lengthMax - keyLength) {
            return false;
        }
        key = new byte[keyLength];
        value = new byte[valueLength];
        isMalformed = !read(key) || !read(value);
        return !isMalformed;
    }

    boolean isMalformed() {
        return isMalformed;
    }

    private boolean read(byte[] into) {
        int at = 0;
        while (at < into.length && hasBytes()) {
            int length = Math.min(part.remaining(), into.length - at);
            part.get(into, at, length);
            at += length;
        }
        return at == into.length;
    }

    private boolean hasBytes() {
        while (!part.hasRemaining()) {
            byte[] bytes = parts.apply(nextPart++);
            if (bytes == null) {
                return false;
            }
            part = ByteBuffer.wrap(bytes);
        }
        return true;
    }
}
