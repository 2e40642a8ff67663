package io.stele.admin.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.JoinRole;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.MemberLists;
import io.stele.admin.setup.ClusterSettings;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.PrintableText;
import io.stele.settings.ListenUrl;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does for a member whose host lacks the CA's key what the other hosts do themselves. Each action concerns only the
 * member that asks, and only while a quorum lists it.
 *
 * <pre>
 *  renew      returns a new certificate
 *  publish    puts the member's peer URLs into the member list
 *  leave      removes the member
 *  settings   returns the {@link ClusterSettings} that a plain replica may know
 * </pre>
 *
 * <p>A request has a body, the member's certificate, which names its ID, and the body's signature. TLS would refuse a
 * certificate that has expired while the host was off.
 */
final class KeylessRequests {
    private static final Logger LOG = LoggerFactory.getLogger(KeylessRequests.class);

    private final Host host;

    KeylessRequests(Host host) {
        this.host = host;
    }

    Fields answer(Fields request) throws IOException {
        X509Certificate certificate = authenticate(request);
        long memberId = Certificates.keylessMemberId(certificate);
        LocalAdmin admin = new LocalAdmin(host);
        List<MemberRecord> others = new ArrayList<>(admin.list());
        if (!others.removeIf(member -> member.memberId() == memberId)) {
            throw new JoinRefusedException("the cluster has no member " + Long.toHexString(memberId)
                    + "; add the host again with 'stele join --set-aside'");
        }
        Fields body = Fields.parse(request.text("body"));
        Fields reply = new Fields();
        switch (body.text("action")) {
            case "renew" -> {
                checkNames(body, Certificates.hosts(certificate), others);
                reply.with("certificate", certify(memberId, body, certificate));
            }
            case "publish" -> {
                for (ListenUrl url : ListenUrl.parseClientList("the peer URLs", body.text("peer-urls"))) {
                    if (!url.isTls() || !Certificates.isValidFor(certificate, url.host())) {
                        throw new JoinRefusedException("the member's certificate does not cover " + url);
                    }
                }
                admin.update(memberId, body.text("peer-urls"));
            }
            case "leave" -> admin.remove(memberId);
            case "settings" -> ClusterSettings.addTo(reply, host, JoinRole.REPLICA);
            default -> throw new JoinRefusedException("this release does not know the action");
        }
        return reply;
    }

    /** Refuses a name under which the host could pass as another member, unless it is {@code granted} already. */
    void checkNames(Fields request, List<String> granted, List<MemberRecord> others) throws IOException {
        List<String> names = Host.items(request.text("names"));
        List<String> shared = new ArrayList<>(granted);
        shared.addAll(Host.items(host.flag(ClusterSettings.NAMES)));
        shared.replaceAll(ClusterCa::canonical);
        for (String name : names) {
            String canonical = ClusterCa.canonical(name);
            for (MemberRecord other : others) {
                String address = ClusterCa.canonical(MemberLists.url(other).host());
                if (!shared.contains(canonical)
                        && (canonical.equals(address) || canonical.equals(address.replaceFirst("^[^.]+", "*")))) {
                    throw new JoinRefusedException(
                            "the name " + PrintableText.of(name) + " covers the address of member "
                                    + PrintableText.of(other.name()) + ", so a replica's certificate cannot have it");
                }
            }
        }
        String problem = ClusterCa.load(host.directory()).problemWith(names);
        if (!problem.isEmpty()) {
            throw new JoinRefusedException("the cluster's CA cannot certify " + names + ": " + problem);
        }
    }

    /** As on the other hosts, the member keeps its key until the CA changes. {@code previous} is null at a join. */
    String certify(long memberId, Fields request, X509Certificate previous) throws IOException {
        ClusterCa ca = ClusterCa.load(host.directory());
        PublicKey key = previous != null && ca.hasSigned(previous) ? previous.getPublicKey() : offeredKey(request);
        List<String> names = Host.items(request.text("names"));
        LOG.info(
                "issuing a certificate for member {}, with the names {}",
                Long.toHexString(memberId),
                PrintableText.of(String.join(",", names)));
        return ca.issueKeyless(memberId, names, key, host.certificateValidity());
    }

    private static PublicKey offeredKey(Fields request) throws IOException {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(request.text("public-key"))));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the request has no usable public key", e);
        }
    }

    private X509Certificate authenticate(Fields request) throws IOException {
        try {
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            new ByteArrayInputStream(request.text("certificate").getBytes(UTF_8)));
            if (Pem.certificates(host.directory().caCertificate()).stream()
                            .noneMatch(ca -> Certificates.isSignedBy(certificate, ca))
                    || Certificates.keylessMemberId(certificate) == 0) {
                throw new JoinRefusedException("the certificate is no replica's under the cluster's CA");
            }
            Signature signature = Signature.getInstance(KeylessClient.SIGNATURE_ALGORITHM);
            signature.initVerify(certificate.getPublicKey());
            signature.update(request.text("body").getBytes(UTF_8));
            if (!signature.verify(Base64.getDecoder().decode(request.text("signature")))) {
                throw new JoinRefusedException("the request is not signed with the certificate's key");
            }
            return certificate;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the request has no usable certificate and signature", e);
        }
    }
}
