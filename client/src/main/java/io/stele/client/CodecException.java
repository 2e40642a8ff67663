package io.stele.client;

/** A {@link Codec} could not convert a value, and nothing was written. The message names the key if it is known. */
public final class CodecException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CodecException(String message, Throwable cause) {
        super(message, cause);
    }
}
