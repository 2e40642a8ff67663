package io.stele.server;

/**
 * A running member has found a damaged WAL record. Its next start truncates the WAL there and fetches the rest from the
 * leader, so a supervisor should restart it. A sole voter fails at that start instead.
 */
public final class WalDamageException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public WalDamageException(Throwable cause) {
        super(cause.getMessage() + "; a restart repairs the WAL from the other members", cause);
    }
}
