package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.HostPorts;
import io.stele.admin.pod.Volume;
import io.stele.backup.etcd.NewerEtcdSnapshotTest;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineMetadata;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RevisionJumpRequestEncoder;
import io.stele.server.Server;
import io.stele.server.config.LaunchSettings;
import io.stele.server.config.ServerOptions;
import io.stele.server.inquiry.KnownRevision;
import io.stele.settings.InitialMember;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Each source of revisions that a restore or a recovery must pass. */
@Tag("slow")
final class KnownRevisionsTest {
    private static final long BILLION = 1_000_000_000;

    /** Beyond the clock's revision for a hundred years. */
    private static final long FAR = 5_000_000 * BILLION;

    private static final String BUMP = " --mark-compacted --bump-revision=";
    private static final String PEERS = " --name=a --initial-advertise-peer-urls=http://127.0.0.1:1"
            + " --initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2";

    @TempDir
    private Path root;

    @BeforeEach
    void saveSnapshot() throws IOException {
        try (InputStream in = new GZIPInputStream(NewerEtcdSnapshotTest.class.getResourceAsStream("etcd-3.4.db.gz"))) {
            Files.copy(in, root.resolve("snapshot"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BUMP + BILLION})
    void shouldPassTheDataThatItReplaces(String flags) {
        long first = restore("data", BUMP + FAR);
        assertTrue(restore("data", flags) >= first + BILLION);
        assertEquals(state("data").revision(), state("data").compactRevision());
    }

    @Test
    void shouldKeepTheRevisionOnRequestAndStillRememberTheDirectoryThatItSetAside() {
        long saved = restore("data", "");
        assertEquals(saved, restore("data", ""));
        long far = restore("data", BUMP + FAR);
        assertEquals(saved, restore("data", " --bump-revision=0"));
        assertEquals(far + BILLION, restore("data", BUMP + BILLION));
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "wal"})
    void shouldPassAJumpInTheWalEvenAfterItWasSetAside(String walName) {
        String flags = walName.equals("wal") ? " --wal-dir=~/wal" : "";
        long saved = restore("data", flags);
        try (FileStore files = DiskFileStore.openExisting(root.resolve(walName));
                Wal log = Wal.open(files, new WalContext().entryLengthMax(1024))) {
            ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            int length = new RevisionJumpRequestEncoder()
                    .wrapAndApplyHeader(entry, 0, new MessageHeaderEncoder())
                    .amount(FAR)
                    .limit();
            log.append(log.lastIndex() + 1, 9, StateMachine.COMMAND, entry, 0, length);
            log.flush();
            log.sync();
        }

        restore("data", flags + " --bump-revision=0");
        assertTrue(restore("data", flags) >= saved + FAR + BILLION);
    }

    @Test
    void shouldPassAPageFileOfWhichOnlyARootIsLeft() throws IOException {
        long first = restore("data", BUMP + FAR);
        Path pages = root.resolve("data/pages");
        Files.write(pages, Arrays.copyOf(Files.readAllBytes(pages), 16 * 1024));
        assertTrue(restore("data", "") >= first + BILLION);
    }

    @Test
    void shouldAllowForTheJumpOfEachPageFileThatIsDestroyed() throws IOException {
        long last = restore("data", BUMP + BILLION);
        for (int i = 0; i < 3; i++) {
            Files.write(root.resolve("data/pages"), new byte[100]);
            long next = restore("data", BUMP + BILLION);
            assertTrue(next >= last + BILLION, next + " after " + last);
            last = next;
        }
    }

    @Test
    void shouldRefuseToGiveOneOfSeveralMembersAnotherRevision() {
        long first = restore("a", PEERS + BUMP + BILLION);
        String firstCluster = clusterOf(run("a2", PEERS + BUMP + BILLION));

        CommandRun refused = run("a", PEERS + BUMP + BILLION);
        assertEquals(1, refused.exitCode());
        assertEquals(first, state("a").revision());
        assertFalse(Files.exists(root.resolve("a/before-restore-1")));

        String advice = refused.output().strip().replaceAll("(?s).* every member with", "");
        assertEquals(clusterOf(run("a", PEERS + advice)), clusterOf(run("empty", PEERS + advice)));
        assertEquals(state("a").revision(), state("empty").revision());
        assertTrue(state("a").revision() >= first + BILLION);
        assertNotEquals(firstCluster, clusterOf(run("other", PEERS + advice)));
    }

    @Test
    void shouldPassAnEarlierRestoreOfWhichANewHostKnowsNothing() {
        long last = 0;
        for (String name : List.of("first", "second")) {
            String host = " --config-file=~/" + name + "/stele.yaml";
            CommandRun.of(
                            root,
                            "init --name=m --address=127.0.0.1 --ignore-checks=disk --port=" + HostPorts.free() + host)
                    .succeeded();
            CommandRun.of(root, "restore --snapshot ~/snapshot --allow-auth-disabled" + host + " -- --skip-hash-check")
                    .succeeded();
            long revision = state(name + "/data").revision();
            assertTrue(revision > last, revision + " after " + last);
            last = revision;
        }
        restore("image", "");
        try (Server recovered = Main.launch(config("image", "--force-new-cluster"), new LaunchSettings())) {
            assertTrue(recovered.node().status().revision() > last);
        }
    }

    @Test
    void shouldPassTheFormerDirectoriesOfAPodWhileItsMemberRuns() {
        long far = restore("pod/before-restore", BUMP + FAR);
        restore("pod/data", "");
        new Volume(root.resolve("pod")).saveServerFlags(List.of());
        ServerConfig config = config("pod/data");
        try (Server running = Main.launch(config, new LaunchSettings())) {
            assertTrue(running.node().status().revision() < far);
            assertEquals(far, new KnownRevision(config).readDisks().await());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReadTheBackupWithoutItsKey(boolean isEncrypted) throws IOException {
        try (BackedUpMember member = new BackedUpMember(root.resolve("source"), 1)) {
            member.isEncrypted = isEncrypted;
            member.start();
            member.write(5, 10);
            assertTrue(member.runUntilHealthy(60_000));
            member.write(5, 10);
            assertTrue(member.runUntilHealthy(60_000));

            KnownRevision known = new KnownRevision(config("data", "--backup-dir=" + member.directory));
            assertEquals("--known-revision=" + member.revision(), RestoreSourceOptions.knownRevision(known));
        }
    }

    @Test
    void shouldAskTheMembersThatAnswerAndDoWithoutTheOtherSources() {
        String url = "http://127.0.0.1:" + HostPorts.free();
        long far = restore("other", " --initial-advertise-peer-urls=" + url + BUMP + FAR);
        try (Server other = Main.launch(config("other", "--listen-peer-urls=" + url), new LaunchSettings())) {
            assertEquals(far, other.node().status().revision());
            KnownRevision known = new KnownRevision(config("data", "--backup-dir=" + root.resolve("missing")))
                    .askMembers(InitialMember.parseList("", "a=" + url + ",b=http://127.0.0.1:" + HostPorts.free()));
            assertEquals("--known-revision=" + far, RestoreSourceOptions.knownRevision(known));
        }
    }

    @Test
    void shouldRecoverBeyondADirectorySetAsideOnceForTheFlagAndForEachRequest() {
        long far = restore("data", BUMP + FAR);
        restore("data", " --bump-revision=0");

        long forced = revisionAfterStart(false);
        assertEquals(far + BILLION, forced);
        assertEquals(forced, revisionAfterStart(false));
        assertTrue(revisionAfterStart(true) >= forced + BILLION);
    }

    private long revisionAfterStart(boolean isRequested) {
        try (Server server =
                Main.launch(config("data", "--force-new-cluster"), new LaunchSettings().recovers(isRequested))) {
            return server.node().status().revision();
        }
    }

    private ServerConfig config(String directory, String... flags) {
        ServerOptions options = new ServerOptions();
        List<String> words = new ArrayList<>(List.of(flags));
        words.add("--data-dir=" + root.resolve(directory));
        words.add("--listen-client-urls=http://127.0.0.1:0");
        new CommandLine(options).parseArgs(words.toArray(String[]::new));
        return options.toConfig();
    }

    private static String clusterOf(CommandRun restore) {
        String output = restore.succeeded().strip();
        return output.substring(output.lastIndexOf(' '));
    }

    private CommandRun run(String directory, String flags) {
        return CommandRun.of(
                root, "snapshot restore ~/snapshot --skip-hash-check --set-aside --data-dir=~/" + directory + flags);
    }

    private long restore(String directory, String flags) {
        run(directory, flags).succeeded();
        return state(directory).revision();
    }

    private MachineMetadata state(String directory) {
        try (FileStore files = DiskFileStore.openExisting(root.resolve(directory))) {
            return new MachineMetadata(PageStore.readUserMetadata(files, "pages"));
        }
    }
}
