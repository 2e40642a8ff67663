package io.stele.gateway.v2;

/** The v2 actions. Their codes are stored in values, so they must not change. */
enum Action {
    /** A parent directory that was created implicitly. Watchers get no event for it. */
    IMPLIED(0, ""),
    GET(1, "get"),
    SET(2, "set"),
    CREATE(3, "create"),
    UPDATE(4, "update"),
    COMPARE_AND_SWAP(5, "compareAndSwap"),
    DELETE(6, "delete"),
    COMPARE_AND_DELETE(7, "compareAndDelete"),
    EXPIRE(8, "expire");

    private static final Action[] ALL = values();

    final int code;
    final String text;

    Action(int code, String text) {
        this.code = code;
        this.text = text;
    }

    static Action of(int code) {
        if (code < 0 || code >= ALL.length) {
            throw new IllegalArgumentException("no action has the code " + code);
        }
        return ALL[code];
    }
}
