package io.stele.admin.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.admin.files.Owner;
import io.stele.machine.record.MemberRecord;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.InitialMember;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.CertificateSigner;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of a host that has joined as a plain replica. It has neither the CA's key nor root's certificate, so it
 * asks a member that has them; see {@code KeylessRequests}.
 */
public final class KeylessClient {
    public static final String SIGNATURE_ALGORITHM = "SHA256withECDSA";

    private static final Logger LOG = LoggerFactory.getLogger(KeylessClient.class);

    private final Host host;
    private final HostDirectory directory;

    public KeylessClient(Host host) {
        this.host = host;
        directory = host.directory();
    }

    /** Adds a key that the issuer may certify. */
    public static Fields offer(Fields request, KeyPair keys) {
        return request.with(
                "public-key",
                Base64.getEncoder().encodeToString(keys.getPublic().getEncoded()));
    }

    /** Erases the keys of the CA and root. The key of another CA is kept, as it may be the last copy. */
    public static void install(
            HostDirectory directory, String trusted, String certificate, KeyPair keys, Consumer<String> changes)
            throws IOException {
        Owner owner = directory.owner();
        if (Files.exists(directory.caKey())) {
            if (isCopy(directory, trusted)) {
                changes.accept("erased the CA's key, which only voters and standbys have");
            } else {
                changes.accept("kept the key of another CA in " + directory.keepCaUnless(""));
            }
        }
        owner.write(directory.keyless(), "", Owner.PRIVATE);
        for (Path file : List.of(
                directory.caKey(),
                directory.nextCaKey(),
                directory.previousCaKey(),
                directory.admin().keyFile(),
                directory.admin().certFile(),
                directory.context())) {
            Owner.delete(file);
        }
        owner.write(directory.caCertificate(), trusted, Owner.PUBLIC);
        installCertificate(directory, certificate, keys);
    }

    private static boolean isCopy(HostDirectory directory, String trusted) {
        try {
            return trusted.contains(ClusterCa.load(directory).authority().certificates());
        } catch (TlsException e) {
            LOG.debug("cannot tell which CA the host's key belongs to: {}", e.getMessage());
            return false;
        }
    }

    /**
     * Like {@link ClusterCa#renew}. While the certificate serves its purpose, a failure is only logged.
     *
     * @return whether the certificate was renewed
     */
    public boolean renewIfDue(List<String> names, boolean dropsOtherNames) throws IOException {
        X509Certificate present = certificate();
        Set<String> presentNames = ClusterCa.namesIn(directory.member().certFile());
        Set<String> wanted = new LinkedHashSet<>(dropsOtherNames ? Set.of() : presentNames);
        names.forEach(name -> wanted.add(ClusterCa.canonical(name)));
        if (wanted.equals(presentNames) && !ClusterCa.isOld(present, Instant.now(), host.certificateValidity())) {
            return false;
        }
        try {
            renew(wanted);
            return true;
        } catch (IOException e) {
            Instant expiry = present.getNotAfter().toInstant();
            if (!presentNames.containsAll(wanted) || expiry.isBefore(Instant.now())) {
                throw e;
            }
            LOG.warn("cannot renew the member's certificate, which is valid until {}: {}", expiry, e.getMessage());
            return false;
        }
    }

    /** The caller holds the lock of {@link ClusterCa#exclusively}. */
    public void renew(Set<String> names) throws IOException {
        certificate();
        KeyPair keys = CertificateSigner.newKeys();
        Fields reply = call(offer(action("renew"), keys).with("names", String.join(",", names)));
        installCertificate(directory, reply.text("certificate"), keys);
    }

    /** Like {@link LocalAdmin#publish}. */
    public boolean publish() throws IOException {
        if (isPublished()) {
            return false;
        }
        call(action("publish").with("peer-urls", String.join(",", host.peerUrls())));
        return true;
    }

    /** Like {@link LocalAdmin#obstacle}. */
    public String obstacle() {
        try {
            return isPublished() ? null : "the member list has another address for it";
        } catch (IOException e) {
            return AdminConnection.describe(e);
        }
    }

    private boolean isPublished() throws IOException {
        MemberRecord own = MemberLists.self(
                host, MemberLists.ask(host, host.peerUrl(), true).members());
        return own == null || own.peerUrls().containsAll(host.peerUrls());
    }

    void leave() throws IOException {
        call(action("leave"));
    }

    public Fields settings(JoinConnection member) throws IOException {
        return member.call(signed(action("settings")));
    }

    /** The host cannot replace a key that it has lost, so a new one is on disk before its certificate is. */
    private static void installCertificate(HostDirectory directory, String certificate, KeyPair offered)
            throws IOException {
        directory.owner().write(directory.nextMemberKey(), ClusterCa.pem(offered.getPrivate()), Owner.PRIVATE);
        directory.owner().write(directory.member().certFile(), certificate, Owner.PUBLIC);
        settleKey(directory);
    }

    private static void settleKey(HostDirectory directory) throws IOException {
        Path next = directory.nextMemberKey();
        if (Files.exists(next)) {
            if (ClusterCa.usable(new CertificateFiles(directory.member().certFile(), next)) != null) {
                directory.owner().write(directory.member().keyFile(), Files.readString(next), Owner.PRIVATE);
            }
            Owner.delete(next);
        }
    }

    /** Completes an interrupted renewal. */
    private X509Certificate certificate() throws IOException {
        settleKey(directory);
        X509Certificate certificate = ClusterCa.usable(directory.member());
        if (certificate == null) {
            throw new IOException("the member's certificate or key in " + directory.path() + " is lost or damaged;"
                    + " run 'stele replace " + host.config().name() + "' on a voter, and join with --set-aside");
        }
        return certificate;
    }

    private static Fields action(String name) {
        return new Fields().with("action", name);
    }

    private Fields call(Fields body) throws IOException {
        Fields request = signed(body);
        List<String> failures = new ArrayList<>();
        for (InitialMember member : host.members().stream().skip(1).toList()) {
            try (JoinConnection connection =
                    JoinConnection.open(Host.joinUrl(member.peerUrls().get(0)), ClusterCa.pins(directory))) {
                if (!connection.isWithKeyless()) {
                    return connection.call(request);
                }
            } catch (IOException e) {
                boolean hasOtherCa = e instanceof JoinRefusedException refused && refused.isAboutToken();
                failures.add(member.name() + ": "
                        + (hasOtherCa ? "it has another CA, so this host must join again" : e.getMessage()));
            }
        }
        throw new IOException("this host does not have the CA's key, and no other member has taken its request to "
                + body.text("action") + " (" + String.join("; ", failures) + ")");
    }

    private Fields signed(Fields body) throws IOException {
        String text = body.encode();
        try {
            Signature signature = Signature.getInstance(SIGNATURE_ALGORITHM);
            signature.initSign(Pem.privateKey(directory.member().keyFile()));
            signature.update(text.getBytes(UTF_8));
            return new Fields()
                    .with("request", "keyless")
                    .with("body", text)
                    .with("certificate", Files.readString(directory.member().certFile()))
                    .with("signature", Base64.getEncoder().encodeToString(signature.sign()));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot sign with " + directory.member().keyFile() + ": " + e.getMessage(), e);
        }
    }
}
