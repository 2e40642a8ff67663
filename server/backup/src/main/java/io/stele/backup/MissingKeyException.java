package io.stele.backup;

import java.io.IOException;

/** A file is encrypted with a key that the key file lacks. The message names the file and the key's ID. */
public final class MissingKeyException extends IOException {
    private static final long serialVersionUID = 1;

    public MissingKeyException(String message) {
        super(message);
    }
}
