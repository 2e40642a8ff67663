package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.admin.check.DirectoryCheck;
import io.stele.backup.snapshot.SteleSnapshotSource;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.machine.record.TreeIds;
import io.stele.node.snapshot.SnapshotRestore;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.protocol.snapshot.SnapshotSummary;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Taking a snapshot over gRPC while the node serves, and verifying and restoring its file. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class SnapshotTest {
    private static final int KEYS = 3000;

    private Path file;
    private long revision;
    private long leaseId;

    @BeforeAll
    void take(@TempDir Path directory) throws IOException {
        file = directory.resolve("snapshot");
        try (TestNode node = new TestNode(directory.resolve("source"))) {
            ManagedChannel channel = node.channel();
            var kv = KVGrpc.newBlockingStub(channel);
            leaseId = LeaseGrpc.newBlockingStub(channel)
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(10_000).build())
                    .getID();
            for (int i = 0; i < KEYS; i++) {
                kv.put(put("key" + i, i));
            }
            kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key("key7")).build());
            revision = kv.put(put("key0", 1)).getHeader().getRevision();
            kv.compact(CompactionRequest.newBuilder().setRevision(revision - 10).build());
            Files.write(file, snapshot(channel, kv));
        }
    }

    /** Writes continue between the snapshot's chunks, and must not appear in it. */
    private byte[] snapshot(ManagedChannel channel, KVGrpc.KVBlockingStub kv) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Iterator<SnapshotResponse> pieces =
                MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
        SnapshotResponse last = SnapshotResponse.getDefaultInstance();
        while (pieces.hasNext()) {
            last = pieces.next();
            last.getBlob().writeTo(bytes);
            kv.put(put("later" + bytes.size(), 1));
        }
        assertEquals(0, last.getRemainingBytes());
        assertEquals(32, last.getBlob().size(), "the digest comes by itself");
        assertEquals(revision, last.getHeader().getRevision());
        assertEquals(32, bytes.size() % 512, "as etcd's tools expect of theirs");
        return bytes.toByteArray();
    }

    @Test
    void shouldSummarizeItsContents() {
        SnapshotSummary summary = SnapshotSummary.of(file);
        assertEquals(revision, summary.revision());
        assertEquals(KEYS - 1, summary.keyCount());
        assertEquals(5, summary.lines("table").size());
        assertTrue(summary.lines("json").get(0).contains("\"totalKey\":" + (KEYS - 1)));
    }

    @Test
    void shouldRestoreASingleMember(@TempDir Path target) {
        Path data = target.resolve("data");
        restore(file, data, alone("other"), 0);
        try (TestNode node = new TestNode(target)) {
            var kv = KVGrpc.newBlockingStub(node.channel());
            RangeResponse all = kv.range(all());
            assertEquals(KEYS - 1, all.getCount());
            assertEquals(revision, all.getHeader().getRevision());
            long left = LeaseGrpc.newBlockingStub(node.channel())
                    .leaseTimeToLive(
                            LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build())
                    .getTTL();
            assertTrue(left > 9_000, "its lease lives on");
            assertEquals(revision + 1, kv.put(put("new", 1)).getHeader().getRevision());
        }
        try (TestNode node = new TestNode(target)) {
            assertEquals(
                    KEYS, KVGrpc.newBlockingStub(node.channel()).range(all()).getCount());
        }
    }

    @Test
    void shouldBumpTheRevisionAndMarkItCompacted(@TempDir Path target) {
        restore(file, target.resolve("data"), alone("other"), 1_000_000);
        try (TestNode node = new TestNode(target)) {
            var kv = KVGrpc.newBlockingStub(node.channel());
            assertEquals(revision + 1_000_000, kv.range(all()).getHeader().getRevision());
            assertEquals(KEYS - 1, kv.range(all()).getCount());
            assertEquals(
                    "etcdserver: mvcc: required revision has been compacted",
                    assertThrows(
                                    io.grpc.StatusRuntimeException.class,
                                    () -> kv.range(all().toBuilder()
                                            .setRevision(revision)
                                            .build()))
                            .getStatus()
                            .getDescription());
        }
    }

    @Test
    void shouldRefuseDamageAtAnyOffset(@TempDir Path target) throws IOException {
        byte[] good = Files.readAllBytes(file);
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 60; i++) {
            byte[] bad = i % 2 == 0 ? good.clone() : Arrays.copyOf(good, random.nextInt(good.length));
            if (i % 2 == 0) {
                bad[random.nextInt(bad.length)] ^= (byte) (1 << random.nextInt(8));
            }
            Path damaged = Files.write(target.resolve("damaged"), bad);
            Path data = target.resolve("data" + i);
            assertThrows(SnapshotException.class, () -> restore(damaged, data, alone("x"), 0));
            assertFalse(Files.exists(data), "nothing is left");
        }
        try (var left = Files.list(target)) {
            assertEquals(1, left.count());
        }
    }

    /** The directory may be a mount point, which cannot be replaced and holds the file system's own entries. */
    @Test
    void shouldRestoreIntoAnExistingDirectory(@TempDir Path target) throws IOException {
        Files.createDirectory(target.resolve("lost+found"));
        Object key = Files.readAttributes(target, BasicFileAttributes.class).fileKey();
        Path damaged = Files.write(file.resolveSibling("damaged"), Arrays.copyOf(Files.readAllBytes(file), 100_000));
        assertThrows(SnapshotException.class, () -> restore(damaged, target, alone("x"), 0));
        assertArrayEquals(new String[] {"lost+found"}, target.toFile().list());
        restore(file, target, alone("x"), 0);
        assertEquals(
                key, Files.readAttributes(target, BasicFileAttributes.class).fileKey());
        assertEquals(List.of(), problems(target));
    }

    /** Earlier releases restored directories in this form. */
    @Test
    void shouldPassTheCheckWithoutAWal(@TempDir Path target) throws IOException {
        restore(file, target, alone("x"), 0);
        try (var files = Files.newDirectoryStream(target, "wal*")) {
            for (Path log : files) {
                Files.delete(log);
            }
        }
        assertEquals(List.of(), problems(target));
    }

    private static List<String> problems(Path directory) {
        try (DiskFileStore files = DiskFileStore.openExisting(directory)) {
            return new DirectoryCheck(files, line -> {}).run();
        }
    }

    @Test
    void shouldSkipTheHashOnRequestButRequireEveryChunk(@TempDir Path target) throws IOException {
        byte[] good = Files.readAllBytes(file);
        Path bare = Files.write(target.resolve("bare"), Arrays.copyOf(good, good.length - 32));
        assertTrue(assertThrows(SnapshotException.class, () -> SnapshotReader.open(bare, true))
                .getMessage()
                .contains("SHA-256"));
        try (SnapshotReader reader = SnapshotReader.open(bare, false)) {
            new SnapshotRestore(new SteleSnapshotSource(reader), alone("x"), "default", revision -> 0)
                    .into(target.resolve("data"));
        }
        good[good.length / 2] ^= 1;
        Files.write(bare, good);
        try (SnapshotReader reader = SnapshotReader.open(bare, false)) {
            SnapshotRestore restore =
                    new SnapshotRestore(new SteleSnapshotSource(reader), alone("x"), "default", revision -> 0);
            assertThrows(SnapshotException.class, () -> restore.into(target.resolve("other")));
        }
    }

    /** The file is intact, but the member read damaged data from its disk when it took the snapshot. */
    @Test
    void shouldRefuseAStateThatDoesNotMatchItsDigest(@TempDir Path target) throws IOException {
        Path source = target.resolve("source/data");
        restore(file, source, alone("x"), 0);
        changeAVersion(source);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TestNode node = new TestNode(source.getParent())) {
            Iterator<SnapshotResponse> pieces =
                    MaintenanceGrpc.newBlockingStub(node.channel()).snapshot(SnapshotRequest.getDefaultInstance());
            while (pieces.hasNext()) {
                pieces.next().getBlob().writeTo(bytes);
            }
        }
        Path whole = Files.write(target.resolve("whole"), bytes.toByteArray());
        Path data = target.resolve("data");
        SnapshotException refused = assertThrows(SnapshotException.class, () -> restore(whole, data, alone("x"), 0));
        assertTrue(refused.getMessage().contains("take one from another member"), refused.getMessage());
        assertFalse(Files.exists(data));
    }

    private static void changeAVersion(Path directory) {
        try (DiskFileStore files = DiskFileStore.openExisting(directory);
                PageStore store = PageStore.open(files, new PageStoreContext())) {
            BTree keys = store.tree(TreeIds.KEYS);
            Cursor cursor = keys.cursor();
            assertTrue(cursor.last());
            UnsafeBuffer key = new UnsafeBuffer(new byte[cursor.key().length()]);
            key.putBytes(0, cursor.key().buffer(), cursor.key().offset(), key.capacity());
            UnsafeBuffer value = new UnsafeBuffer(new byte[cursor.value().length()]);
            value.putBytes(0, cursor.value().buffer(), cursor.value().offset(), value.capacity());
            value.putLong(2 * Long.BYTES, value.getLong(2 * Long.BYTES) + 1);
            keys.put(key, 0, key.capacity(), value, 0, value.capacity(), true);
            store.checkpoint();
        }
    }

    @Test
    void shouldRefuseAFileThatIsNotASnapshot(@TempDir Path target) throws IOException {
        byte[] etcds = new byte[1024 + 32];
        ByteBuffer.wrap(etcds).order(ByteOrder.LITTLE_ENDIAN).putInt(16, 0xED0CDAED);
        Path foreign = Files.write(target.resolve("etcd.db"), etcds);
        assertTrue(assertThrows(SnapshotException.class, () -> SnapshotSummary.of(foreign))
                .getMessage()
                .contains(" etcd"));
        Path nothing = target.resolve("nothing");
        assertEquals(
                nothing + " does not exist",
                assertThrows(SnapshotException.class, () -> SnapshotSummary.of(nothing))
                        .getMessage());
        Path full = Files.createDirectory(target.resolve("full"));
        Files.writeString(full.resolve("precious"), "data");
        assertEquals(
                "data-dir \"" + full + "\" not empty or could not be read",
                assertThrows(SnapshotException.class, () -> restore(file, full, alone("x"), 0))
                        .getMessage());
        assertTrue(Files.exists(full.resolve("precious")));
    }

    private static void restore(Path from, Path to, ClusterConfig cluster, long bump) {
        try (SnapshotReader reader = SnapshotReader.open(from, true)) {
            String name = cluster.members().get(0).name();
            new SnapshotRestore(new SteleSnapshotSource(reader), cluster, name, revision -> bump).into(to);
        }
    }

    private static ClusterConfig alone(String token) {
        return ClusterConfig.alone("default", token);
    }

    private static RangeRequest all() {
        ByteString zero = ByteString.copyFrom(new byte[1]);
        return RangeRequest.newBuilder()
                .setKey(zero)
                .setRangeEnd(zero)
                .setCountOnly(true)
                .build();
    }

    private PutRequest put(String key, int seed) {
        byte[] value = new byte[200];
        new SplittableRandom(seed).nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(key(key))
                .setValue(ByteString.copyFrom(value))
                .setLease(seed % 100 == 1 ? leaseId : 0)
                .build();
    }

    private static ByteString key(String key) {
        return ByteString.copyFromUtf8(key);
    }
}
