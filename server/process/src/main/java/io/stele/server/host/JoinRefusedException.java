package io.stele.server.host;

import java.io.IOException;

/** A member has refused a request on its join port. The message names the remedy. */
final class JoinRefusedException extends IOException {
    private static final long serialVersionUID = 1;

    JoinRefusedException(String message) {
        super(message);
    }
}
