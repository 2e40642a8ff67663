package io.stele.server.node.member;

/**
 * A rollback of the running process was detected, as after restoring a VM image: its state is older than its peers
 * remember. Nothing is damaged, and a restart recovers.
 */
public final class RollbackDetectedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public RollbackDetectedException(String message) {
        super(message);
    }
}
