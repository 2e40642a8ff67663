package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.NettyChannelBuilder;
import io.stele.client.BlockingClient;
import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.client.Credentials;
import io.stele.client.Permission;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchOptions;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthUserAddRequest;
import io.stele.protocol.codec.ErrorCode;
import io.stele.testkit.EmbeddedStele;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS and tokens over gRPC. The script {@code etcd-client} runs these tests against etcd too. */
final class SecurityTest {
    @Test
    @Tag("slow")
    void shouldVerifyTheServerAndPresentACertificate(@TempDir Path directory) throws Exception {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles own = ca.issue("server", "127.0.0.1");
        CertificateFiles root = ca.issue("root");
        ClientTls anonymous = ClientTls.DEFAULT.withTrustedCa(ca.certFile());
        ClientTls tls = anonymous.withCertificate(root.certFile(), root.keyFile());
        try (EmbeddedStele server = EmbeddedStele.start(
                        1,
                        "--cert-file=" + own.certFile(),
                        "--key-file=" + own.keyFile(),
                        "--trusted-ca-file=" + ca.certFile(),
                        "--client-cert-auth");
                Proxy proxy = new Proxy(server.endpoints());
                SteleClient client = SteleClient.connect(proxy.context().tls(tls));
                SteleClient direct = SteleClient.connect(new ClientContext()
                        .endpoints(server.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .tls(tls))) {
            enableAuth(client);
            Recorder watch = Recorder.watch(client, "k", WatchOptions.DEFAULT);
            direct.blocking().put("k", "v");
            assertEquals("v", watch.nextValue());

            assertTrue(refusal(proxy, tls.withServerName("elsewhere")).contains("elsewhere"));
            Path otherCa = CertificateAuthority.create(directory, "other").certFile();
            String untrusted = refusal(proxy, tls.withTrustedCa(otherCa));
            assertTrue(untrusted.contains("unknown authority"), untrusted);
            assertTrue(refusal(proxy, anonymous).startsWith("cannot connect"));
        }
    }

    private static String refusal(Proxy proxy, ClientTls tls) {
        return assertThrows(
                        SteleException.class,
                        () -> SteleClient.connect(proxy.context().tls(tls)))
                .getMessage();
    }

    @Test
    @Tag("slow")
    void shouldReplaceAnExpiredTokenForRequestsWatchesAndLeases() throws Exception {
        try (EmbeddedStele server = EmbeddedStele.start(1, "--bcrypt-cost=4", "--auth-token-ttl=1");
                Proxy proxy = new Proxy(server.endpoints());
                SteleClient admin = proxy.connect()) {
            addUser(server, "app", "secret");
            admin.auth().addRole("app").join();
            admin.auth().grantRole("app", "app").join();
            admin.auth()
                    .grantPermission(
                            "app", new Permission(Permission.Type.READWRITE, new byte[] {'a'}, new byte[] {'b'}))
                    .join();
            enableAuth(admin);
            AtomicInteger logins = new AtomicInteger();
            try (SteleClient client = SteleClient.connect(proxy.context().credentials(() -> {
                logins.incrementAndGet();
                return new Credentials("app", "secret");
            }))) {
                long lease = client.blocking().grant(3600).leaseId();
                Recorder before = Recorder.watch(client, "a", WatchOptions.DEFAULT);
                Recorder after = untilLogin(logins, () -> Recorder.watch(client, "a", WatchOptions.DEFAULT));
                untilLogin(logins, () -> {
                    assertEquals(3600, client.blocking().keepAliveOnce(lease).ttl());
                    return client.blocking().put("a", "v");
                });
                assertEquals(List.of("v", "v"), List.of(before.nextValue(), after.nextValue()));
                assertFalse(before.disconnected.isDone());
                assertEquals(
                        1, client.cluster().membersAsKnown().join().members().size());
                assertEquals(3600, client.blocking().timeToLive(lease, false).grantedTtl());
                SteleException denied =
                        assertThrows(SteleException.class, () -> Recorder.watch(client, "z", WatchOptions.DEFAULT));
                assertEquals(ErrorCode.PERMISSION_DENIED, denied.code());
            }
        }
    }

    /** Each use extends a token, so the action repeats after ever longer pauses until it meets an expired one. */
    private static <T> T untilLogin(AtomicInteger logins, Supplier<T> action) throws InterruptedException {
        int before = logins.get();
        for (long pauseMs = 2200; ; pauseMs *= 2) {
            Thread.sleep(pauseMs);
            T result = action.get();
            if (logins.get() > before) {
                return result;
            }
        }
    }

    @Test
    void shouldGiveANewUserOnlyItsPassword() throws Exception {
        try (EmbeddedStele server = EmbeddedStele.start(1, "--bcrypt-cost=4");
                Proxy proxy = new Proxy(server.endpoints());
                SteleClient client = proxy.connect()) {
            client.auth().addUser("app", "secret").join();
            enableAuth(client);
            assertFalse(client.auth().authenticate("app", "secret").join().isEmpty());
            var empty = client.auth().authenticate("app", "");
            assertThrows(SteleException.class, () -> BlockingClient.await(empty));
        }
    }

    private static void enableAuth(SteleClient client) {
        client.auth().addUserWithoutPassword("root").join();
        client.auth().addRole("root").join();
        client.auth().grantRole("root", "root").join();
        client.auth().enable().join();
    }

    /** With a plain stub, because the client cannot set a password on etcd 3.4. */
    private static void addUser(EmbeddedStele server, String name, String password) {
        var channel = NettyChannelBuilder.forTarget(
                        URI.create(server.endpoints()).getAuthority())
                .usePlaintext()
                .build();
        try {
            var unused = AuthGrpc.newBlockingStub(channel)
                    .userAdd(AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setPassword(password)
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
