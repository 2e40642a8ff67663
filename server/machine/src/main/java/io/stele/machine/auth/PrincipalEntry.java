package io.stele.machine.auth;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.record.Bytes;
import io.stele.machine.record.StateDigest;
import io.stele.protocol.MalformedMessageException;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A request with its principal, as a log entry and as a forwarded request. The principal follows the request, so that
 * the request begins at the same offset as in a plain command.
 *
 * <pre>
 *   | request | user, UTF-8 | authRevision 8 | length of user 2 | kind 1 |      little endian
 * </pre>
 *
 * <p>An instance caches recent principals, so that coding them again allocates nothing. For one thread.
 */
public final class PrincipalEntry {
    /** The log entry type; feature level 2. */
    public static final byte TYPE = 3;

    /** A kind's position is its code in the log. */
    private static final List<Principal.Kind> KINDS = List.of(
            Principal.Kind.ANONYMOUS,
            Principal.Kind.INTERNAL,
            Principal.Kind.USER,
            Principal.Kind.JWT_USER,
            Principal.Kind.MONITOR);

    public static final int KIND_CODE_MAX = KINDS.size() - 1;

    private static final int KIND_FROM_END = 1;
    private static final int USER_LENGTH_FROM_END = KIND_FROM_END + Short.BYTES;
    private static final int FIXED_LENGTH = USER_LENGTH_FROM_END + Long.BYTES;

    /** Bytes that a principal adds to a request at most. */
    public static final int OVERHEAD_MAX = FIXED_LENGTH + Principal.USER_LENGTH_MAX;

    private static final int CACHE_SLOTS = 256;

    private final Coded[] byUser = new Coded[CACHE_SLOTS];
    private final Coded[] byBytes = new Coded[CACHE_SLOTS];

    /** Length of the request in a command entry of either type. */
    public static int requestLength(byte entryType, DirectBuffer entry, int offset, int length) {
        if (entryType != TYPE) {
            return length;
        }
        int requestLength = length < FIXED_LENGTH
                ? -1
                : length
                        - FIXED_LENGTH
                        - (entry.getShort(offset + length - USER_LENGTH_FROM_END, LITTLE_ENDIAN) & 0xFFFF);
        if (requestLength < 0) {
            throw new MalformedMessageException("a principal does not fit its request");
        }
        return requestLength;
    }

    public static int kindCode(DirectBuffer entry, int offset, int length) {
        return entry.getByte(offset + length - KIND_FROM_END) & 0xFF;
    }

    /** Writes the principal after a request that ends at {@code offset}; returns the offset after the principal. */
    public int append(Principal principal, MutableDirectBuffer entry, int offset) {
        int slot = principal.user().hashCode() & (CACHE_SLOTS - 1);
        if (byUser[slot] == null || !byUser[slot].principal.equals(principal)) {
            byUser[slot] = encode(principal);
        }
        DirectBuffer bytes = byUser[slot].bytes;
        entry.putBytes(offset, bytes, 0, bytes.capacity());
        return offset + bytes.capacity();
    }

    public Principal principal(DirectBuffer entry, int offset, int length) {
        int start = offset + requestLength(TYPE, entry, offset, length);
        int codedLength = offset + length - start;
        int slot = (int) StateDigest.valueHash(entry, start, codedLength) & (CACHE_SLOTS - 1);
        Coded cached = byBytes[slot];
        if (cached == null || !Bytes.equal(cached.bytes, 0, cached.bytes.capacity(), entry, start, codedLength)) {
            byBytes[slot] = encode(decode(entry, start, codedLength));
        }
        return byBytes[slot].principal;
    }

    private static Principal decode(DirectBuffer entry, int offset, int length) {
        int kind = kindCode(entry, offset, length);
        if (kind > KIND_CODE_MAX) {
            throw new MalformedMessageException("unknown principal kind " + kind);
        }
        int userLength = length - FIXED_LENGTH;
        return new Principal(
                KINDS.get(kind),
                entry.getStringWithoutLengthUtf8(offset, userLength),
                entry.getLong(offset + userLength, LITTLE_ENDIAN));
    }

    private static Coded encode(Principal principal) {
        byte[] user = principal.user().getBytes(UTF_8);
        int length = user.length + FIXED_LENGTH;
        UnsafeBuffer bytes = new UnsafeBuffer(Arrays.copyOf(user, length));
        bytes.putLong(user.length, principal.authRevision(), LITTLE_ENDIAN);
        bytes.putShort(length - USER_LENGTH_FROM_END, (short) user.length, LITTLE_ENDIAN);
        bytes.putByte(length - KIND_FROM_END, (byte) KINDS.indexOf(principal.kind()));
        return new Coded(principal, bytes);
    }

    private record Coded(Principal principal, DirectBuffer bytes) {}
}
