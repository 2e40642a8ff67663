package io.stele.admin.ca;

import io.stele.admin.files.Owner;
import io.stele.admin.files.Scratch;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.PathCheck;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.PrintableText;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * What the members' client ports have done with one certificate. Each list has the members' names.
 *
 * @param refusing with the cause
 * @param silent the members that are off, or do not answer
 */
public record Logins(List<String> accepting, List<String> refusing, List<String> silent) {
    private static final int TIMEOUT_MS = 10_000;

    /** With a short-lived certificate, which is sent together with {@code chain}. */
    public static Logins withNew(ClusterCa ca, String user, String chain, List<MemberRecord> members)
            throws IOException {
        try (Scratch scratch = Scratch.create()) {
            CertificateFiles files = new HostDirectory(scratch.path()).admin();
            ca.issueClient(files, Owner.of(scratch.path()), user, ClusterCa.TRIAL_VALIDITY);
            Files.writeString(files.certFile(), chain, StandardOpenOption.APPEND);
            return with(files, members);
        }
    }

    /** Sends no request. It does not verify the members' certificates, so that each refusal is a member's. */
    public static Logins with(CertificateFiles files, List<MemberRecord> members) {
        PeerDialer dialer = new PeerDialer(TlsContext.forClient(TlsSettings.builder()
                .certificate(files.certFile(), files.keyFile())
                .insecureSkipVerify(true)
                .build()));
        Logins logins = new Logins(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (MemberRecord member : members) {
            member.clientUrls().stream()
                    .filter(url -> url.startsWith("https://"))
                    .findFirst()
                    .ifPresent(url ->
                            logins.add(dialer, PrintableText.of(member.name()), ListenUrl.parse("client URL", url)));
        }
        return logins;
    }

    /** Throws if a member has refused the certificate. */
    public void requireNoRefusal(String certificate) throws IOException {
        if (!refusing.isEmpty()) {
            throw new IOException(certificate + " is refused by " + String.join(", ", refusing)
                    + "; that member's log has the cause");
        }
    }

    private void add(PeerDialer dialer, String name, ListenUrl url) {
        if (!PathCheck.isOpen(url)) {
            silent.add(name);
            return;
        }
        try {
            AdminConnection.open(dialer, new PeerAddress(url.host(), url.port(), true), TIMEOUT_MS)
                    .close();
            accepting.add(name);
        } catch (IOException e) {
            if (e instanceof SocketTimeoutException || e.getCause() instanceof SocketTimeoutException) {
                silent.add(name);
            } else {
                refusing.add(name + " (" + AdminConnection.describe(e) + ")");
            }
        }
    }
}
