package io.stele.client;

/** Which keys a request selects, relative to its key. */
enum KeyRange {
    ONE,
    /** All keys that start with the key; all keys if it is empty. */
    PREFIX,
    /** The key and all greater keys; all keys if it is empty. */
    FROM,
    /** From the key up to an exclusive end. */
    UNTIL;

    /** The lowest key. As the end of a range, it means that the range has no end. */
    static final Bytes ZERO_BYTE = Bytes.of(new byte[1]);

    Bytes start(Bytes key) {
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
    void checkKey(int length) {
        if (length == 0 && (this == KeyRange.ONE || this == KeyRange.UNTIL)) {
            throw new IllegalArgumentException("a key must not be empty");
        }
    }
}
