package io.stele.transport.source;

/** A source cannot be read. The message is one line with the cause and the remedy. */
public final class KeySourceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public KeySourceException(String message) {
        super(message);
    }
}
