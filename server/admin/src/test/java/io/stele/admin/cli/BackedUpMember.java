package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.admin.ExitCode;
import io.stele.admin.backup.BackupAccess;
import io.stele.admin.backup.BackupCommand;
import io.stele.admin.cli.FaultyStore.Fault;
import io.stele.backup.BackupStore;
import io.stele.backup.DirectoryStore;
import io.stele.backup.agent.BackupLimits;
import io.stele.backup.agent.Bookmark;
import io.stele.backup.destination.BackupStorage;
import io.stele.backup.destination.BackupStores;
import io.stele.backup.pack.KeyFile;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.Replay;
import io.stele.backup.restore.Target;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.node.diagnostics.BackupStatus;
import io.stele.node.snapshot.BackupContext;
import io.stele.settings.BackupConfig;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A member in virtual time whose backup goes through a {@link FaultyStore}, and the commands for that backup. */
final class BackedUpMember implements AutoCloseable {
    static final long INTERVAL_MS = 1000;

    private static final long EPOCH_MS = 1_500_000_000_000L;
    private static final long STEP_MS = 200;
    private static final long MS_NS = 1_000_000;

    /** What a command printed. */
    record Outcome(int exitCode, String out, String err) {}

    final Path root;
    final Path directory;
    final Path keyFile;
    final Random random;
    Fault fault = Fault.NONE;
    long snapshotIntervalMs = TimeUnit.HOURS.toMillis(24);
    long retentionMs;
    boolean isEncrypted;
    boolean isCompressed;
    boolean allowsUnencrypted;

    /** Where the member keeps its bookmark, from its next start. */
    Path dataDirectory;

    /** The link of the member's current run. */
    FaultyStore link;

    private SimCluster cluster;
    private SimCluster.Member member;
    private long commandNs;

    BackedUpMember(Path root, long seed) throws IOException {
        this.root = root;
        directory = root.resolve("backup");
        keyFile = root.resolve("key");
        dataDirectory = Files.createDirectories(root.resolve("data"));
        random = new Random(new SplittableRandom(seed).nextLong());
        KeyFile.create(keyFile);
    }

    void start() {
        cluster = new SimCluster(1, SimPeerFaults.FAIR, 0, each -> {}, name -> context());
        member = cluster.leader();
    }

    void restart() {
        member.restart();
        cluster.leader();
    }

    /** Applies random values while the agent rests, so that a slow call cannot time the client out. */
    void write(int count, int valueLength) {
        member.isBackupHanging = true;
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[valueLength / 2];
            random.nextBytes(value);
            assertEquals(
                    "ok",
                    member.putNow("key" + random.nextInt(100), HexFormat.of().formatHex(value)));
        }
        member.ask(Request.delete("key" + random.nextInt(100)));
        member.isBackupHanging = false;
    }

    void run(long durationMs) {
        for (long endMs = nowMs() + durationMs; nowMs() < endMs; ) {
            cluster.nowNs += STEP_MS * MS_NS;
            cluster.rounds(2);
        }
    }

    /** Returns whether the backup became healthy within this time. */
    boolean runUntilHealthy(long durationMsMax) {
        for (long endMs = nowMs() + durationMsMax; nowMs() < endMs; ) {
            run(3 * INTERVAL_MS);
            if (isHealthy()) {
                return true;
            }
        }
        return false;
    }

    boolean isHealthy() {
        return status().problem() == null && status().lagMs() == 0;
    }

    BackupStatus status() {
        return member.node.backupFeed().status(cluster.nowNs);
    }

    long revision() {
        return member.machine().revision();
    }

    long nowMs() {
        return EPOCH_MS + (cluster == null ? 0 : cluster.nowNs / MS_NS);
    }

    /** Runs {@code stele backup} on an intact link. */
    Outcome command(String... words) {
        return command(elapsedMs -> Fault.NONE, List.of(words));
    }

    /** {@code faults}: by the virtual time since the command began. */
    Outcome command(LongFunction<Fault> faults, List<String> words) {
        commandNs = 0;
        BackupAccess access = new BackupAccess(
                store -> new FaultyStore(
                        store, random, () -> faults.apply((commandNs += MS_NS) / MS_NS), ms -> commandNs += ms * MS_NS),
                () -> commandNs,
                ns -> commandNs += ns);
        CommandLine line = new CommandLine(new BackupCommand(), new CommandLine.IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return type == BackupAccess.class
                        ? type.cast(access)
                        : CommandLine.defaultFactory().create(type);
            }
        });
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        line.setExecutionExceptionHandler((failure, failed, parsed) -> {
            failed.getErr().println(failure.getMessage());
            return ExitCode.FAILED;
        });
        List<String> arguments = new ArrayList<>(words);
        arguments.add("--backup-dir=" + directory);
        if (isEncrypted && !words.get(0).equals("key")) {
            arguments.add("--backup-key-file=" + keyFile);
        }
        return new Outcome(line.execute(arguments.toArray(String[]::new)), out.toString(), err.toString());
    }

    /** The newest revision that the files yield, by a replay that compares all digests. */
    long restorableRevision() throws IOException {
        BackupStores stores = stores();
        BackupStore store = stores.forReading(stores.destination(false), false, warning -> {});
        Replay replay =
                new Replay(Target.latest(Catalog.read(store, warning -> {}).select(null)), Progress.NONE);
        try (PageStore pages = PageStore.open(new SimDisk().mount(), new PageStoreContext().regionBytes(1 << 20))) {
            replay.load(pages);
        }
        return replay.result().revision();
    }

    List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() {
        cluster.close();
    }

    private BackupStores stores() {
        return new BackupStores(
                directory,
                new BackupStorage(null, null, isEncrypted ? keyFile : null, isCompressed, allowsUnencrypted));
    }

    private BackupContext context() {
        link = new FaultyStore(DirectoryStore.forMember(directory, dataDirectory), random, () -> fault, this::block);
        try {
            return new BackupContext(
                    new BackupConfig(directory, INTERVAL_MS, snapshotIntervalMs, retentionMs, 0, 1L << 30),
                    stores().forMember(link),
                    Bookmark.in(dataDirectory),
                    this::nowMs,
                    new BackupLimits(4096, 16 * 1024, 64 * 1024, 8, 1024, 64, 1L << 30));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The agent's thread is in a call to the destination, while the node goes on. */
    private void block(long durationMs) {
        if (durationMs > 0) {
            member.isBackupHanging = true;
            run(durationMs);
            member.isBackupHanging = false;
        }
    }
}
