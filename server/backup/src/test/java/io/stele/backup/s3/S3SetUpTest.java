package io.stele.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.stele.backup.BackupStore;
import io.stele.backup.RefusedException;
import io.stele.harness.Program;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpResponse;

/** Proxies, private CAs and credentials, all on loopback. */
@Tag("slow")
class S3SetUpTest {
    @AutoClose
    private FakeS3 s3;

    @BeforeEach
    void start() throws IOException {
        s3 = new FakeS3();
    }

    @ParameterizedTest
    @CsvSource({
        "https://s3.example, , HTTPS_PROXY",
        "http://s3.example, , http_proxy",
        "https://a.s3.example, 'other, .example',",
        "https://a.s3.example, s3.example,",
        "https://as3.example, s3.example, HTTPS_PROXY",
        "https://s3.example, *,",
        "https://s3.example:9000, s3.example:9000,",
        "https://s3.example, s3.example:9000, HTTPS_PROXY",
        "http://10.1.2.3:9000, 10.0.0.0/8,",
        "http://11.1.2.3:9000, 10.0.0.0/8, http_proxy",
        "http://[::1]:9000, ::1,"
    })
    void shouldChooseTheProxy(URI target, String exceptions, String variable) {
        Map<String, String> environment =
                Map.of("HTTPS_PROXY", "a", "http_proxy", "b", "NO_PROXY", exceptions == null ? "" : exceptions);
        assertEquals(variable, HttpProxy.variableFor(target, environment));
    }

    /** The fake acts as the proxy, so the name is never resolved. */
    @Test
    void shouldAcceptAHostNameWithAnUnderscore() throws IOException {
        assertEquals(
                List.of(),
                open("http://shop_minio.invalid:9000", Map.of("HTTP_PROXY", s3.endpoint()))
                        .list(""));
        assertEquals("shop_minio.invalid:9000", s3.host);
    }

    @Test
    void shouldLogInToAProxy() throws IOException {
        try (FakeS3 proxy = new FakeS3()) {
            String url = proxy.endpoint().replace("//", "//user:p%40ss+@");
            assertEquals(
                    List.of(), open(s3.endpoint(), Map.of("HTTP_PROXY", url)).list(""));
            assertEquals("Basic " + Base64.getEncoder().encodeToString("user:p@ss+".getBytes(UTF_8)), proxy.proxyLogin);
            assertEquals(0, s3.count("List"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://u:hidden@127.0.0.1:1", "http://u:hidden@", "http://u:hidden@127.0.0.1:99999"})
    void shouldRefuseABadProxyWithoutQuotingIt(String url) {
        String message = refusal(s3.endpoint(), Map.of("HTTP_PROXY", url));
        assertTrue(message.contains("HTTP_PROXY must have the form") && !message.contains("hidden"), message);
    }

    @Test
    void shouldNotQuoteAMalformedSessionToken() {
        System.setProperty("aws.sessionToken", "first-half\nsecond-half");
        try {
            String message = refusal(s3.endpoint(), Map.of());
            assertTrue(message.contains("session token") && !message.contains("half"), message);
        } finally {
            System.clearProperty("aws.sessionToken");
        }
    }

    @Test
    void shouldReadAProfileOrSayWhyThereAreNoCredentials(@TempDir Path root) throws IOException {
        hideStaticCredentials();
        Path file = Files.writeString(root.resolve("credentials"), "[default]\naws_secret_access_key=hidden-secret\n");
        System.setProperty("aws.sharedCredentialsFile", file.toString());
        String message = refusal(s3.endpoint(), Map.of());
        assertTrue(message.contains("found no credentials") && !message.contains("hidden"), message);
        assertTrue(message.contains("IMDS credentials have been disabled"), message);
        Files.writeString(file, "aws_access_key_id=id\n", StandardOpenOption.APPEND);
        assertEquals(List.of(), open(s3.endpoint(), Map.of()).list(""));
    }

    /** The member's HTTP client is the one that has the proxy and the CA. */
    @Test
    void shouldReachTheTokenServiceWithTheMembersHttpClient(@TempDir Path root) throws IOException {
        hideStaticCredentials();
        Map<String, String> properties = Map.of(
                "aws.webIdentityTokenFile",
                Files.writeString(root.resolve("token"), "test").toString(),
                "aws.roleArn",
                "arn:aws:iam::123456789012:role/test",
                "aws.endpointUrlSts",
                s3.endpoint());
        properties.forEach(System::setProperty);
        try {
            List<URI> asked = new ArrayList<>();
            String denial = "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized</Message></Error>"
                    + "</ErrorResponse>";
            Credentials denied = new Credentials(Map.of(), () -> responding(403, denial, asked));
            String message = assertThrows(IllegalStateException.class, denied::resolveCredentials)
                    .getMessage();
            assertTrue(message.matches(".*cannot get credentials from .*Not authorized .Service: Sts.*"), message);
            String grant = "<Response><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>id</AccessKeyId>"
                    + "<SecretAccessKey>key</SecretAccessKey><SessionToken>token</SessionToken>"
                    + "<Expiration>2099-01-01T00:00:00Z</Expiration></Credentials>"
                    + "</AssumeRoleWithWebIdentityResult></Response>";
            Credentials granted = new Credentials(Map.of(), () -> responding(200, grant, asked));
            assertEquals("id", granted.resolveCredentials().accessKeyId());
            assertEquals(
                    List.of(URI.create(s3.endpoint()).getAuthority()),
                    asked.stream().map(URI::getAuthority).distinct().toList());
        } finally {
            properties.keySet().forEach(System::clearProperty);
        }
    }

    /** A client that opens no connection. */
    private static SdkHttpClient responding(int status, String body, List<URI> asked) {
        return new SdkHttpClient() {
            @Override
            public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
                asked.add(request.httpRequest().getUri());
                return new ExecutableHttpRequest() {
                    @Override
                    public HttpExecuteResponse call() {
                        return HttpExecuteResponse.builder()
                                .response(SdkHttpResponse.builder()
                                        .statusCode(status)
                                        .build())
                                .responseBody(
                                        AbortableInputStream.create(new ByteArrayInputStream(body.getBytes(UTF_8))))
                                .build();
                    }

                    @Override
                    public void abort() {}
                };
            }

            @Override
            public void close() {}
        };
    }

    /** Until the next {@link FakeS3}. The instance's metadata stays off. */
    private static void hideStaticCredentials() {
        assumeTrue(
                System.getenv().keySet().stream()
                        .noneMatch(name -> name.matches("AWS_(ACCESS|CONTAINER|PROFILE|WEB|ROLE).*")),
                "the environment names credentials of its own");
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    @Test
    void shouldTrustTheCaBundleOnly(@TempDir Path root) throws Exception {
        char[] password = "password".toCharArray();
        Path file = root.resolve("store.p12");
        String arguments = "-genkeypair -alias s -keyalg EC -dname CN=s -ext san=ip:127.0.0.1 -storepass password";
        Program.jdk("keytool").in(root).output((arguments + " -keystore " + file.getFileName()).split(" ", -1));
        KeyStore keys = KeyStore.getInstance(file.toFile(), password);
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("<ListBucketResult/>".getBytes(UTF_8));
            }
        });
        server.start();
        try {
            String endpoint = "https://127.0.0.1:" + server.getAddress().getPort();
            Path bundle = root.resolve("ca.pem");
            Map<String, String> environment = Map.of("AWS_CA_BUNDLE", bundle.toString());
            assertTrue(refusal(endpoint, Map.of()).contains("for a private CA, set AWS_CA_BUNDLE"));
            assertTrue(refusal(endpoint, environment).contains("does not exist"));
            Files.writeString(bundle, "text");
            assertTrue(refusal(endpoint, environment).contains("is not a file of PEM certificates"));
            Files.writeString(
                    bundle,
                    "-----BEGIN CERTIFICATE-----\n"
                            + Base64.getMimeEncoder()
                                    .encodeToString(keys.getCertificate("s").getEncoded())
                            + "\n-----END CERTIFICATE-----\n");
            assertEquals(List.of(), open(endpoint, environment).list(""));
        } finally {
            server.stop(0);
        }
    }

    private static String refusal(String endpoint, Map<String, String> environment) {
        return assertThrows(
                        RefusedException.class,
                        () -> open(endpoint, environment).list(""))
                .getMessage();
    }

    private static BackupStore open(String endpoint, Map<String, String> environment) {
        return new S3Store(S3Location.parse("s3://bucket", endpoint), environment, Upload.Sizes.DEFAULT, false);
    }
}
