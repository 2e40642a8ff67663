package io.stele.transport.tls;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The CAs that are trusted when no CA file is set. */
final class DefaultAuthorities {
    private static final String FILE_VARIABLE = "SSL_CERT_FILE";
    private static final String DIRECTORY_VARIABLE = "SSL_CERT_DIR";
    private static final String DIRECTORIES = "/etc/ssl/certs:/etc/pki/tls/certs";
    private static final List<String> BUNDLES = List.of(
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/pki/tls/cacert.pem",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "/etc/ssl/cert.pem");

    private DefaultAuthorities() {}

    static List<X509Certificate> ofJvm() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init((KeyStore) null);
            return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot read the JVM's trust store: " + e.getMessage(), e);
        }
    }

    /**
     * The host's CAs as etcd finds them, and the JVM's. An operator who has chosen one of the two, by {@code
     * SSL_CERT_FILE}, {@code SSL_CERT_DIR} or {@code javax.net.ssl.trustStore}, does not get the other as well.
     */
    static List<X509Certificate> ofHost(Map<String, String> environment) {
        String file = environment.getOrDefault(FILE_VARIABLE, "");
        String directories = environment.getOrDefault(DIRECTORY_VARIABLE, "");
        boolean isHostChosen = !file.isEmpty() || !directories.isEmpty();
        boolean isJvmChosen = System.getProperty("javax.net.ssl.trustStore") != null;
        Set<X509Certificate> found = new LinkedHashSet<>(isJvmChosen || !isHostChosen ? ofJvm() : List.of());
        if (isHostChosen || !isJvmChosen) {
            (file.isEmpty() ? BUNDLES : List.of(file))
                    .stream()
                            .map(Path::of)
                            .filter(Files::isReadable)
                            .limit(1)
                            .forEach(bundle -> found.addAll(Pem.readableCertificates(bundle)));
            Stream.of((directories.isEmpty() ? DIRECTORIES : directories).split(":", -1))
                    .flatMap(directory -> Stream.ofNullable(new File(directory).listFiles(File::isFile)))
                    .flatMap(Stream::of)
                    .forEach(each -> found.addAll(Pem.readableCertificates(each.toPath())));
        }
        return List.copyOf(found);
    }
}
