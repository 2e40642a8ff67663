package io.stele.server.tls;

import io.stele.settings.ListenUrl;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificate of {@code --auto-tls} or {@code --peer-auto-tls}, kept where etcd keeps it. */
public final class SelfSignedCertificate {
    public static final String DIRECTORY = "fixtures";

    private static final Logger LOG = LoggerFactory.getLogger(SelfSignedCertificate.class);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration RENEW_BEFORE = Duration.ofDays(60);

    private final CertificateFiles files;
    private final List<String> hosts;
    private final Duration validity;

    SelfSignedCertificate(Path dataDirectory, String use, List<ListenUrl> urls, int years) {
        Path directory = dataDirectory.resolve(DIRECTORY).resolve(use);
        files = new CertificateFiles(directory.resolve("cert.pem"), directory.resolve("key.pem"));
        hosts = urls.stream()
                .map(url -> url.isUnix() ? "localhost" : url.host())
                .distinct()
                .toList();
        validity = YEAR.multipliedBy(years);
    }

    CertificateFiles files() {
        return files;
    }

    /** Generates the files unless they hold a certificate for all hosts that is not about to expire. */
    void renewIfNeeded() {
        String reason = reasonToRenew();
        if (reason != null) {
            // No common name: a self-signed certificate must not name a user.
            CertificateAuthority.selfSign(files, "", Instant.now().plus(validity), hosts);
            LOG.info("generated the self-signed certificate {} for {}: {}", files.certFile(), hosts, reason);
        }
    }

    private String reasonToRenew() {
        if (!Files.exists(files.certFile())) {
            return "there was none";
        }
        try {
            TlsSettings pair = TlsSettings.builder()
                    .certificate(files.certFile(), files.keyFile())
                    .build();
            Instant notAfter = TlsContext.forClient(pair).expiries().get(0).notAfter();
            X509Certificate certificate = Pem.certificates(files.certFile()).get(0);
            if (!hosts.stream().allMatch(host -> Certificates.isValidFor(certificate, host))) {
                return "the URLs have changed";
            }
            return notAfter.isBefore(Instant.now().plus(RENEW_BEFORE))
                    ? "the previous one expires at " + notAfter
                    : null;
        } catch (TlsException e) {
            return e.getMessage();
        }
    }
}
