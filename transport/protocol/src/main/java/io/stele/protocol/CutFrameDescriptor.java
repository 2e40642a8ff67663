package io.stele.protocol;

/**
 * A reply frame whose last values follow in pieces, because its client has no room for them yet. Only the gateway asks
 * for such frames, so they never leave the process. Each part travels as the data of a SnapshotReply:
 *
 * <pre>
 *   | the frame, with stubs | piece of the first value | piece | ... | piece of the next value | ...
 *
 *   a stub is a KeyValue:   | version: negated | ... | key | value: the real value's length, as int32 |
 * </pre>
 */
public final class CutFrameDescriptor {
    /** A value up to this length is never cut. */
    public static final int WHOLE_VALUE_LENGTH_MAX = 4 * 1024;

    public static final int STUB_LENGTH = Integer.BYTES;

    /** All pieces of a value but the last are multiples of this, so that each can be printed as base64 alone. */
    public static final int PIECE_UNIT = 3;

    private CutFrameDescriptor() {}
}
