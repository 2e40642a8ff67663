package io.stele.transport.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * The certificates that a listener's clients use, so that their expiry is noticed before the clients are locked out.
 *
 * <p>A certificate is in use while it has a connection, and for {@link #REMEMBERED} after its last one. That time ends
 * early once its subject has connected with a certificate that lasts longer. A renewed certificate also stops counting
 * when it expires, because an open connection outlives it. Thread-safe.
 */
public final class ClientCertificates {
    static final Duration REMEMBERED = Duration.ofDays(14);

    /** Beyond this, those that expire last are forgotten. */
    static final int COUNT_MAX = 1_000;

    /** A certificate with a shorter life is for one use, or a program renews it. */
    private static final Duration LIFETIME_MIN = Duration.ofDays(2);

    private static final class Use {
        private int connectionCount;
        private Instant lastUsed;
        private boolean isRenewed;
    }

    private final TreeMap<CertificateExpiry, Use> uses = new TreeMap<>(Comparator.comparing(CertificateExpiry::notAfter)
            .thenComparing(CertificateExpiry::subject)
            .thenComparing(CertificateExpiry::serial));

    /** A connection that a certificate has opened. */
    public interface Connection {
        void onClosed(Instant now);
    }

    /** After a handshake has verified the certificate. */
    public Connection onConnected(X509Certificate certificate, Instant now) {
        Instant notAfter = certificate.getNotAfter().toInstant();
        if (certificate.getNotBefore().toInstant().plus(LIFETIME_MIN).isAfter(notAfter)) {
            return closed -> {};
        }
        return onConnected(
                new CertificateExpiry(
                        "user",
                        "",
                        certificate.getSubjectX500Principal().getName(),
                        certificate.getSerialNumber().toString(16),
                        notAfter),
                now);
    }

    synchronized Connection onConnected(CertificateExpiry certificate, Instant now) {
        uses.headMap(certificate).forEach((older, use) -> {
            use.isRenewed |= !older.subject().isEmpty()
                    && older.subject().equals(certificate.subject())
                    && older.notAfter().isBefore(certificate.notAfter());
        });
        Use use = uses.computeIfAbsent(certificate, unknown -> new Use());
        use.connectionCount++;
        use.lastUsed = now;
        use.isRenewed = false;
        if (uses.size() > COUNT_MAX) {
            forgetUnused(now);
        }
        if (uses.size() > COUNT_MAX) {
            uses.pollLastEntry();
        }
        return closed -> onClosed(use, closed);
    }

    /** The one that expires first comes first. */
    public synchronized List<CertificateExpiry> inUse(Instant now) {
        forgetUnused(now);
        return List.copyOf(uses.keySet());
    }

    private synchronized void onClosed(Use use, Instant now) {
        use.connectionCount--;
        use.lastUsed = now;
    }

    private void forgetUnused(Instant now) {
        uses.entrySet().removeIf(entry -> {
            Use use = entry.getValue();
            return use.connectionCount > 0
                    ? use.isRenewed && entry.getKey().notAfter().isBefore(now)
                    : use.isRenewed || use.lastUsed.plus(REMEMBERED).isBefore(now);
        });
    }
}
