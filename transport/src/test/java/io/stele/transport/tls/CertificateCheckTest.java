package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
                    Stream.of(chain)
                            .flatMap(file -> Pem.certificates(file).stream())
                            .toArray(X509Certificate[]::new),
                    "EC");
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
    void shouldNameTheFileOfADamagedRevocationList() throws Exception {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        byte[] whole = Pem.revocationLists(ca.revoke(ca.issue("leaf"))).get(0).getEncoded();
        for (int length = 0; length < whole.length; length++) {
            Path crl = Files.write(directory.resolve("cut.der"), Arrays.copyOf(whole, length));
            assertTrue(assertThrows(TlsException.class, () -> Pem.revocationLists(crl))
                    .getMessage()
                    .contains("cut.der is not a revocation list"));
        }
    }

    @Test
    void shouldNotParseIndefiniteLengthsForAHandshake() throws Exception {
        CheckedCertificates.install();
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        InputStream nested = new ByteArrayInputStream(("0\200".repeat(100) + "\0".repeat(200)).getBytes(ISO_8859_1));
        assertTrue(assertThrows(CertificateException.class, () -> factory.generateCertificate(nested))
                .getMessage()
                .contains("many elements of indefinite length"));
    }

    /** The causes that the manual lists, for chains in the notation of {@code certificates.txt}. */
    @ParameterizedTest
    @CsvSource({
        ". > forged, signed by an unknown authority",
        ". > from=-5 > ., expired",
        ". > . > subject= san=dns:a.test forged, signature check failed",
        ". > from=1, is not valid before",
        ". > purpose=server, lacks clientAuth",
        "purpose=server > ., lacks clientAuth",
        "permit=dns:ok.test > san=dns:other.test, name constraints of CA .* do not permit other.test",
        ". > permit=dns:ok.test > san=dns:other.test, name constraints of CA .* do not permit other.test",
        ". > permit=dns:ok.test > subject=CN=root, name constraints .* do not permit .* its CN counts",
        ". > signature=SHA1withECDSA, insecure or unsupported",
        "key=rsa768 > ., unsupported key",
        ". > san=uri:no-scheme, (a URI without a scheme|URI name must include scheme)" // Java 17 and 25
    })
    void shouldNameTheCause(String row, String cause) throws Exception {
        TestChain chain = TestChain.generate(directory, "a chain", row);
        Path ca = Files.writeString(directory.resolve("trusted.pem"), chain.trustedPem());
        String verdict =
                verdict(TlsSettings.builder().trustedCaFile(ca), chain.files().certFile());
        assertTrue(verdict.matches(".*" + cause + ".*"), verdict);
    }

    @ParameterizedTest
    @ValueSource(strings = {". > subject= san=dns:a.test", ". > subject= purpose=client"})
    void shouldAcceptACertificateWithoutASubjectAsNoUser(String row) throws Exception {
        TestChain chain = TestChain.generate(directory, "nameless", row);
        Path ca = Files.writeString(directory.resolve("trusted.pem"), chain.trustedPem());
        Path file = chain.files().certFile();
        assertEquals("", verdict(TlsSettings.builder().trustedCaFile(ca), file));
        X509Certificate leaf = Pem.certificates(file).get(0);
        assertEquals("", Certificates.commonName(leaf));
        assertEquals(
                Files.readString(file).replaceAll("\\s", ""),
                Pem.text("CERTIFICATE", leaf.getEncoded()).replaceAll("\\s", ""));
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
