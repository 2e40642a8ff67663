package io.stele.server.node.snapshot;

/** A bounded wish to keep WAL that a checkpoint covers. */
public interface WalHold {
    /** The index up to which the WAL may be released. */
    default long releasableIndex() {
        return Long.MAX_VALUE;
    }

    /** The length beyond which the WAL is released all the same. */
    default long walBytesMax() {
        return Long.MAX_VALUE;
    }
}
