package io.stele.systemtests.jetcd;

import static io.stele.systemtests.jetcd.Calls.await;
import static io.stele.systemtests.jetcd.Calls.bytes;
import static io.stele.systemtests.jetcd.Calls.failure;
import static io.stele.systemtests.jetcd.Calls.take;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.stele.perf.process.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jetcd with passwords over TLS. */
@Tag("slow")
final class SecureJetcdTest {
    private static final ByteSequence ROOT = bytes("root");
    private static final ByteSequence APP = bytes("app");
    private static final ByteSequence PASSWORD = bytes("secret");
    private static final ByteSequence KEY = bytes("app/key");

    @TempDir
    private Path directory;

    @Test
    void shouldWorkWithinItsPermissionsAndRenewItsToken() throws Exception {
        List<String> flags = List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=https://127.0.0.1:0",
                "--wal-segment-bytes=8388608",
                "--auto-tls",
                "--bcrypt-cost=4");
        try (ServerProcess server = ServerProcess.start(PackagedServer.program(), flags, directory.resolve("log"));
                Client anonymous = client(server).build();
                Client root = client(server).user(ROOT).password(PASSWORD).build();
                Client app = client(server).user(APP).password(PASSWORD).build()) {
            enableAuth(anonymous.getAuthClient());
            assertTrue(failure(anonymous.getKVClient().get(KEY)).getMessage().contains("user name is empty"));
            assertTrue(failure(app.getKVClient().put(ROOT, APP)).getMessage().contains("permission denied"));

            long revision =
                    await(() -> app.getKVClient().put(KEY, APP)).getHeader().getRevision();
            BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
            app.getWatchClient()
                    .watch(
                            KEY,
                            WatchOption.builder().withRevision(revision).build(),
                            response -> events.addAll(response.getEvents()));
            assertEquals(APP, take(events).getKeyValue().getValue());

            long lease = await(() -> app.getLeaseClient().grant(600)).getID();
            assertTrue(await(() -> app.getLockClient().lock(bytes("app/lock"), lease))
                    .getKey()
                    .startsWith(APP));
            assertEquals(
                    600, await(() -> app.getLeaseClient().keepAliveOnce(lease)).getTTL());

            // A password change invalidates the user's tokens.
            await(() -> root.getAuthClient().userChangePassword(APP, PASSWORD));
            assertEquals(1, await(() -> app.getKVClient().get(KEY)).getCount());
        }
    }

    private ClientBuilder client(ServerProcess server) throws SSLException {
        return Client.builder()
                .endpoints("https://" + server.endpoint())
                .authority(server.endpoint())
                .sslContext(tls -> tls.trustManager(
                        directory.resolve("data/fixtures/client/cert.pem").toFile()));
    }

    private static void enableAuth(Auth auth) {
        for (ByteSequence name : List.of(ROOT, APP)) {
            await(() -> auth.userAdd(name, PASSWORD));
            await(() -> auth.roleAdd(name));
            await(() -> auth.userGrantRole(name, name));
        }
        await(() -> auth.roleGrantPermission(APP, bytes("app/"), bytes("app0"), Permission.Type.READWRITE));
        await(auth::authEnable);
    }
}
