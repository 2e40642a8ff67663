package io.stele.backup.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.backup.IoFailures;
import io.stele.backup.RefusedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/** Opens the library's HTTP connections with the CA bundle and the proxy of the environment, as the AWS CLI does. */
final class Connections {
    static final String CA_VARIABLE = "AWS_CA_BUNDLE";

    private static final int CONNECT_TIMEOUT_MS = 5000;

    /** The JDK would copy a longer body into memory before it sends it. */
    private static final long BUFFERED_LENGTH_MAX = 1 << 20;

    /** The slowest uplink that is served: 128 kbit/s. */
    private static final int BYTES_PER_SECOND_MIN = 16_000;

    /** Linux's default limit for the send buffer. */
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;

    private static final int BUNDLE_LENGTH_MAX = 4 << 20;

    private final Map<String, String> environment;
    private final Map<String, HttpProxy> proxies = new HashMap<>();
    private byte[] bundle;
    private SSLSocketFactory sockets;

    Connections(Map<String, String> environment) {
        this.environment = environment;
    }

    static Duration slowestTransfer(long length) {
        return Duration.ofSeconds(length / BYTES_PER_SECOND_MIN);
    }

    SdkHttpClient client(Duration readTimeout) {
        return new SdkHttpClient() {
            @Override
            public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
                long length = request.httpRequest()
                        .firstMatchingHeader("Content-Length")
                        .map(Long::parseLong)
                        .orElse(0L);
                return UrlConnectionHttpClient.create(uri -> open(uri, length, readTimeout))
                        .prepareRequest(request);
            }

            @Override
            public void close() {}
        };
    }

    private HttpURLConnection open(URI uri, long bodyLength, Duration readTimeout) {
        try {
            HttpProxy proxy = proxyFor(uri);
            HttpURLConnection connection =
                    proxy == null ? (HttpURLConnection) uri.toURL().openConnection() : proxy.open(uri);
            connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
            // The response can come long after the last byte was written, from buffers that a slow link drains.
            connection.setReadTimeout((int) readTimeout
                    .plus(slowestTransfer(Math.min(bodyLength, SOCKET_BUFFER_BYTES)))
                    .toMillis());
            if (bodyLength > BUFFERED_LENGTH_MAX) {
                connection.setFixedLengthStreamingMode(bodyLength);
            }
            if (connection instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(sockets());
            }
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The JDK reuses a connection only for the same authenticator, so each proxy is kept. */
    private synchronized HttpProxy proxyFor(URI uri) throws IOException {
        String variable = HttpProxy.variableFor(uri, environment);
        if (variable != null && !proxies.containsKey(variable)) {
            proxies.put(variable, new HttpProxy(variable, environment.get(variable)));
        }
        return proxies.get(variable);
    }

    /** The file is read for each request, so that a renewed CA needs no restart. */
    private synchronized SSLSocketFactory sockets() throws IOException {
        String file = environment.getOrDefault(CA_VARIABLE, "");
        if (file.isEmpty()) {
            return HttpsURLConnection.getDefaultSSLSocketFactory();
        }
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            byte[] current = in.readNBytes(BUNDLE_LENGTH_MAX);
            if (!Arrays.equals(current, bundle)) {
                sockets = trusting(current);
                bundle = current;
            }
            return sockets;
        } catch (IOException e) {
            throw refusal("cannot read " + CA_VARIABLE + ": " + IoFailures.describe(e), e);
        } catch (GeneralSecurityException e) {
            throw refusal(CA_VARIABLE + ": " + file + " is not a file of PEM certificates", e);
        }
    }

    private static IOException refusal(String message, Exception cause) {
        IOException refusal = new RefusedException(message);
        refusal.initCause(cause);
        return refusal;
    }

    private static SSLSocketFactory trusting(byte[] pem) throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        // The JDK overlooks a certificate after a byte order mark. ISO 8859-1 keeps all other bytes as they are.
        byte[] plain =
                new String(pem, ISO_8859_1).replace("\u00EF\u00BB\u00BF-", "-").getBytes(ISO_8859_1);
        for (Certificate each :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(plain))) {
            authorities.setCertificateEntry("ca" + authorities.size(), each);
        }
        if (authorities.size() == 0) {
            throw new CertificateException("no certificate");
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
