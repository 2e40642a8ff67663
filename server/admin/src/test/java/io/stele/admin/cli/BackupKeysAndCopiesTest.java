package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.BackedUpMember.Outcome;
import io.stele.backup.DirectoryStore;
import io.stele.backup.agent.Bookmark;
import io.stele.backup.pack.KeyFile;
import io.stele.backup.pack.PackedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member's backup does when its keys change, and when the member is a copy. */
final class BackupKeysAndCopiesTest {
    private static final long MINUTE_MS = TimeUnit.MINUTES.toMillis(1);

    @AutoClose
    private BackedUpMember member;

    @BeforeEach
    void create(@TempDir Path root) throws IOException {
        member = new BackedUpMember(root, 1);
    }

    @ParameterizedTest
    @CsvSource({"false, 5", "false, 100000", "true, 100000"})
    @Tag("slow")
    void shouldLeaveTheOldKeyAndSayWhenItCanGo(boolean isBusy, long snapshotSeconds) throws IOException {
        member.isEncrypted = true;
        member.retentionMs = MINUTE_MS;
        member.snapshotIntervalMs = 1000 * snapshotSeconds;
        backUp();
        for (int round = 0; round < 2; round++) {
            String old = KeyFile.read(member.keyFile).primaryId();
            member.write(2, 100);
            member.run(10_000);
            assertTrue(key("rotate").err().contains("replace the off-site copy"));
            assertTrue(key("status").out().contains(old + " must stay"));
            assertEquals(1, key("remove", old).exitCode());
            for (int i = 0; i < 8; i++) {
                if (isBusy) {
                    member.write(1, 100);
                }
                member.run(10_000);
            }

            Outcome status = key("status");
            assertTrue(status.out().contains(old + " can be removed"), status::toString);
            assertTrue(status.out()
                    .endsWith("must have key " + KeyFile.read(member.keyFile).primaryId() + "\n"));
            assertEquals(0, key("remove", old).exitCode());
            member.restart();
            assertTrue(member.runUntilHealthy(MINUTE_MS));
            assertEquals(0, member.status().damagedCount());
            assertEquals(new Outcome(0, "", ""), withoutOutput(member.command("verify", "--work-dir=" + member.root)));
            assertEquals(member.revision(), member.restorableRevision());
        }
    }

    /** A member writes its mark late, or never replaces it because it is busy or stopped. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("slow")
    void shouldKeepAKeyThatOnlyAnIdleMarkOrTheClaimNeeds(int position) throws IOException {
        member.isEncrypted = true;
        member.retentionMs = 5000;
        backUp();
        String old = KeyFile.read(member.keyFile).primaryId();
        Path mark = member.files(".idle").get(position);
        byte[] underOldKey = Files.readAllBytes(mark);
        key("rotate");
        member.run(20_000);
        assertTrue(key("status").out().contains(old + " can be removed"));

        Files.write(mark, underOldKey);
        assertTrue(key("status").out().contains(old + " must stay"));
        assertEquals(1, key("remove", old).exitCode());

        member.run(5000);
        assertTrue(key("status").out().contains(old + " can be removed"));
    }

    @Test
    @Tag("slow")
    void shouldNotFinishASnapshotUnderAKeyThatWasRetiredMeanwhile() throws IOException {
        member.isEncrypted = true;
        member.snapshotIntervalMs = 1000;
        backUp();
        List<Path> before = member.files(".snap");
        member.write(100, 4000);
        while (member.files(".partial").stream()
                .noneMatch(file -> file.toString().contains("-snap-"))) {
            member.run(1);
        }
        key("rotate");
        while (member.files(".snap").equals(before)) {
            member.run(1);
        }

        String series = before.get(0).getParent().getFileName().toString();
        assertEquals(
                KeyFile.read(member.keyFile).primaryId(),
                PackedStore.keyIdOf(DirectoryStore.forReading(member.directory), series));
    }

    @Test
    @Tag("slow")
    void shouldNoticeAKeyThatWasRemovedTooEarly() throws IOException {
        member.isEncrypted = true;
        backUp();
        String old = KeyFile.read(member.keyFile).primaryId();
        key("rotate");
        assertEquals(0, key("remove", old, "--force").exitCode());
        assertTrue(key("status").out().contains(old + " is missing"));

        assertTrue(member.runUntilHealthy(MINUTE_MS));
        assertEquals(member.revision(), member.restorableRevision());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    @Tag("slow")
    void shouldRefuseToWritePlainTextUnlessToldTo(boolean wasPlain, boolean isCompressed) throws IOException {
        member.isCompressed = isCompressed;
        member.isEncrypted = !wasPlain;
        backUp();
        member.isEncrypted = true;
        member.restart();
        assertTrue(member.runUntilHealthy(MINUTE_MS));
        List<Path> before = member.files("");

        member.isEncrypted = false;
        member.restart();
        member.write(3, 100);
        assertFalse(member.runUntilHealthy(MINUTE_MS));
        assertTrue(member.status().problem().contains("--backup-allow-unencrypted"));
        assertEquals(before, member.files(""));

        member.allowsUnencrypted = true;
        member.restart();
        assertTrue(member.runUntilHealthy(MINUTE_MS));
    }

    /** The original stays idle, so the copy has been in the very state with which the original's series ends. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void shouldKeepACopyApartFromTheOriginal(boolean isBlockCopy) throws IOException {
        member.retentionMs = MINUTE_MS;
        backUp();
        Path bookmark = member.dataDirectory.resolve(Bookmark.NAME);
        byte[] copied = Files.readAllBytes(bookmark);
        if (isBlockCopy) {
            member.run(MINUTE_MS); // the original goes on writing its idle mark
        } else {
            member.dataDirectory = Files.createDirectory(member.root.resolve("copy"));
        }
        Files.write(member.dataDirectory.resolve(Bookmark.NAME), copied);
        List<Path> original = member.files("");
        String listed = member.command("list").out();

        for (int i = 0; i < 2; i++) {
            member.restart();
            member.write(3, 100);
            member.run(2 * MINUTE_MS);
        }
        assertTrue(member.isHealthy());
        assertTrue(member.files("").containsAll(original), "retention leaves the original alone");
        String both = member.command("list").out();
        assertTrue(both.startsWith(listed), both);
        assertEquals(2, both.lines().filter(line -> line.startsWith("history ")).count(), both);
        assertEquals(2, both.lines().filter(line -> line.contains("series ")).count(), both);
    }

    @Test
    @Tag("slow")
    void shouldKeepAnImageOfAForkApartFromTheOriginalsNextSeries() throws IOException {
        member.retentionMs = MINUTE_MS;
        backUp();
        Path bookmark = Files.write(member.dataDirectory.resolve(Bookmark.NAME), new byte[0]);
        member.restart();
        member.run(MINUTE_MS);
        byte[] image = Files.readAllBytes(bookmark);
        Files.move(member.directory, member.root.resolve("former"));
        Files.createDirectory(member.directory);
        member.run(MINUTE_MS);
        assertTrue(member.isHealthy());
        List<Path> original = member.files("");

        Files.write(bookmark, image);
        member.restart();
        member.write(3, 100);
        member.run(2 * MINUTE_MS);

        assertTrue(member.files("").containsAll(original), "retention leaves the original alone");
        String both = member.command("list").out();
        assertEquals(2, both.lines().filter(line -> line.startsWith("history ")).count(), both);
    }

    @Test
    @Tag("slow")
    void shouldContinueTheSeriesAfterRestarts() throws IOException {
        backUp();
        for (int i = 0; i < 3; i++) {
            member.run(i * MINUTE_MS);
            member.restart();
            assertTrue(member.runUntilHealthy(MINUTE_MS));
        }
        assertEquals(
                1,
                member.command("list")
                        .out()
                        .lines()
                        .filter(line -> line.contains("series "))
                        .count());
    }

    private void backUp() {
        member.start();
        member.write(5, 100);
        assertTrue(member.runUntilHealthy(MINUTE_MS));
        member.run(10_000);
    }

    private Outcome key(String action, String... more) {
        List<String> words = new ArrayList<>(List.of("key", action, member.keyFile.toString()));
        words.addAll(List.of(more));
        return member.command(words.toArray(String[]::new));
    }

    private static Outcome withoutOutput(Outcome outcome) {
        return new Outcome(outcome.exitCode(), "", outcome.err().replaceAll("(?m)^.* %\n", ""));
    }
}
