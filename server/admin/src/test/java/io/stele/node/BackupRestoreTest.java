package io.stele.node;

import static io.stele.node.BackupFixture.files;
import static io.stele.node.BackupFixture.restore;
import static io.stele.node.BackupFixture.verify;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.backup.BackupException;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Deletions;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.Target;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineMetadata;
import io.stele.node.SimCluster.Member;
import io.stele.node.recovery.rules.RevisionJump;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a backup directory yields, whole or damaged. */
@Tag("slow")
final class BackupRestoreTest {
    private BackupFixture backup;

    @BeforeEach
    void createFixture(@TempDir Path root) {
        backup = new BackupFixture(root);
    }

    /** With one remembered state, the segments hold almost no revisions and digests. */
    @ParameterizedTest
    @ValueSource(ints = {1, 1024})
    void shouldRestoreTheLastStateOfEachRevisionEvenAfterCompaction(int recentStates) throws IOException {
        backup.recentStates = recentStates;
        backup.snapshotIntervalMs = 100;
        Member member = backup.start(1).leader();
        List<Long> digests = new ArrayList<>();
        for (int revision = 1; revision <= 30; revision++) {
            member.ask(new Request.LeaseGrant(revision, 1000));
            if (revision % 7 == 0) {
                member.ask(new Request.Compact(revision, true));
            }
            backup.cluster.rounds(10);
            digests.add(member.machine().digestLow());
            member.ask(Request.put("key" + revision % 4, "value " + revision, revision));
        }
        backup.awaitBackedUp();

        BackupTimeline timeline = backup.timeline();
        assertTrue(timeline.spans().get(0).snapshots().size() > 2);
        for (int revision = 1; revision <= 30; revision++) {
            long leases = revision;
            long digest = restore(
                            Target.atRevision(timeline, revision),
                            state -> assertEquals(leases, state.leases().count()))
                    .digest();
            assertEquals(digests.get(revision - 1), digest);
        }
        assertRefused(
                "revision 32 is not in the backup, which holds revisions 1 to 31",
                () -> Target.atRevision(timeline, 32));
    }

    @Test
    void shouldRestoreTheStateAtEachTime() throws IOException {
        SimCluster cluster = backup.start(3);
        backup.awaitBackedUp();
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            backup.write("key" + i, 1);
            times.add(backup.nowMs());
            cluster.rounds(i);
        }
        cluster.rounds(300);

        BackupTimeline timeline = backup.timeline();
        for (int i = 0; i < times.size(); i++) {
            assertEquals(i + 2, restore(Target.atTime(timeline, times.get(i))).revision());
        }
        assertRefused("is not in the backup", () -> Target.atTime(timeline, backup.nowMs() + 1));
        assertRefused("is not in the backup", () -> Target.atTime(timeline, BackupFixture.EPOCH_MS - 1));
    }

    @Test
    void shouldFindTheRevisionsThatDeletedKeysUnderAPrefix() throws IOException {
        backup.snapshotIntervalMs = 50;
        Member member = backup.start(1).leader();
        backup.write("/app/", 10);
        backup.write("/other/", 10);
        member.ask(Request.delete("/app/9"));
        backup.cluster.rounds(200);
        long fromMs = backup.nowMs();
        member.ask(Request.delete("/other/1"));
        long revision = member.ask(Request.deleteRange("/app/", "/app0")).revision();
        member.ask(new Request.Compact(revision, true));
        backup.cluster.rounds(200);

        List<String> found = new ArrayList<>();
        new Deletions(
                        "/app/".getBytes(UTF_8),
                        fromMs,
                        Long.MAX_VALUE,
                        each -> found.add(
                                each.revision() + " " + each.keyCount() + " " + new String(each.firstKey(), UTF_8)))
                .search(backup.timeline(), Progress.NONE, replay -> BackupFixture.run(replay, machine -> {}));
        assertEquals(List.of(revision + " 9 /app/0"), found);
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".snap"})
    void shouldNameAFileThatIsDamagedAnywhere(String suffix) throws IOException {
        writeSome("key");
        List<Path> files = files(backup.directory(), suffix);
        Path file = files.get(files.size() / 2);
        byte[] whole = Files.readAllBytes(file);
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> versions = new ArrayList<>();
        for (int position = 0; position < whole.length; position += 1 + random.nextInt(whole.length / 12)) {
            byte[] flipped = whole.clone();
            flipped[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            versions.add(flipped);
        }
        for (int length : new int[] {0, 10, whole.length / 2, whole.length - 1, whole.length + 1}) {
            versions.add(Arrays.copyOf(whole, length));
        }
        for (byte[] version : versions) {
            Files.write(file, version);
            assertNamed(file);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".snap"})
    void shouldNameAFileFromAnotherTimeline(String suffix) throws IOException {
        writeSome("other");
        Path other = Files.move(backup.directory(), backup.root.resolve("other"));
        Files.createDirectory(backup.directory());
        backup.start(3);
        backup.write("key", 60);
        backup.awaitBackedUp();
        List<Path> files = files(backup.directory(), suffix);
        Path file = files.get(files.size() / 2);
        Files.write(file, Files.readAllBytes(files(other, suffix).get(files.size() / 2)));

        assertNamed(file);
    }

    @Test
    void shouldNotApplyASegmentOfAForkWithTheSameClusterId() throws IOException {
        backup.start(3);
        backup.write("one", 60);
        backup.awaitBackedUp();
        Path other = Files.move(backup.directory(), backup.root.resolve("other"));
        Files.createDirectory(backup.directory());
        backup.start(3);
        backup.write("two", 60);
        backup.awaitBackedUp();
        List<Path> own = files(backup.directory(), ".log");
        Path replaced = own.get(own.size() - 1);
        Path foreign = files(other, ".log").get(own.size() - 1);
        Files.delete(replaced);

        assertNamed(Files.copy(foreign, replaced.resolveSibling(foreign.getFileName())));
    }

    @Test
    void shouldNameAMissingSegment() throws IOException {
        writeSome("key");
        List<Path> segments = files(backup.directory(), ".log");
        int position = 2;
        Files.delete(segments.get(position));
        Files.writeString(backup.directory().resolve("notes.txt"), "unrelated");

        BackupTimeline timeline = backup.timeline();
        String before = segments.get(position - 1).getFileName().toString();
        assertTrue(verify(timeline).get(0).contains(before));
        assertRefused(before, () -> Target.latest(timeline));
        assertRefused(before, () -> Target.atRevision(timeline, 151));
        long revision = timeline.ranges().get(0).last().revision();
        assertEquals(revision, restore(Target.atRevision(timeline, revision)).revision());
        assertTrue(backup.warnings.get(0).contains("notes.txt"));
    }

    @Test
    void shouldRefuseANewerFormat() throws IOException {
        writeSome("key");
        Path file = files(backup.directory(), ".log").get(1);
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putInt(12, 2);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 12, 56);
        Files.write(file, bytes.putInt(8, (int) crc.getValue()).array());

        assertThrows(UnsupportedVersionException.class, () -> restore(Target.latest(backup.timeline())));
    }

    @Test
    void shouldKeepRevisionsFromGoingBackUnlessToldOtherwise() throws IOException {
        writeSome("key");

        long clock = RevisionJump.ofClock(System.currentTimeMillis());
        assertEquals(0, run("bumped", "--to-revision", "20"));
        long bumped = metadata("bumped").revision();
        assertTrue(bumped >= clock + 1_000_000_000, "revision " + bumped);
        assertEquals(bumped, metadata("bumped").compactRevision());
        assertEquals(0, run("again", "--to-revision", "20"));
        assertTrue(metadata("again").revision() > bumped);
        assertEquals(0, run("kept", "--to-revision", "20", "--bump-revision", "0"));
        assertEquals(20, metadata("kept").revision());
        assertEquals(-1, metadata("kept").compactRevision());
        assertEquals(2, run("refused", "--to-revision", "20", "--to-time", "14:05"));
        assertEquals(2, run("refused", "--to-time", "yesterday"));
        assertEquals(1, run("refused", "--to-revision", "2000"));
        Files.write(files(backup.directory(), ".log").get(3), new byte[100]);
        assertEquals(1, run("refused"));
        assertFalse(Files.exists(backup.root.resolve("refused")));
    }

    private int run(String dataDirectory, String... flags) {
        List<String> words = new ArrayList<>(List.of("backup", "restore", "--backup-dir=" + backup.directory()));
        words.add("--data-dir=" + backup.root.resolve(dataDirectory));
        words.addAll(List.of(flags));
        return Main.run(words.toArray(String[]::new));
    }

    private MachineMetadata metadata(String dataDirectory) {
        try (DiskFileStore files = DiskFileStore.openExisting(backup.root.resolve(dataDirectory))) {
            return new MachineMetadata(PageStore.readUserMetadata(files, new PageStoreContext().fileName()));
        }
    }

    private void writeSome(String prefix) {
        backup.start(1);
        backup.write(prefix, 150);
        backup.cluster.rounds(300);
    }

    private void assertNamed(Path file) throws IOException {
        BackupTimeline timeline = backup.timeline();
        assertRefused(file.toString(), () -> restore(Target.latest(timeline)));
        List<String> problems = verify(timeline);
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.get(0).contains(file.toString()), problems::toString);
    }

    private static void assertRefused(String text, Executable action) {
        String message = assertThrows(BackupException.class, action).getMessage();
        assertTrue(message.contains(text), message);
    }
}
