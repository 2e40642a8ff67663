package io.stele.client.cli;

/** One request on keys, alone or within a transaction. Keys and values are octet strings. */
sealed interface Operation {
    /** The range end that means no end: all keys from the first on. */
    String NO_END = "\0";

    /** Sets a key. */
    record Put(String key, String value, long lease, boolean previous, boolean ignoreValue, boolean ignoreLease)
            implements Operation {}

    /** Deletes a key or a range. An empty end selects the single key. */
    record Delete(String key, String end, boolean previous) implements Operation {}

    /** Reads a key or a range of them; the selector is null if there is none. */
    record Range(
            String key,
            String end,
            long revision,
            long limit,
            Order order,
            Target target,
            Bounds bounds,
            Form form,
            String selector)
            implements Operation {
        Range(String key, String end, long revision, long limit, Order order, Target target, Bounds bounds, Form form) {
            this(key, end, revision, limit, order, target, bounds, form, null);
        }
    }

    /** Watches a key or a range from a revision on; 0 means the next revision. */
    record Watch(String key, String end, long revision, boolean previous, boolean progressNotify, String selector)
            implements Operation {
        Watch(String key, String end, long revision, boolean previous, boolean progressNotify) {
            this(key, end, revision, previous, progressNotify, null);
        }
    }

    /** Direction of a range. */
    enum Order {
        NONE,
        ASCEND,
        DESCEND
    }

    /** Field that a range is sorted by. */
    enum Target {
        KEY,
        VERSION,
        CREATE,
        MODIFY,
        VALUE
    }

    /** Bounds on the revisions of a range's pairs; 0 means no bound. */
    record Bounds(long minCreate, long maxCreate, long minModify, long maxModify) {}

    /** Which parts of the pairs a range returns, and its consistency. */
    record Form(boolean keysOnly, boolean countOnly, boolean serializable) {}

    /** The range end for all keys with this prefix. */
    static String prefixEnd(String prefix) {
        for (int i = prefix.length() - 1; i >= 0; i--) {
            char c = prefix.charAt(i);
            if (c < 0xff) {
                return prefix.substring(0, i) + (char) (c + 1);
            }
        }
        return NO_END;
    }
}
