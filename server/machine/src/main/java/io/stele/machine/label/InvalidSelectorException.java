package io.stele.machine.label;

/** A selector cannot be parsed. The message names the cause and is meant for the client. */
public final class InvalidSelectorException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidSelectorException(String cause) {
        super(cause, null, false, false);
    }
}
