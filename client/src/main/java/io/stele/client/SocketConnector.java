package io.stele.client;

import io.stele.client.ClientContext.Endpoint;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.ServerHandler;

/** Connects over sockets, with Stele's own protocol. */
record SocketConnector(Dialer dialer, ClientContext context, ClientTls tlsSettings) implements Connector {
    @Override
    public void open(Endpoint endpoint, Dialer.Security tls, ServerHandler handler) {
        dialer.open(endpoint.host(), endpoint.port(), tls, handler);
    }

    @Override
    public void execute(Runnable task) {
        dialer.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        dialer.schedule(task, delayNs);
    }

    @Override
    public boolean inNetworkThread() {
        return dialer.inNetworkThread();
    }

    @Override
    public void close() {
        dialer.close();
    }
}
