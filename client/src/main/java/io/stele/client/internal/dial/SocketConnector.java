package io.stele.client.internal.dial;

import io.stele.client.internal.EtcdTransport;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.settings.Endpoint;
import io.stele.transport.dial.Dialer;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects over sockets: with Stele's own protocol, or with gRPC if the server turns out to be etcd. */
final class SocketConnector implements Connector {
    final Dialer dialer;
    final ClientSettings settings;

    /** Null until a server has rejected Stele's protocol. */
    private volatile @Nullable EtcdTransport etcd;

    private final Consumer<Throwable> onFailure;
    private volatile boolean isClosing;

    SocketConnector(Dialer dialer, ClientSettings settings, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.dialer = dialer;
        this.settings = settings;
    }

    @Override
    public void open(Endpoint endpoint, Dialer.@Nullable Security tls, ConnectionHandler handler) {
        new ServerDetection(this, endpoint, tls, handler).dialStele();
    }

    @Override
    public void beginBatch() {
        dialer.batch().begin();
    }

    @Override
    public void endBatch() {
        dialer.batch().end();
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Returns null without {@code stele-client-etcd}. Only the dialer's threads call it, so never after closing. */
    synchronized @Nullable EtcdTransport etcd() {
        if (etcd == null) {
            etcd = ServiceLoader.load(EtcdTransport.class, EtcdTransport.class.getClassLoader())
                    .findFirst()
                    .orElse(null);
            if (etcd != null) {
                etcd.onFailure(onFailure);
            }
        }
        return etcd;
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
        return dialer.inNetworkThread() || (etcd != null && etcd.inNetworkThread());
    }

    @Override
    public void close() {
        isClosing = true;
        dialer.close();
        if (etcd != null) {
            etcd.close();
        }
    }
}
