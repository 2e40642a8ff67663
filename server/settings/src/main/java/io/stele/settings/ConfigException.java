package io.stele.settings;

/** An invalid flag, variable or file. The message is the one line shown to the operator. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message);
    }
}
