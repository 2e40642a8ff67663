package io.stele.admin.host;

import java.io.IOException;

/** A member has refused a request on its join port. The message names the remedy. */
public final class JoinRefusedException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isAboutToken;

    public JoinRefusedException(String message) {
        this(message, false);
    }

    public JoinRefusedException(String message, boolean isAboutToken) {
        super(message);
        this.isAboutToken = isAboutToken;
    }

    /** Whether the join token is unknown, used, expired or for another cluster. */
    public boolean isAboutToken() {
        return isAboutToken;
    }
}
