package io.stele.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientCertificatesTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final ClientCertificates certificates = new ClientCertificates();
    private final CertificateExpiry old = certificate("alice", 100);
    private final CertificateExpiry renewed = certificate("alice", 400);

    @Test
    void shouldCountACertificateWhileItIsConnectedAndForSomeTimeAfter() {
        ClientCertificates.Connection first = certificates.onConnected(old, START);
        certificates.onConnected(old, START).onClosed(START);
        assertEquals(List.of(old), certificates.inUse(day(101)));

        first.onClosed(day(101));
        Instant end = day(101).plus(ClientCertificates.REMEMBERED);
        assertEquals(List.of(old), certificates.inUse(end));
        assertEquals(List.of(), certificates.inUse(end.plusSeconds(1)));
    }

    @Test
    void shouldForgetACertificateOnlyForARenewalOfItsOwnSubject() {
        CertificateExpiry other = certificate("bob", 300);
        certificates.onConnected(old, START).onClosed(START);
        certificates.onConnected(other, START).onClosed(START);
        assertEquals(List.of(old, other), certificates.inUse(START));

        certificates.onConnected(renewed, START);
        assertEquals(List.of(other, renewed), certificates.inUse(START));
    }

    /** Two instances of an application, of which only one has got the new files. */
    @Test
    void shouldKeepCountingARenewedCertificateThatIsStillUsed() {
        ClientCertificates.Connection open = certificates.onConnected(old, START);
        certificates.onConnected(renewed, day(90));
        assertEquals(List.of(old, renewed), certificates.inUse(day(91)));

        open.onClosed(day(92));
        certificates.onConnected(old, day(92)).onClosed(day(92));
        assertEquals(List.of(old, renewed), certificates.inUse(day(93)));
    }

    @Test
    void shouldForgetARenewedCertificateThatItsConnectionHasOutlived() {
        certificates.onConnected(old, START);
        certificates.onConnected(renewed, day(90));
        assertEquals(List.of(renewed), certificates.inUse(day(101)));
    }

    @Test
    void shouldKeepThoseThatExpireFirstAmongTooMany() {
        for (int i = 2 * ClientCertificates.COUNT_MAX; i > 0; i--) {
            certificates.onConnected(certificate("user" + i, i), START);
        }
        List<CertificateExpiry> kept = certificates.inUse(START);
        assertEquals(ClientCertificates.COUNT_MAX, kept.size());
        assertEquals(certificate("user1", 1), kept.get(0));
    }

    @Test
    void shouldIgnoreACertificateThatIsIssuedForHours(@TempDir Path directory) {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles files = ca.issue("alice");
        X509Certificate lasting = Pem.certificates(files.certFile()).get(0);
        ca.issue(files, "bob", lasting.getNotBefore().toInstant().plus(Duration.ofHours(25)));

        certificates.onConnected(Pem.certificates(files.certFile()).get(0), START);
        assertEquals(List.of(), certificates.inUse(START));
        certificates.onConnected(lasting, START);
        assertEquals(1, certificates.inUse(START).size());
    }

    private static CertificateExpiry certificate(String subject, int lastDay) {
        return new CertificateExpiry("user", "", subject, Integer.toHexString(lastDay), day(lastDay));
    }

    private static Instant day(int number) {
        return START.plus(Duration.ofDays(number));
    }
}
