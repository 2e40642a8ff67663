package io.stele.client.internal.connection;

import io.stele.client.internal.request.Authenticator;
import io.stele.protocol.SendResult;
import io.stele.transport.dial.ServerConnection;

/**
 * Keeps the token of one connection up to date. The token is sent before the first request instead of in the handshake,
 * so a server that turns out to belong to another cluster never sees it.
 */
public final class ConnectionToken {
    private final Authenticator authenticator;
    private final ServerConnection connection;
    private volatile Authenticator.Token presented = Authenticator.Token.NONE;

    public ConnectionToken(Authenticator authenticator, ServerConnection connection) {
        this.authenticator = authenticator;
        this.connection = connection;
    }

    public Authenticator.Token presented() {
        return presented;
    }

    /** Call before each request. Returns a {@link SendResult}. */
    public int present() {
        return presented == authenticator.token() ? SendResult.QUEUED : replace();
    }

    private synchronized int replace() {
        Authenticator.Token current = authenticator.token();
        int result = current.text.equals(presented.text) ? SendResult.QUEUED : connection.setCredentials(current.text);
        if (result == SendResult.QUEUED) {
            presented = current;
        }
        return result;
    }
}
