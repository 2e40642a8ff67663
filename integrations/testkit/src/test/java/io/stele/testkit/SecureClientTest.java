package io.stele.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.client.Permission;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client against a node with mutual TLS and authentication. */
@Timeout(60)
final class SecureClientTest {
    private static final Permission APP_KEYS =
            new Permission(Permission.Type.READWRITE, "app/".getBytes(UTF_8), "app0".getBytes(UTF_8));

    @TempDir
    private static Path directory;

    private static CertificateAuthority ca;
    private static EmbeddedStele stele;
    private static ClientTls tls;

    /** Authenticated by its certificate. */
    private static SteleClient root;

    @BeforeAll
    static void start() {
        ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles server = ca.issue("server", "127.0.0.1");
        stele = EmbeddedStele.start(
                1,
                "--cert-file=" + server.certFile(),
                "--key-file=" + server.keyFile(),
                "--trusted-ca-file=" + ca.certFile(),
                "--client-cert-auth");
        tls = identity("unknown");
        root = SteleClient.connect(context(identity("root")));
        root.auth().addUserWithoutPassword("root").join();
        root.auth().addUser("app", "secret").join();
        for (String name : List.of("root", "app")) {
            root.auth().addRole(name).join();
            root.auth().grantRole(name, name).join();
        }
    }

    @BeforeEach
    void enableAuth() {
        root.auth().grantPermission("app", APP_KEYS).join();
        root.auth().enable().join();
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(root, stele);
    }

    private static ClientTls identity(String name) {
        CertificateFiles files = ca.issue(name);
        return ClientTls.DEFAULT.withTrustedCa(ca.certFile()).withCertificate(files.certFile(), files.keyFile());
    }

    private static ClientContext context(ClientTls settings) {
        return new ClientContext()
                .endpoints(stele.endpoints())
                .connectTimeout(Duration.ofMinutes(1))
                .cluster(true)
                .tls(settings);
    }

    private static void assertRefused(String cause, ClientContext context) {
        String message = assertThrows(SteleException.class, () -> SteleClient.connect(context))
                .getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldNameWhyItCannotConnect() {
        assertRefused("invalid user ID or password", context(tls).credentials("app", "wrong"));
        assertRefused("elsewhere", context(tls.withServerName("elsewhere")));
        assertRefused(
                "TLS handshake failed",
                context(tls.withTrustedCa(
                        CertificateAuthority.create(directory, "other").certFile())));
        assertRefused("TLS", new ClientContext().endpoints(stele.endpoints().replace("https", "http")));
    }

    @Test
    void shouldReportARejectedTokenInsteadOfATimeout() {
        try (SteleClient client = SteleClient.connect(context(tls).token(() -> "stale"))) {
            SteleException e =
                    assertThrows(SteleException.class, () -> client.blocking().put("app/a", "1"));
            assertEquals(ApiError.INVALID_AUTH_TOKEN.text(), e.getMessage());
        }
    }

    @Test
    void shouldKeepWatchesAndLeasesUntilThePermissionIsRevoked() throws Exception {
        root.auth().disable().join();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        try (SteleClient client = SteleClient.connect(context(tls).credentials("app", "secret"))) {
            client.watch()
                    .watch("app/k", new WatchListener() {
                        @Override
                        public void onEvents(WatchEvents batch) {
                            batch.events()
                                    .forEach(event ->
                                            seen.add(event.pair().value().utf8()));
                        }

                        @Override
                        public void onEnd(WatchEnd end) {
                            seen.add(end.text());
                        }
                    })
                    .created()
                    .join();
            long lease = client.blocking().grant(60).leaseId();

            root.auth().enable().join();
            client.blocking().put(Bytes.of("app/k"), Bytes.of("1"), PutOptions.DEFAULT.withLease(lease));
            assertEquals("1", seen.take());

            root.auth().changePassword("app", "secret").join(); // invalidates the token
            assertEquals(60, client.blocking().keepAliveOnce(lease).ttl());
            client.blocking().put("app/k", "2");
            assertEquals("2", seen.take());
            assertEquals(
                    ErrorCode.PERMISSION_DENIED,
                    assertThrows(SteleException.class, () -> client.blocking().get("other"))
                            .code());

            root.auth()
                    .revokePermission("app", APP_KEYS.key(), APP_KEYS.rangeEnd())
                    .join();
            assertEquals(ApiError.PERMISSION_DENIED.text(), seen.take());
        }
    }
}
