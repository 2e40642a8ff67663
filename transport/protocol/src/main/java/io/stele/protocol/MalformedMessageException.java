package io.stele.protocol;

/** The bytes do not match the schema. The connection that they came from is closed. */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedMessageException(String message) {
        super(message);
    }
}
