package io.stele.admin.host;

import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A TLS 1.3 connection to or from a join port. Each message is {@link Fields} of less than 64 KiB, after its length. A
 * reply with the field {@code refused} ends the connection. It also has {@code about-token}.
 */
public final class JoinConnection implements Closeable {
    static final int CONNECT_TIMEOUT_MS = 5_000;
    public static final int HANDSHAKE_TIMEOUT_MS = 20_000;
    static final int REPLY_TIMEOUT_MS = 120_000;

    private final SSLSocket socket;

    public JoinConnection(SSLSocket socket) {
        this.socket = socket;
        socket.setEnabledProtocols(new String[] {"TLSv1.3"});
        socket.setWantClientAuth(true);
    }

    /** Presents this member's certificate, and accepts only another member's. */
    public static TlsContext memberTls(HostDirectory directory) {
        return TlsContext.forClient(TlsSettings.builder()
                .certificate(directory.member().certFile(), directory.member().keyFile())
                .trustedCaFile(directory.caCertificate())
                .allowedCommonNames(List.of(ClusterCa.MEMBER_NAME))
                .build());
    }

    /** With mutual TLS. */
    public static JoinConnection openAsMember(ListenUrl url, HostDirectory directory) throws IOException {
        return new JoinConnection((SSLSocket) new PeerDialer(memberTls(directory))
                .connect(new PeerAddress(url.host(), url.port(), true), HANDSHAKE_TIMEOUT_MS));
    }

    /** Whether the other end has presented a certificate that {@link #memberTls} accepts. */
    public boolean isWithMember() {
        try {
            return socket.getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    /** Whether the other end is a member whose host lacks the CA's key. It must be sent no secret. */
    public boolean isWithKeyless() throws IOException {
        return Certificates.keylessMemberId(peerCertificate()) != 0;
    }

    /** Returns only once the other end has proved that it is a member of a pinned CA. */
    public static JoinConnection open(ListenUrl url, String... pins) throws IOException {
        PinnedMember trust = new PinnedMember(List.of(pins));
        Socket plain = new Socket();
        try {
            plain.connect(url.address(), CONNECT_TIMEOUT_MS);
            plain.setTcpNoDelay(true);
            plain.setSoTimeout(HANDSHAKE_TIMEOUT_MS);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            JoinConnection connection = new JoinConnection(
                    (SSLSocket) context.getSocketFactory().createSocket(plain, url.host(), url.port(), true));
            connection.socket.startHandshake();
            plain.setSoTimeout(REPLY_TIMEOUT_MS);
            return connection;
        } catch (IOException | GeneralSecurityException e) {
            plain.close();
            if (e.getCause() instanceof CertificateException) {
                throw new JoinRefusedException(
                        "the join token is for another cluster: the server at " + url
                                + " is no member under the CA that the token pins; get a new token with 'stele token'"
                                + " on a member",
                        true);
            }
            throw new IOException(
                    "cannot reach TCP port " + url.port() + " of " + url.host() + " (" + e.getMessage()
                            + "); start that member, or allow the port in its firewall",
                    e);
        }
    }

    /** The names in the other end's certificate. */
    public List<String> namesOfMember() throws IOException {
        return Certificates.hosts(peerCertificate());
    }

    private X509Certificate peerCertificate() throws IOException {
        return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }

    public InetAddress localAddress() {
        return socket.getLocalAddress();
    }

    public Fields call(Fields request) throws IOException {
        send(request);
        Fields reply = receive();
        if (reply == null) {
            throw new IOException("the member closed the connection; read its log, and run the command again");
        }
        if (!reply.text("refused").isEmpty()) {
            throw new JoinRefusedException(reply.text("refused"), reply.flag("about-token"));
        }
        return reply;
    }

    public void send(Fields message) throws IOException {
        new DataOutputStream(socket.getOutputStream()).writeUTF(message.encode());
    }

    /** Null once the other end has closed the connection. */
    public Fields receive() throws IOException {
        try {
            return Fields.parse(new DataInputStream(socket.getInputStream()).readUTF());
        } catch (EOFException e) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** Ignores the dates, so that a wrong clock reaches the check that names it. Any voter could sign new ones. */
    record PinnedMember(List<String> pins) implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (chain.length != 2
                    || !pins.contains(ClusterCa.pin(chain[1]))
                    || !Certificates.isSignedBy(chain[0], chain[1])
                    || !ClusterCa.MEMBER_NAME.equals(Certificates.commonName(chain[0]))) {
                throw new CertificateException("not a member under the pinned CA");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a joining host serves no clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
