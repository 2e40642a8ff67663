package io.stele.client.internal.dial;

import io.stele.client.internal.Network;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.settings.Endpoint;
import io.stele.transport.dial.Dialer;
import org.jspecify.annotations.Nullable;

/** Connects over a {@link Network}. */
record NetworkConnector(Network network, Scheduler scheduler) implements Connector {
    @Override
    public void open(Endpoint endpoint, Dialer.@Nullable Security tls, ConnectionHandler handler) {
        network.open(
                endpoint.host(),
                endpoint.port(),
                endpoint.isTls(),
                new LinkConnection(network, scheduler, handler, network.isEtcd()));
    }

    @Override
    public void execute(Runnable task) {
        network.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        network.schedule(task, delayNs);
    }

    @Override
    public boolean inNetworkThread() {
        return network.inNetworkThread();
    }

    @Override
    public void close() {
        network.close();
    }
}
