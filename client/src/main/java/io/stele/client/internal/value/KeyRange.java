package io.stele.client.internal.value;

import io.stele.client.Bytes;

/** Which keys a request selects, relative to its key. */
public enum KeyRange {
    ONE,
    /** All keys that start with the key; all keys if it is empty. */
    PREFIX,
    /** The key and all greater keys; all keys if it is empty. */
    FROM,
    /** From the key up to an exclusive end. */
    UNTIL;

    /** The lowest key. As the end of a range, it means that the range has no end. */
    public static final Bytes ZERO_BYTE = Bytes.of(new byte[1]);

    public Bytes start(Bytes key) {
        return key.isEmpty() && (this == PREFIX || this == FROM) ? ZERO_BYTE : key;
    }

    Bytes end(Bytes key, Bytes end) {
        return switch (this) {
            case ONE -> Bytes.EMPTY;
            case PREFIX -> key.prefixEnd();
            case FROM -> ZERO_BYTE;
            case UNTIL -> end;
        };
    }

    /** Refuses an empty single key, which the server would see as the bare prefix. */
    public void checkKey(int length) {
        if (length == 0 && (this == KeyRange.ONE || this == KeyRange.UNTIL)) {
            throw new IllegalArgumentException("a key must not be empty");
        }
    }
}
