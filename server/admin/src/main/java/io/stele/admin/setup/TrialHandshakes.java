package io.stele.admin.setup;

import io.netty.buffer.ByteBufAllocator;
import io.stele.admin.files.Scratch;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.settings.ListenUrl;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsFailures;
import io.stele.transport.tls.TlsProvider;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * Makes the TLS handshakes that root and the other members will make with a host's member. Both ends run in this
 * process, with the member's own TLS code and settings, so no member is needed and a refusal has its full cause.
 */
public final class TrialHandshakes {
    /** Changes a host's certificates and keys. */
    public interface Edit {
        void apply(Host host) throws IOException;
    }

    private TrialHandshakes() {}

    /** Makes the edit on a copy of the host directory, and throws unless the handshakes succeed after a start. */
    public static void tryOut(Host host, Edit edit) throws IOException {
        tryOut(host, edit, true, "");
    }

    /** A new CA stands in for the cluster's, unless the operator's own certificate needs that one. */
    public static void tryOutBeforeJoin(Host host) throws IOException {
        if (host.directory()
                .member()
                .certFile()
                .equals(host.config().clientTls().certFile())) {
            ClusterCa.Authority standIn = ClusterCa.Authority.create(Instant.now());
            tryOut(host, copy -> ClusterCa.install(copy.directory(), standIn), true, standIn.certificates());
        }
    }

    /** {@code addedCa}: certificates that the operator will be asked to add to bundles of their own. */
    public static void tryOut(Host host, Edit edit, boolean isStarting, String addedCa) throws IOException {
        try (Scratch scratch = Scratch.create()) {
            Host copy = new Host(
                    host.config(), new HostDirectory(scratch.path()), host.certificateValidity(), host.flags());
            host.directory().keepSetUp().writeTo(scratch.path());
            try {
                edit.apply(copy);
                if (copy.hasCa() || copy.isKeyless()) {
                    new Convergence(copy, change -> {}, TrialHandshakes::refuse).certificates(isStarting);
                    check(
                            copy,
                            moved(host.config().clientTls(), host, scratch.path(), addedCa),
                            moved(host.config().peerTls(), host, scratch.path(), addedCa));
                }
            } catch (TlsException e) {
                throw new TlsException(
                        e.getMessage()
                                .replace(
                                        scratch.path().toString(),
                                        host.directory().path().toString()),
                        e);
            }
        }
    }

    /** With the host's files as they are. */
    public static void check(Host host) {
        check(host, host.config().clientTls(), host.config().peerTls());
    }

    /** For the operator's own certificate, whose clients and their CAs are unknown: its dates, names and uses. */
    static void checkOwnCertificate(Host host) {
        TlsSettings own = host.config().clientTls();
        if (own.certFile() != null) {
            handshake(
                    "a client",
                    TlsSettings.builder().trustedCaFile(own.certFile()).build(),
                    TlsSettings.builder()
                            .certificate(own.certFile(), own.keyFile())
                            .build(),
                    host.clientUrl());
        }
    }

    private static void check(Host host, TlsSettings clientPort, TlsSettings peerPort) {
        CertificateFiles admin = host.directory().admin();
        TlsSettings root = TlsSettings.builder()
                .certificate(admin.certFile(), admin.keyFile())
                .trustedCaFile(clientPort.trustedCaFile())
                .build();
        if (!host.isKeyless()) {
            handshake("root", root, clientPort, host.clientUrl());
        }
        handshake("another member", peerPort, peerPort, host.peerUrl());
    }

    private static void refuse(String cause) {
        throw new TlsException(cause);
    }

    private static TlsSettings moved(TlsSettings tls, Host host, Path copy, String addedCa) throws IOException {
        UnaryOperator<Path> move = file -> host.directory().inCopy(file, copy);
        Path bundle = move.apply(tls.trustedCaFile());
        if (bundle != null && !bundle.startsWith(copy) && !addedCa.isEmpty()) {
            bundle = Files.writeString(
                    Files.createTempFile(copy, "own", ".crt"), ClusterCa.pem(Pem.certificates(bundle)) + addedCa);
        }
        return tls.toBuilder()
                .certificate(move.apply(tls.certFile()), move.apply(tls.keyFile()))
                .clientCertificate(move.apply(tls.clientCertFile()), move.apply(tls.clientKeyFile()))
                .trustedCaFile(bundle)
                .build();
    }

    private static void handshake(String caller, TlsSettings client, TlsSettings server, ListenUrl url) {
        if (!url.isTls() || url.isUnix()) {
            return;
        }
        TlsContext listener = TlsContext.forServer(server, TlsProvider.JDK, (files, cause) -> refuse(cause));
        SSLEngine accepting = listener.newPeerHandler(ByteBufAllocator.DEFAULT).engine();
        SSLEngine dialling = TlsContext.forClient(client)
                .newClientHandler(ByteBufAllocator.DEFAULT, url.host(), url.port())
                .engine();
        try {
            dialling.beginHandshake();
            accepting.beginHandshake();
            Queue<ByteBuffer> requests = new ArrayDeque<>();
            Queue<ByteBuffer> replies = new ArrayDeque<>();
            boolean isUnderWay = true;
            while (isUnderWay) {
                isUnderWay = advance(dialling, replies, requests) || advance(accepting, requests, replies);
            }
            if (server.requiresClientCertificate()) {
                listener.verifyPeer(Stream.of(accepting.getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList());
            }
        } catch (SSLException | CertificateException e) {
            throw new TlsException(caller + " could not connect to " + url + ": " + TlsFailures.describe(e), e);
        }
    }

    /** False if the engine has finished, or waits for a record. */
    private static boolean advance(SSLEngine engine, Queue<ByteBuffer> received, Queue<ByteBuffer> sent)
            throws SSLException {
        SSLEngineResult.HandshakeStatus status = engine.getHandshakeStatus();
        ByteBuffer output = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        if (status == SSLEngineResult.HandshakeStatus.NEED_TASK) {
            engine.getDelegatedTask().run();
        } else if (status == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
            engine.wrap(ByteBuffer.allocate(0), output);
            sent.add(output.flip());
        } else if (!received.isEmpty()) {
            engine.unwrap(received.remove(), output);
        } else {
            return false;
        }
        return true;
    }
}
