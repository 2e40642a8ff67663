package io.stele.transport.discovery;

/** A call to the discovery service has failed. The message is one line with the cause. */
public final class DiscoveryStoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isRefusal;

    public DiscoveryStoreException(String message, boolean isRefusal, Throwable cause) {
        super(message, cause);
        this.isRefusal = isRefusal;
    }

    /** Whether the service has refused this user, so that a retry would fail too. */
    public boolean isRefusal() {
        return isRefusal;
    }
}
