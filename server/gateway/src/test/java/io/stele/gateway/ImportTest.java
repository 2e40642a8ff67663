package io.stele.gateway;

import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.stele.admin.cli.Main;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.source.EtcdSourceProvider;
import io.stele.harness.Program;
import io.stele.transport.source.KeySource;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.tls.TlsSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code stele import-etcd}, with a node of this build as the etcd that it reads. */
@Tag("slow")
final class ImportTest {
    private static final int KEYS = 200;

    @TempDir
    private Path directory;

    @Test
    void shouldKeepKeysRevisionsVersionsAndLeases() throws IOException {
        Path imported = Files.createDirectories(directory.resolve("imported"));
        RangeResponse there;
        try (TestNode source = new TestNode(directory.resolve("source"))) {
            fill(source);
            there = all(source.kv());
            assertEquals(0, Main.run(arguments(source, imported.resolve("data"))));
        }
        try (TestNode node = new TestNode(imported)) {
            var kv = node.kv();
            RangeResponse here = all(kv);
            assertEquals(there.getKvsList(), here.getKvsList());
            assertEquals(there.getHeader().getRevision(), here.getHeader().getRevision());
            var lease = node.leases();
            assertEquals(
                    2,
                    lease.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount());
            var kept = lease.leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build());
            assertEquals(600, kept.getGrantedTTL());
            assertTrue(kept.getKeysCount() > 0);
            long next = node.put(key(0), "new");
            assertEquals(there.getHeader().getRevision() + 1, next);
            kv.compact(compaction(next).setPhysical(true).build());
            assertEquals(here.getKvsCount(), all(kv).getKvsCount());
        }
    }

    @Test
    void shouldImportIntoTheDirectoryThatANamedMemberUses() throws Exception {
        try (TestNode source = new TestNode(directory.resolve("source"))) {
            Program.stele().in(directory).output("import-etcd", "--endpoint", url(source.port()), "--name=m1");
        }
        assertTrue(Files.exists(directory.resolve("m1.stele/superblock")));
        assertFalse(Files.exists(directory.resolve("stele.data")));
    }

    /** The salt keeps a stored value from being mistaken for a WAL record. */
    @Test
    void shouldGiveEachLogASaltOfItsOwn() throws IOException {
        try (TestNode source = new TestNode(directory.resolve("source"))) {
            source.put("a", "1");
            long[] salts = new long[2];
            for (int i = 0; i < salts.length; i++) {
                Path target = directory.resolve("target" + i);
                assertEquals(0, Main.run(arguments(source, target)));
                salts[i] = salt(target);
                assertNotEquals(0, salts[i]);
            }
            assertNotEquals(salts[0], salts[1]);
        }
    }

    private static long salt(Path imported) throws IOException {
        try (var logs = Files.newDirectoryStream(imported, "wal-*.log");
                var log = Files.newInputStream(logs.iterator().next())) {
            return ByteBuffer.wrap(log.readNBytes(40)).getLong(32);
        }
    }

    @Test
    void shouldReadAnOlderRevisionWhenAsked() {
        try (TestNode source = new TestNode(directory)) {
            long first = source.put("a", "1");
            source.put("b", "2");
            try (KeySource open = new EtcdSourceProvider().open(url(source.port()), null, first, TlsSettings.NONE)) {
                assertEquals(1, open.keyCount());
                assertFalse(open.next(key -> assertEquals(first, key.modRevision())));
            }
        }
    }

    @Test
    void shouldReportACompactionDuringTheImport() {
        try (TestNode source = new TestNode(directory)) {
            var kv = source.kv();
            source.put("a", "1");
            try (KeySource open = new EtcdSourceProvider().open(url(source.port()), null, 0, TlsSettings.NONE)) {
                long newer = source.put("a", "2");
                kv.compact(compaction(newer).build());
                var failure = assertThrows(KeySourceException.class, () -> open.next(key -> {}));
                assertTrue(failure.getMessage().contains("was compacted"), failure.getMessage());
            }
        }
    }

    @Test
    void shouldRefuseADirectoryThatIsNotEmptyAndLeaveItAlone() throws IOException {
        try (TestNode source = new TestNode(directory.resolve("source"))) {
            Path other = Files.createDirectories(directory.resolve("other"));
            Files.writeString(other.resolve("mine"), "x");
            assertEquals(1, Main.run(arguments(source, other)));
            assertEquals("x", Files.readString(other.resolve("mine")));
        }
    }

    @Test
    void shouldLeaveNothingBehindWhenItFails() throws IOException {
        try (TestNode source = new TestNode(directory.resolve("source"))) {
            source.put("a", "1");
            Path target = directory.resolve("target");
            String[] arguments = arguments(source, target);
            assertEquals(1, Main.run(new String[] {
                arguments[0], arguments[1], arguments[2], arguments[3], arguments[4], "--revision", "99"
            }));
            String[] left = target.toFile().list();
            assertTrue(left == null || left.length == 0);
        }
    }

    @Test
    void shouldReportAnUnreachableEndpoint() throws IOException {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        assertUnreachable(url(port));
        assertThrows(
                KeySourceException.class, () -> new EtcdSourceProvider().open("localhost", null, 0, TlsSettings.NONE));
    }

    @Test
    void shouldLookUpAHostWithAnUnderscoreInItsName() {
        assertUnreachable("http://no_such_host.invalid:2379");
    }

    private static void assertUnreachable(String url) {
        var failure = assertThrows(
                KeySourceException.class, () -> new EtcdSourceProvider().open(url, null, 0, TlsSettings.NONE));
        assertTrue(failure.getMessage().startsWith("cannot reach etcd at " + url), failure.getMessage());
    }

    /** etcd's tokens expire after minutes, and an import can take longer. */
    @Test
    void shouldLogInAgainWhenItsTokenExpires() throws IOException {
        try (EtcdWithUsers source = new EtcdWithUsers()) {
            String said = output(
                    "import-etcd",
                    "--endpoint",
                    url(source.port()),
                    "--user",
                    "root:pass:word",
                    "--allow-auth-disabled",
                    "--data-dir",
                    directory.resolve("data").toString());
            assertTrue(source.tokenCount.get() > 2, source.tokenCount + " tokens");
            assertTrue(said.contains("authentication is disabled in the new cluster"), said);
        }
        try (TestNode node = new TestNode(directory)) {
            assertEquals(EtcdWithUsers.KEYS, all(node.kv()).getKvsCount());
            assertEquals(
                    EtcdWithUsers.LEASES,
                    node.leases()
                            .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                            .getLeasesCount());
        }
    }

    @Test
    void shouldRefuseToOpenAProtectedStore() throws IOException {
        try (EtcdWithUsers source = new EtcdWithUsers()) {
            Path target = directory.resolve("data");
            assertEquals(1, Main.run(new String[] {
                "import-etcd", "--endpoint=" + url(source.port()), "--user=root:pass:word", "--data-dir=" + target
            }));
            assertFalse(Files.exists(target));
        }
    }

    private static String output(String... arguments) {
        PrintStream usual = System.out;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        try {
            assertEquals(0, Main.run(arguments));
        } finally {
            System.setOut(usual);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void shouldReportAWrongPassword() throws IOException {
        try (EtcdWithUsers source = new EtcdWithUsers()) {
            String url = url(source.port());
            var failure = assertThrows(
                    KeySourceException.class,
                    () -> new EtcdSourceProvider().open(url, "root:other", 0, TlsSettings.NONE));
            assertTrue(failure.getMessage().contains("invalid user ID or password"), failure.getMessage());
        }
    }

    private static String[] arguments(TestNode source, Path target) {
        return new String[] {"import-etcd", "--endpoint", url(source.port()), "--data-dir", target.toString()};
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static void fill(TestNode source) {
        var kv = source.kv();

        source.grant(7, 600);
        source.grant(-8, 60);
        Random random = new Random(1);
        for (int i = 0; i < KEYS; i++) {
            kv.put(PutRequest.newBuilder()
                    .setKey(bytes(key(random.nextInt(KEYS))))
                    .setValue(ByteString.copyFrom(new byte[random.nextInt(20_000)]))
                    .setLease(i % 7 == 0 ? 7 : 0)
                    .build());
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (String name : new String[] {"txn/2", "txn/1", "txn/3"}) {
            txn.addSuccess(putOp(put(name, "")));
        }
        kv.txn(txn.build());
        kv.deleteRange(delete("txn/1", "").build());
    }

    private static String key(int i) {
        return "key/" + i;
    }

    private static RangeResponse all(KVGrpc.KVBlockingStub kv) {
        return kv.range(range("\0", "\0").build());
    }
}
