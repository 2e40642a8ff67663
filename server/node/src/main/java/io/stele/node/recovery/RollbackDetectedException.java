package io.stele.node.recovery;

/**
 * A rollback that the running process cannot repair: the process itself is older than its peers remember, as in a
 * restored VM, or the operator has confirmed that a sole voter's disk is old. A restart recovers.
 */
public final class RollbackDetectedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public RollbackDetectedException(String message) {
        super(message);
    }
}
