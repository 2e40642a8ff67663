package io.stele.backup;

import java.io.IOException;

/** A request failed because of a permission or a setting, so waiting is unlikely to help. */
public class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    public RefusedException(String message) {
        super(message);
    }

    /** Whether it is a refusal after all: a subclass may also stand for responses that ask to try again. */
    public boolean isLasting() {
        return true;
    }
}
