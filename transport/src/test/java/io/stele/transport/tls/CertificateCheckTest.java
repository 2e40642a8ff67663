package io.stele.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.junit.jupiter.api.Tag;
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
    void shouldApplyTheRevocationListOfACaWithoutASubject() throws Exception {
        Path crl = Files.write(directory.resolve("crl.der"), crlWithoutIssuer(8));
        assertEquals("", verdict("subject= > serial=7", crl));
        assertEquals("", verdict(". > serial=8", crl), "another CA's certificate");
        assertTrue(verdict("subject= > serial=8", crl).contains("revoked"));
        assertTrue(verdict("subject= > subject= serial=8", crl).contains("revoked"));
        assertTrue(verdict("subject= > serial=8 > .", crl).contains("revoked"));
    }

    @Test
    void shouldNameTheFileOfADamagedRevocationList() throws Exception {
        byte[] whole = crlWithoutIssuer(8);
        for (int length = 0; length < whole.length; length++) {
            Path crl = Files.write(directory.resolve("cut.der"), Arrays.copyOf(whole, length));
            assertTrue(assertThrows(TlsException.class, () -> Pem.revocationLists(crl))
                    .getMessage()
                    .contains("cut.der is not a revocation list"));
        }
    }

    /** etcd ignores the forms of name that Go does not read, so adding them to a chain must not change its verdict. */
    @Test
    @Tag("slow")
    void shouldIgnoreEveryOtherFormOfName() throws Exception {
        List<String> constraints = List.of("dns:ok.test", "dns:", "email:", "email:ok.test", "uri:.ok.test");
        List<String> names = List.of("dns:a.ok.test", "dns:other.test", "email:a@ok.test", "uri:x://a.ok.test/");
        int acceptedCount = 0;
        for (int seed = 0; seed < 120; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            StringBuilder row = new StringBuilder();
            for (int caCount = random.nextInt(2, 4); caCount > 0; caCount--) {
                row.append(random.nextInt(4) == 0 ? "exclude=" : "permit=")
                        .append(withOtherForms(random, constraints))
                        .append(" > ");
            }
            row.append(random.nextBoolean() ? "san=" : "subject= san!=").append(withOtherForms(random, names));
            String verdict = verdict(row.toString(), null);
            assertEquals(verdict(row.toString().replaceAll(",\\S*", ""), null), verdict, "seed " + seed + ": " + row);
            acceptedCount += verdict.isEmpty() ? 1 : 0;
        }
        assertTrue(acceptedCount > 30 && acceptedCount < 110, acceptedCount + " were accepted");
    }

    private static String withOtherForms(SplittableRandom random, List<String> first) {
        String others = "upn:@ok.test upn:a@ok.test upn: other:a x400:a edi:a edi:b rid:1.2.3 rid:1.2.4 dir:O=other";
        return Stream.concat(
                        Stream.of(first.get(random.nextInt(first.size()))),
                        Stream.of(others.split(" ", -1)).filter(form -> random.nextInt(4) == 0))
                .collect(Collectors.joining(","));
    }

    private String verdict(String row, Path crl) throws Exception {
        TestChain chain = TestChain.generate(directory, "a chain", row);
        Path ca = Files.writeString(directory.resolve("trusted.pem"), chain.trustedPem());
        return verdict(
                TlsSettings.builder().trustedCaFile(ca).crlFile(crl),
                chain.files().certFile());
    }

    /** The library refuses to build it. Its signature is not checked. */
    private static byte[] crlWithoutIssuer(int serial) throws IOException {
        ASN1Encodable algorithm = new DERSequence(X9ObjectIdentifiers.ecdsa_with_SHA256);
        ASN1Encodable time = new DERUTCTime("250101000000Z");
        ASN1Encodable revoked = new DERSequence(new DERSequence(new ASN1Encodable[] {new ASN1Integer(serial), time}));
        ASN1Encodable body =
                new DERSequence(new ASN1Encodable[] {new ASN1Integer(1), algorithm, new DERSequence(), time, revoked});
        return new DERSequence(new ASN1Encodable[] {body, algorithm, new DERBitString(new byte[8])}).getEncoded();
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
