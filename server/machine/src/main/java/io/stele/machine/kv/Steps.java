package io.stele.machine.kv;

/**
 * The unit in which slices and limits count the work of a read. A step is the visit of one short key in a scan. The
 * weights decide which transactions are refused when they are applied, so they must be the same on all members.
 */
public final class Steps {
    /** A value takes a search in another tree. */
    private static final int VALUE_LOOKUP = 15;

    /** All bytes that are read are verified against their checksum. */
    public static final int BYTES = 512;

    private Steps() {}

    public static int ofKey(int length) {
        return 1 + length / BYTES;
    }

    public static int ofValue(int length) {
        return VALUE_LOOKUP + length / BYTES;
    }
}
