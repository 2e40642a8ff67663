package io.stele.admin.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.files.Owner;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCaTest {
    private static final Duration VALIDITY = Duration.ofDays(365);
    private static final List<String> NAMES = List.of("127.0.0.1", "::1", "Db.example");

    @TempDir
    Path path;

    private final Instant now = Instant.now();

    @Test
    @Tag("slow")
    void shouldKeepKeysAndNamesAndHalfALifetimeWhereverTheClockJumps() throws IOException {
        HostDirectory host = create("host");
        String key = Files.readString(host.member().keyFile());
        SplittableRandom random = new SplittableRandom(1);
        Instant time = now;
        for (int i = 0; i < 20; i++) {
            time = time.plus(Duration.ofDays(random.nextInt(-200, 500)));
            ClusterCa.load(host).renew(List.of(), false, time, VALIDITY);
            for (CertificateFiles files : List.of(host.member(), host.admin())) {
                assertFalse(first(files.certFile()).getNotBefore().toInstant().isAfter(time));
                assertTrue(first(files.certFile()).getNotAfter().toInstant().isAfter(time.plus(Duration.ofDays(182))));
            }
            assertEquals(List.of(), ClusterCa.load(host).renew(NAMES, false, time, VALIDITY));
        }
        assertEquals(key, Files.readString(host.member().keyFile()));
    }

    @Test
    void shouldMoveToANewCaWhenItsKeyIsInstalled() throws IOException {
        HostDirectory host = create("host");
        HostDirectory next = create("next");
        Files.writeString(host.caCertificate(), Files.readString(next.caCertificate()), StandardOpenOption.APPEND);
        assertEquals(List.of(), ClusterCa.load(host).renew(NAMES, false, now, VALIDITY));
        Files.copy(next.caKey(), host.caKey(), StandardCopyOption.REPLACE_EXISTING);
        assertEquals(2, ClusterCa.load(host).renew(NAMES, false, now, VALIDITY).size());
        assertTrue(Certificates.isSignedBy(first(host.member().certFile()), first(next.caCertificate())));
    }

    @Test
    void shouldCertifyNoKeyFromTheTimeOfAReplacedCa() throws IOException {
        HostDirectory host = create("host");
        CertificateFiles client = new CertificateFiles(path.resolve("root.crt"), path.resolve("root.key"));
        ClusterCa.load(host).issueClient(client, Owner.CALLER, "root", VALIDITY);
        List<CertificateFiles> all = List.of(host.member(), host.admin(), client);
        List<PublicKey> stolen = all.stream()
                .map(files -> first(files.certFile()).getPublicKey())
                .toList();

        HostDirectory next = create("next");
        Files.writeString(host.caCertificate(), Files.readString(next.caCertificate()), StandardOpenOption.APPEND);
        Files.copy(next.caKey(), host.caKey(), StandardCopyOption.REPLACE_EXISTING);
        ClusterCa.load(host).renew(List.of(), false, now, VALIDITY);
        ClusterCa.load(host).issueClient(client, Owner.CALLER, "root", VALIDITY);

        for (CertificateFiles files : all) {
            assertFalse(stolen.contains(first(files.certFile()).getPublicKey()), files.toString());
        }
        assertEquals(List.of(), ClusterCa.load(host).renew(NAMES, false, now, VALIDITY));
    }

    @Test
    void shouldKeepTheMembersNamesWhenItsKeyIsLost() throws IOException {
        HostDirectory host = create("host");
        Files.delete(host.member().keyFile());
        assertEquals(
                List.of(host.member().certFile()),
                ClusterCa.load(host).renew(List.of("127.0.0.1"), false, now, VALIDITY));
        assertEquals(List.of(), ClusterCa.load(host).renew(NAMES, false, now, VALIDITY));
    }

    @Test
    void shouldTrustOnlyAMemberOfThePinnedCa() throws IOException, CertificateException {
        HostDirectory host = create("host");
        HostDirectory foreign = create("foreign");
        X509Certificate ca = first(host.caCertificate());
        X509Certificate stranger = first(foreign.member().certFile());
        X509TrustManager trust = new JoinConnection.PinnedMember(List.of(ClusterCa.pin(ca)));
        trust.checkServerTrusted(new X509Certificate[] {first(host.member().certFile()), ca}, "");
        X509Certificate[][] chains = {
            {stranger},
            {stranger, ca},
            {stranger, first(foreign.caCertificate())},
            {first(host.admin().certFile()), ca}
        };
        for (X509Certificate[] chain : chains) {
            assertThrows(CertificateException.class, () -> trust.checkServerTrusted(chain, ""));
        }
    }

    private HostDirectory create(String name) throws IOException {
        HostDirectory host = new HostDirectory(Files.createDirectory(path.resolve(name)));
        ClusterCa.install(host, ClusterCa.Authority.create(now));
        ClusterCa.load(host).renew(NAMES, false, now, VALIDITY);
        return host;
    }

    private static X509Certificate first(Path file) {
        return Pem.certificates(file).get(0);
    }
}
