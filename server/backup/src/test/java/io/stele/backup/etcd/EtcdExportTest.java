package io.stele.backup.etcd;

import static io.stele.backup.etcd.EtcdFiles.load;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.machine.AuthRequests;
import io.stele.machine.MachineFixture;
import io.stele.machine.MachineRestore;
import io.stele.machine.index.IndexRequests;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestGenerator;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestEncoder;
import io.stele.protocol.snapshot.SnapshotSummary;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdExportTest {
    private final List<String> warnings = new ArrayList<>();

    @AutoClose
    private final MachineFixture state = new MachineFixture();

    private Path file;

    @BeforeEach
    void name(@TempDir Path directory) {
        file = directory.resolve("etcd.db");
    }

    @Test
    void shouldWriteTheRecordsThatEtcdWrote() throws IOException {
        Files.write(file, EtcdFiles.savedByEtcd());
        String[] buckets = {"key", "lease", "authRoles", "auth", "authUsers"};
        List<String> original = records(buckets);
        try (MachineFixture loaded = load(file, true)) {
            export(loaded);
        }
        assertEquals(original, records(buckets));
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldExportAnEmptyStore() throws IOException {
        export(state);
        assertEquals(List.of(), records("key", "meta", "lease", "members", "members_removed", "cluster", "alarm"));
        assertRestoresAs(state);
    }

    /** The file must not depend on how far the sweep is, or on whether it removes versions or only lists them. */
    @Test
    @Tag("slow")
    void shouldExportOnlyWhatCompactionRetains() throws IOException {
        long listedCount = 0;
        for (long seed = 1; seed <= Tier.count(2, 6); seed++) {
            try (MachineFixture lazy = new MachineFixture().withExtents();
                    MachineFixture swept = new MachineFixture()) {
                RequestGenerator requests = new RequestGenerator(seed, seed % 2 == 0 ? 30 : 400, 5);
                for (int i = 1; i <= 1500; i++) {
                    Request request = requests.next(swept.machine().revision());
                    assertEquals(swept.ask(request), lazy.ask(request));
                    if (i % 50 == 0) {
                        lazy.checkpoint();
                        lazy.machine().sweep().doBackgroundWork(i % 200 == 0 ? 10_000 : 7);
                        swept.settle();
                        listedCount += lazy.store().tree(TreeIds.COMPACTED).entryCount();
                        assertArrayEquals(export(swept), export(lazy), "seed " + seed + ", request " + i);
                    }
                }
                assertRestoresAs(lazy);
            }
        }
        assertTrue(listedCount > 0, "no version was listed as compacted");
    }

    /** Appends keep their pages open, while the other changes split, shrink and overwrite leaves of the same trees. */
    @Test
    void shouldRestoreAscendingKeysAmongOverwritesAndDeletions() throws IOException {
        Random random = new Random(1);
        state.ask(new Request.LeaseGrant(7, 100));
        for (int last = 10_000; last < 13_000; last++) {
            String other = "key" + random.nextInt(10_000, last + 1);
            state.ask(Request.put("key" + last, "v".repeat(random.nextInt(300)), random.nextBoolean() ? 7 : 0));
            switch (random.nextInt(8)) {
                case 0 -> state.ask(Request.delete(other));
                case 1 -> state.ask(Request.deleteRange(other.substring(0, 7), other));
                case 2, 3, 4 -> state.ask(Request.put(other, "w".repeat(random.nextInt(2000))));
                default -> {}
            }
        }
        byte[] original = export(state);
        try (MachineFixture restored = load(file, true)) {
            for (long at = state.machine().revision(); at > 0; at -= 1000) {
                Request all = Request.rangeAt("\0", "\0", at);
                assertEquals(state.ask(all), restored.ask(all));
            }
            assertArrayEquals(original, export(restored));
        }
    }

    @Test
    void shouldKeepABumpedRevision() throws IOException {
        state.ask(Request.put("kept", "1"));
        state.ask(Request.put("gone", "1"));
        state.ask(Request.delete("gone"));
        MemberRecord member = new MemberRecord(1, "m", List.of("http://127.0.0.1:2380"), List.of());
        MachineRestore.begin(state.store(), List.of(member), 1000, true);
        state.checkpointAndRestart();
        export(state);
        List<String> versions = records("key");
        assertEquals(2, versions.size());
        assertEquals("key 00000000000003ec5f000000000000000074 ", versions.get(1));
        assertEquals(1004, state.machine().revision());
        assertRestoresAs(state);
    }

    @Test
    void shouldExportThePinnedStateWhileWritesGoOn() throws IOException {
        state.withExtents();
        for (int i = 0; i < 500; i++) {
            state.ask(Request.put("key" + i % 100, "v".repeat(i * 7)));
        }
        state.ask(new Request.Compact(250));
        byte[] expected = export(state);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (EtcdExport export = new EtcdExport(state.machine(), state.store().pin(), warnings::add)) {
            for (int i = 0; !export.isDone(); i++) {
                out.writeBytes(export.nextPiece().toByteArray());
                state.ask(new Request.Compact(
                        state.ask(Request.put("key" + i, "new")).revision()));
                state.settle();
                state.checkpoint();
            }
        }
        assertArrayEquals(expected, out.toByteArray());
    }

    @Test
    void shouldLeaveOutALeasesRemainingTtl() throws IOException {
        state.ask(new Request.LeaseGrant(-1, 100));
        state.ask(new Request.LeaseGrant(7, 100));
        long index = state.machine().appliedIndex();
        state.applyAs(null, AuthRequests.of(new Request.LeaseCheckpoint(3, 7, index, 5)));
        LeaseRecord lease = new LeaseRecord();
        assertTrue(state.machine().leases().find(7, lease));
        assertEquals(5, lease.remaining());
        export(state);
        assertEquals(
                List.of("lease 0000000000000007 08071064", "lease ffffffffffffffff 08ffffffffffffffffff011064"),
                records("lease"));
    }

    @Test
    @Tag("slow")
    void shouldNameWhatEtcdCannotUse() throws IOException {
        state.withExtents();
        state.ask(Request.put("\0v2\0n\0a", "1"));
        state.apply(Request.put("large", "x".repeat(3_000_000)));
        assertNull(IndexRequests.apply(state.machine(), IndexRequests.create("pods", "/pods/")));
        var badHash = AuthRequests.message(
                AuthChangeRequestEncoder.TEMPLATE_ID, AuthChangeRequestEncoder.BLOCK_LENGTH, "a\nb", "", "x", "", "");
        state.admin(
                AuthRequests.with(
                        badHash, AuthChangeRequestEncoder.changeEncodingOffset(), AuthChange.USER_ADD.value()),
                AuthRequests.password(AuthChange.USER_ADD, "good", "secret"),
                AuthRequests.change(AuthChange.ROLE_ADD, "\377", ""),
                AuthRequests.change(AuthChange.USER_GRANT, "good", "\377"));
        export(state);
        List<String> expected =
                List.of("index 'pods'", "--max-request-bytes", "v2 API", "'a?b' has no bcrypt", "'good' loses");
        assertEquals(expected.size(), warnings.size(), warnings::toString);
        for (int i = 0; i < expected.size(); i++) {
            assertTrue(warnings.get(i).contains(expected.get(i)), warnings.get(i));
        }
        assertRestoresAs(state);
        try (MachineFixture restored = load(file, true)) {
            assertFalse(
                    restored.machine().auth().user("good".getBytes(ISO_8859_1)).hasRole(new byte[] {-1}));
        }
    }

    @Test
    void shouldCountLiveKeysDuringAnUnfinishedCompaction() throws Exception {
        GeneratedBoltFile bolt = new GeneratedBoltFile(4096, "key", "meta");
        for (int i = 0; i < 200; i++) {
            state.ask(i % 7 == 3 ? Request.delete("key" + (i - 1) % 40) : Request.put("key" + i % 40, "1"));
        }
        export(state);
        try (FileChannel channel = FileChannel.open(file)) {
            new BoltFile(file, channel).forEach("key", (key, value) -> bolt.put("key", key, value));
        }
        bolt.put("meta", "scheduledCompactRev", EtcdRecords.revision(150, 0, false));
        Files.write(file, bolt.toSnapshot());
        try (FileChannel channel = FileChannel.open(file)) {
            EtcdDatabase database = new EtcdDatabase(new BoltFile(file, channel));
            assertEquals(state.machine().keyCount(), new LiveKeyCount(database).count());
            assertEquals(state.machine().keyCount(), new LiveKeyCount(database, 10).count());
        }
    }

    private byte[] export(MachineFixture state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        long announcedLength = 0;
        try (EtcdExport export = new EtcdExport(state.machine(), state.store().pin(), warnings::add)) {
            while (!export.isDone()) {
                byte[] piece = export.nextPiece().toByteArray();
                assertTrue(piece.length <= 64 * 1024);
                out.writeBytes(piece);
                announcedLength = announcedLength == 0 ? out.size() + export.remainingBytes() : announcedLength;
            }
        }
        byte[] bytes = out.toByteArray();
        assertEquals(announcedLength, bytes.length);
        assertTrue(new BoltCheck(bytes, bytes.length - 32).depth() > 0);
        Files.write(file, bytes);
        return bytes;
    }

    private void assertRestoresAs(MachineFixture state) {
        long revision = state.machine().revision();
        long compactRevision = state.machine().compactRevision();
        try (MachineFixture restored = load(file, true)) {
            assertEquals(revision, restored.machine().revision());
            assertEquals(compactRevision, restored.machine().compactRevision());
            assertEquals(
                    state.machine().leases().count(),
                    restored.machine().leases().count());
            for (long at = Math.max(1, compactRevision); at <= revision; at++) {
                Request all = Request.rangeAt("\0", "\0", at);
                assertEquals(assertInstanceOf(Reply.Range.class, state.ask(all)), restored.ask(all));
            }
        }
        try (EtcdSnapshot snapshot = EtcdSnapshot.open(file, true, line -> {})) {
            SnapshotSummary summary = snapshot.summary();
            assertEquals(revision, summary.revision());
            assertEquals(state.machine().keyCount(), summary.keyCount());
        }
    }

    private List<String> records(String... buckets) throws IOException {
        List<String> records = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        try (FileChannel channel = FileChannel.open(file)) {
            BoltFile bolt = new BoltFile(file, channel);
            for (String bucket : buckets) {
                bolt.forEach(
                        bucket,
                        (key, value) -> records.add(bucket + " " + hex.formatHex(key) + " " + hex.formatHex(value)));
            }
        }
        return records;
    }
}
