package io.stele.machine.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Entries of the tree of users and roles.
 *
 * <pre>
 *   key: | kind 1 | name |
 *
 *   kind   what              value, little endian; text is | length 4 | bytes |
 *   0      the tree's state  | authRevision 8 | enabledRevision 8 * |            name: empty
 *   1      a user            | flags 1 | password hash, text | count 4 | role, text | ... | credentialRevision 8 * |
 *   2      a role            | count 4 | type 1 | key, text | range end, text | ...
 *   3 *    a simple token    | renewedIndex 8 | SHA-256, text | user, text |     name: issuedIndex, 8 big endian
 *   4 *    tokens by age     | issuedIndex 8 |                                   name: renewedIndex, 8 big endian
 * </pre>
 *
 * <p>Parts marked * are written only while authentication is enabled, which needs feature level 2. Credentials from
 * before enabledRevision, or before a user's credentialRevision, are invalid. Tokens are counted entries.
 *
 * <p>Flags of a user: 1, it has no password. Roles of a user and permissions of a role are in the order of their bytes.
 */
public final class AuthDescriptor {
    public static final byte STATE = 0;
    public static final byte USER = 1;
    public static final byte ROLE = 2;
    public static final byte TOKEN = 3;
    public static final byte TOKEN_BY_AGE = 4;

    public static final int NAME_OFFSET = 1;
    public static final int STATE_LENGTH = 8;
    public static final int ENABLED_STATE_LENGTH = 16;
    static final int NO_PASSWORD = 1;

    private AuthDescriptor() {}

    /** Of the tree's state. */
    public static long authRevision(Slice state) {
        return state.buffer().getLong(state.offset(), LITTLE_ENDIAN);
    }

    /** Of the tree's state; 0 while authentication is disabled. */
    public static long enabledRevision(Slice state) {
        return state.length() < ENABLED_STATE_LENGTH
                ? 0
                : state.buffer().getLong(state.offset() + Long.BYTES, LITTLE_ENDIAN);
    }

    /** Returns the offset after the text. */
    static int encodeText(MutableDirectBuffer buffer, int at, byte[] text) {
        buffer.putInt(at, text.length, LITTLE_ENDIAN);
        buffer.putBytes(at + Integer.BYTES, text);
        return at + Integer.BYTES + text.length;
    }

    static byte[] decodeText(DirectBuffer buffer, int at) {
        byte[] text = new byte[buffer.getInt(at, LITTLE_ENDIAN)];
        buffer.getBytes(at + Integer.BYTES, text);
        return text;
    }

    static int textEnd(int at, byte[] text) {
        return at + Integer.BYTES + text.length;
    }
}
