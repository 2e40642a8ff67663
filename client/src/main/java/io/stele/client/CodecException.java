package io.stele.client;

/** A {@link Codec} could not convert a value, and nothing was written. The message names the key if it is known. */
public final class CodecException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the failure to decode this pair's value. */
    public CodecException(KeyValue pair, Throwable cause) {
        this("cannot decode the value of key \"" + pair.key() + "\" at revision " + pair.modRevision(), cause);
    }

    CodecException(String message, Throwable cause) {
        super(message, cause);
    }
}
