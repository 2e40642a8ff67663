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

    Bytes start(Bytes key) {
        return key.isEmpty() && (this == PREFIX || this == FROM) ? Bytes.ZERO : key;
    }

    Bytes end(Bytes key, Bytes end) {
        return switch (this) {
            case ONE -> Bytes.EMPTY;
            case PREFIX -> key.prefixEnd();
            case FROM -> Bytes.ZERO;
            case UNTIL -> end;
        };
    }
}
