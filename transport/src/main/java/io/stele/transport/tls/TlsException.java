package io.stele.transport.tls;

/** A TLS file or setting cannot be used. The message is one line that names the file and the cause. */
public final class TlsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public TlsException(String message) {
        super(message);
    }

    public TlsException(String message, Throwable cause) {
        super(message, cause);
    }
}
