package io.stele.admin.migrate;

import io.stele.settings.ListenUrl;
import io.stele.transport.source.SourceMember;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The real {@link EtcdNetwork}. */
final class EtcdPorts implements EtcdNetwork {
    /** So that a member which does not answer delays neither the calls to the others nor the end of the process. */
    static final Executor THREAD_PER_CALL = call -> {
        Thread thread = new Thread(call, "stele-take-over");
        thread.setDaemon(true);
        thread.start();
    };

    private static final int TIMEOUT_MS = 500;

    private final Clusters clusters;

    EtcdPorts(Clusters clusters) {
        this.clusters = clusters;
    }

    @Override
    public SourceMember open(String endpoint) {
        return clusters.openEtcd(endpoint);
    }

    @Override
    public Map<ListenUrl, Port> probe(List<ListenUrl> urls) {
        Map<ListenUrl, CompletableFuture<Port>> probes = new LinkedHashMap<>();
        urls.forEach(url -> probes.put(url, CompletableFuture.supplyAsync(() -> connect(url), THREAD_PER_CALL)));
        Map<ListenUrl, Port> ports = new LinkedHashMap<>();
        probes.forEach((url, probe) -> ports.put(url, probe.join()));
        return ports;
    }

    /** Those of {@code --endpoints} that are open. */
    List<ListenUrl> openEndpoints() {
        Map<ListenUrl, Port> ports = probe(Roster.parse(clusters.etcd().endpoints()));
        return ports.keySet().stream()
                .filter(url -> ports.get(url) == Port.OPEN)
                .toList();
    }

    private static Port connect(ListenUrl url) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.host(), url.port()), TIMEOUT_MS);
            return Port.OPEN;
        } catch (ConnectException refused) {
            return Port.CLOSED;
        } catch (IOException silence) {
            return Port.SILENT;
        }
    }
}
