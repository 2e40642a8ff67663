package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.ParserFuzz;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PemTest {
    @TempDir
    Path directory;

    private Path pem(String type, byte[] der) throws IOException {
        Path file = directory.resolve("file.pem");
        Pem.write(file, type, der);
        return file;
    }

    private static void assertRefused(String cause, Executable read) {
        String message = assertThrows(TlsException.class, read).getMessage();
        assertTrue(message.contains(cause), message);
    }

    @ParameterizedTest
    @CsvSource({"RSA, 1024", "EC, 256", "EC, 521", "EdDSA, 255"})
    void shouldReadEachKeyFormatAndRefuseEveryTruncation(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        byte[] der = pair.getPrivate().getEncoded();
        assertEquals(pair.getPrivate(), Pem.privateKey(pem("PRIVATE KEY", der)));
        assertEquals(
                pair.getPublic(),
                Pem.publicKey(pem("PUBLIC KEY", pair.getPublic().getEncoded())));
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(der);
        if (algorithm.equals("RSA")) {
            der = info.getPrivateKey().getOctets();
            assertEquals(pair.getPrivate(), Pem.privateKey(pem("RSA PRIVATE KEY", der)));
            byte[] pkcs1 = SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded())
                    .getPublicKeyData()
                    .getBytes();
            assertEquals(pair.getPublic(), Pem.publicKey(pem("RSA PUBLIC KEY", pkcs1)));
        } else if (pair.getPrivate() instanceof java.security.interfaces.ECPrivateKey ec) {
            der = new ECPrivateKey(
                            bits, ec.getS(), info.getPrivateKeyAlgorithm().getParameters())
                    .getEncoded();
            assertEquals(
                    ec.getS(),
                    ((java.security.interfaces.ECPrivateKey) Pem.privateKey(pem("EC PRIVATE KEY", der))).getS());
        }
        for (int length = 0; length < der.length; length++) {
            byte[] cut = Arrays.copyOf(der, length);
            assertThrows(GeneralSecurityException.class, () -> KeyFormats.privateKey(cut));
        }
    }

    @Test
    void shouldReadABundleHoweverItWasSaved() throws Exception {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles leaf = ca.issue("leaf");
        String key = Files.readString(leaf.keyFile());
        String text = Files.readString(leaf.certFile()) + key + Files.readString(ca.certFile());
        Path file = directory.resolve("bundle");
        for (String variant : List.of(
                text.replace("\n", "\r\n"),
                "\uFEFF" + text,
                text.indent(4),
                text.replace("\n", " "),
                text.replace("\n", ""),
                "Bag Attributes\n  name: é\n" + text,
                text + text.replaceAll("(?m)^", "# "))) {
            Files.writeString(file, variant);
            assertEquals(
                    List.of("leaf", "ca"),
                    new Identity(file, file)
                            .chain().stream().map(Certificates::commonName).toList());
        }
        assertRefused(
                "truncated", () -> Pem.certificates(Files.writeString(file, text.substring(0, text.length() - 40))));
        assertRefused(
                "line 2: invalid CERTIFICATE",
                () -> Pem.certificates(Files.writeString(file, "\n" + text.replace("MII", "M!I"))));
        assertRefused(
                "encrypted",
                () -> Pem.privateKey(Files.writeString(file, key.replace("PRIVATE", "ENCRYPTED PRIVATE"))));
        assertRefused("UTF-8", () -> Pem.certificates(Files.writeString(file, text, UTF_16)));
        assertRefused("found PRIVATE KEY instead", () -> Pem.certificates(leaf.keyFile()));
        assertRefused("no such file", () -> Pem.certificates(directory.resolve("missing")));
        assertRefused("not a revocation list", () -> Pem.revocationLists(Files.writeString(file, "")));
        Path pem = ca.revoke(leaf);
        Path der = Files.write(
                file, Base64.getMimeDecoder().decode(Files.readString(pem).replaceAll("-----.*-----", "")));
        for (Path list : List.of(pem, der)) {
            assertTrue(Pem.revocationLists(list)
                    .get(0)
                    .isRevoked(Pem.certificates(leaf.certFile()).get(0)));
        }
    }

    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyTextAtLinearCost() throws Exception {
        CertificateFiles leaf = CertificateAuthority.create(directory, "ca").issue("leaf");
        new ParserFuzz(TlsException.class, input -> {
                    Path file = Files.write(directory.resolve("fuzzed"), input);
                    assertFalse(Pem.certificates(file).isEmpty());
                    assertNotNull(Pem.privateKey(file));
                })
                .check(
                        ParserFuzz.utf8(Files.readString(leaf.certFile()) + Files.readString(leaf.keyFile())),
                        256 << 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CERTIFICATE", "PRIVATE KEY", "PUBLIC KEY", "X509 CRL"})
    @Timeout(120)
    void shouldReadOrRefuseAnyBlockAtLinearCost(String type) throws Exception {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles leaf = ca.issue("leaf");
        byte[] valid = switch (type) {
            case "CERTIFICATE" -> Pem.certificates(leaf.certFile()).get(0).getEncoded();
            case "PRIVATE KEY" -> Pem.privateKey(leaf.keyFile()).getEncoded();
            case "PUBLIC KEY" -> Pem.publicKey(leaf.certFile()).getEncoded();
            default ->
                Base64.getMimeDecoder().decode(Files.readString(ca.revoke(leaf)).replaceAll("-----.*-----", ""));
        };
        new ParserFuzz(TlsException.class, der -> read(type, der)).check(List.of(valid), 64 << 10);
        byte[] indefinite = ("0\200".repeat(10_000) + "\0".repeat(20_000)).getBytes(ISO_8859_1);
        for (byte[] der : List.of(indefinite, new DERSequence(new DEROctetString(indefinite)).getEncoded())) {
            assertRefused("indefinite length", () -> read(type, der));
        }
    }

    private void read(String type, byte[] der) throws IOException {
        Path file = Files.writeString(directory.resolve("fuzzed"), Pem.text(type, der));
        assertNotNull(
                switch (type) {
                    case "CERTIFICATE" -> Pem.certificates(file);
                    case "PRIVATE KEY" -> Pem.privateKey(file);
                    case "PUBLIC KEY" -> Pem.publicKey(file);
                    default -> Pem.revocationLists(file);
                });
    }
}
