package io.stele.server.warmup;

import io.stele.transport.frontend.FrontEnd;
import io.stele.transport.frontend.SampleClient;
import io.stele.transport.frontend.SampleRequests;
import io.stele.transport.tls.TlsContext;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/** The one sample load: a connection per protocol to each scratch member, which one thread uses in turn. */
public final class SampleLoad implements AutoCloseable {
    /** Batches run the code of a request more often in the same time; single requests take paths of their own. */
    private static final int[] BATCHES = {1, 32, 1, 8, 2, 32, 1};

    private static final int READ_TIMEOUT_MS = (int) TimeUnit.SECONDS.toMillis(10);

    private final List<Socket> sockets = new ArrayList<>();
    private final List<SampleClient> clients = new ArrayList<>();
    private int sentCount;
    private int succeededCount;

    /** Connects a client of each protocol, and sends each kind of request once; {@code tls} is null for plaintext. */
    public void connect(String host, int port, TlsContext tls) throws IOException {
        List<SampleClient> added = new ArrayList<>(List.of(new NativeSampleClient(clients.size())));
        for (FrontEnd frontEnd : ServiceLoader.load(FrontEnd.class)) {
            added.addAll(frontEnd.sampleClients(clients.size() + added.size()));
        }
        for (SampleClient client : added) {
            Socket plain = new Socket(host, port);
            sockets.add(plain);
            plain.setTcpNoDelay(true);
            plain.setSoTimeout(READ_TIMEOUT_MS);
            Socket socket = tls == null ? plain : tls.handshake(plain, host);
            client.open(new BufferedInputStream(socket.getInputStream()), socket.getOutputStream());
            call(client, SampleRequests.Kind.values().length);
            clients.add(client);
        }
    }

    /** Sends about {@code count} requests, or fewer if it is stopped. */
    public void run(int count, BooleanSupplier isStopped) throws IOException {
        for (int round = 0; sentCount < count && !isStopped.getAsBoolean(); round++) {
            call(clients.get(round % clients.size()), BATCHES[round % BATCHES.length]);
        }
    }

    private void call(SampleClient client, int count) throws IOException {
        succeededCount += client.call(count);
        sentCount += count;
    }

    public int sentCount() {
        return sentCount;
    }

    public int succeededCount() {
        return succeededCount;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(sockets);
    }
}
