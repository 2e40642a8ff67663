package io.stele.admin.join;

import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.JoinConnection;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.lifecycle.AcceptLoop;
import io.stele.protocol.PrintableText;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The join port. It is apart from the others, because they refuse a host that has no certificate yet. */
public final class JoinListener implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(JoinListener.class);
    private static final int CONNECTIONS_MAX = 32;
    private static final int CONNECTIONS_PER_ADDRESS_MAX = 8;
    private static final long REFUSAL_LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final AcceptLoop port;
    private final TlsContext tls;
    private final JoinRequests requests;
    private volatile long nextRefusalLogNs = System.nanoTime();

    public JoinListener(Host host) throws IOException {
        ListenUrl url = Host.joinUrl(host.listenPeerUrl());
        tls = JoinConnection.memberTls(host.directory());
        requests = new JoinRequests(host);
        try {
            port = new AcceptLoop("join", url.address());
        } catch (IOException e) {
            throw new IOException(url + ": " + e.getMessage(), e);
        }
        port.startRefusing(
                CONNECTIONS_MAX,
                CONNECTIONS_PER_ADDRESS_MAX,
                socket -> logRefusal(socket, "too many connections"),
                this::serve);
        LOG.info("listening for joining hosts on {}", url);
    }

    @Override
    public void close() throws IOException {
        port.close();
        port.closeConnections();
    }

    private void serve(Socket socket) throws IOException {
        try (JoinConnection connection = new JoinConnection(
                (SSLSocket) tls.jdkClientContext().getSocketFactory().createSocket(socket, null, true))) {
            socket.setTcpNoDelay(true);
            for (Fields request = receive(connection, socket); request != null; request = receive(connection, socket)) {
                try {
                    connection.send(requests.answer(request, connection.isWithMember() && !connection.isWithKeyless()));
                } catch (IOException | ConfigException | TlsException e) {
                    String reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
                    logRefusal(socket, reason);
                    boolean isAboutToken = e instanceof JoinRefusedException refused && refused.isAboutToken();
                    connection.send(new Fields().with("refused", reason).with("about-token", isAboutToken));
                    return;
                }
            }
        }
    }

    /** Limits the time for a whole request. A read timeout would start again with each byte. */
    @SuppressWarnings("FutureReturnValueIgnored") // the read fails when the socket is closed
    private static Fields receive(JoinConnection connection, Socket socket) throws IOException {
        CompletableFuture<Void> received = new CompletableFuture<>();
        received.orTimeout(JoinConnection.HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(timeout -> {
                    CloseHelper.quietClose(socket);
                    return null;
                });
        try {
            return connection.receive();
        } finally {
            received.complete(null);
        }
    }

    private void logRefusal(Socket socket, String reason) {
        if (System.nanoTime() - nextRefusalLogNs >= 0) {
            nextRefusalLogNs = System.nanoTime() + REFUSAL_LOG_INTERVAL_NS;
            LOG.warn("refused a join from {}: {}", socket.getInetAddress().getHostAddress(), PrintableText.of(reason));
        }
    }
}
