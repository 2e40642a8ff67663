package io.stele.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateCheckTest {
    @TempDir
    Path directory;

    /** Why a client with this chain is rejected; empty if it is accepted. */
    private static String verdict(TlsSettings.Builder builder, Path... chain) {
        TlsSettings settings = builder.build();
        CertificateCheck check = new CertificateCheck(
                settings,
                () -> new TrustedAuthorities(settings.trustedCaFile()),
                () -> settings.crlFile() == null ? List.of() : Pem.revocationLists(settings.crlFile()));
        try {
            check.checkClientTrusted(
                    Stream.of(chain).map(file -> Pem.certificates(file).get(0)).toArray(X509Certificate[]::new), "EC");
            return "";
        } catch (CertificateException e) {
            return e.getMessage();
        }
    }

    @Test
    void shouldFollowAnIntermediateCaUntilItIsRevoked() {
        CertificateAuthority root = CertificateAuthority.create(directory, "root");
        CertificateAuthority middle = root.intermediate("middle");
        CertificateFiles leaf = middle.issue("leaf");
        assertEquals("", verdict(root.settings(leaf), leaf.certFile(), middle.certFile()));
        assertTrue(verdict(root.settings(leaf), leaf.certFile()).contains("unknown authority"));
        Path crl = root.revoke(new CertificateFiles(middle.certFile(), null));
        assertTrue(verdict(root.settings(leaf).crlFile(crl), leaf.certFile(), middle.certFile())
                .contains("revoked"));
        assertTrue(verdict(middle.settings(leaf).crlFile(crl), leaf.certFile()).contains("revoked"));
    }

    @Test
    void shouldNameAnExpiredCaAndAnotherCaOfTheSameName() {
        CertificateAuthority expired = CertificateAuthority.create(directory, "ca", Instant.EPOCH);
        CertificateFiles leaf = expired.issue("leaf");
        assertTrue(verdict(expired.settings(leaf), leaf.certFile()).contains("\"CN=ca,O=stele\" expired"));
        assertTrue(verdict(CertificateAuthority.create(directory, "ca").settings(leaf), leaf.certFile())
                .contains("the key of its issuer"));
    }

    @Test
    void shouldMatchHostsBySubjectAlternativeNameOnly() {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles leaf = ca.issue("a,CN=root", "*.db.test", "node_1", "::1");
        assertEquals(
                "a,CN=root",
                Certificates.commonName(Pem.certificates(leaf.certFile()).get(0)));
        for (String host : List.of("m1.db.test", "M1.DB.test.", "node_1", "[::1]", "0:0:0:0:0:0:0:1")) {
            assertEquals("", verdict(ca.settings(leaf).allowedHostnames(List.of(host)), leaf.certFile()));
        }
        List<String> others = List.of("db.test", ".db.test", "a.b.db.test", "127.0.0.1", "a,CN=root");
        assertTrue(verdict(ca.settings(leaf).allowedHostnames(others), leaf.certFile())
                .contains("none of the allowed"));
    }
}
