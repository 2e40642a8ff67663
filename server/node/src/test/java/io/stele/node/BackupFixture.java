package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.backup.BackupStore;
import io.stele.backup.DirectoryStore;
import io.stele.backup.agent.BackupLimits;
import io.stele.backup.agent.Bookmark;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Fallback;
import io.stele.backup.restore.Progress;
import io.stele.backup.restore.Replay;
import io.stele.backup.restore.Target;
import io.stele.backup.restore.Verification;
import io.stele.index.AbsentKeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineLimits;
import io.stele.node.SimCluster.Member;
import io.stele.node.diagnostics.BackupStatus;
import io.stele.node.snapshot.BackupContext;
import io.stele.settings.BackupConfig;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A simulated cluster that backs up to real directories. */
final class BackupFixture {
    static final long INTERVAL_MS = 50;
    static final long EPOCH_MS = 1_800_000_000_000L;

    final Path root;
    final List<String> warnings = new ArrayList<>();
    SimCluster cluster;
    String directoryName = "backup";
    boolean isShared = true;
    boolean isFull;
    boolean refusesReplacement;
    boolean damagesSnapshots;
    long intervalMs = INTERVAL_MS;
    long snapshotIntervalMs = Long.MAX_VALUE;
    long retentionMs;
    int retentionCount;
    long walBytes = 1L << 30;
    long replayBytes = 1L << 30;
    int recentStates = 1024;
    Consumer<Member> setUp = member -> {};
    SimPeerFaults network = SimPeerFaults.FAIR;

    /** By member, for hosts that cannot be told from their images; null to keep them in files. */
    Map<String, String> bookmarks;

    /** The series in which the members have published or deleted a file. */
    final Set<String> changedSeries = new TreeSet<>();

    private long earlierClustersMs;

    BackupFixture(Path root) {
        this.root = root;
    }

    /** Bootstraps a cluster. Each one of the same size has the same cluster ID. */
    SimCluster start(int count) {
        return startAt(nowMs(), count);
    }

    /** Likewise, with the wall clock of another cluster. */
    SimCluster startBeside(BackupFixture other, int count) {
        return startAt(other.nowMs(), count);
    }

    private SimCluster startAt(long timeMs, int count) {
        earlierClustersMs = timeMs - EPOCH_MS;
        cluster = null;
        Consumer<Member> withOwnSeeds = setUp.andThen(member -> member.seedOffset = earlierClustersMs * 1_000_003);
        cluster = new SimCluster(count, network, 0, withOwnSeeds, this::context);
        return cluster;
    }

    long nowMs() {
        return EPOCH_MS + earlierClustersMs + (cluster == null ? 0 : cluster.nowNs / 1_000_000);
    }

    Path directory() {
        return root.resolve(directoryName);
    }

    Path directoryOf(String member) {
        return isShared ? directory() : root.resolve("backup-" + member);
    }

    BackupStatus status(Member member) {
        return member.node.backupFeed().status(cluster.nowNs);
    }

    void awaitBackedUp() {
        cluster.rounds(5);
        cluster.until(
                "all is backed up",
                () -> cluster.members.stream()
                        .filter(member -> member.node != null)
                        .allMatch(member ->
                                status(member).lagMs() == 0 && status(member).problem() == null));
    }

    void write(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            assertEquals("ok", cluster.leader().putNow(prefix + i, prefix + " value " + i));
        }
    }

    Catalog catalog() throws IOException {
        return Catalog.read(DirectoryStore.forReading(directory()), warnings::add);
    }

    BackupTimeline timeline() throws IOException {
        return catalog().select(null);
    }

    /** Copies the members' own directories into one, as rclone would. */
    void merge() throws IOException {
        for (Member member : cluster.members) {
            Path from = directoryOf(member.name);
            for (Path file : files(from, "")) {
                Path to = directory().resolve(from.relativize(file));
                Files.createDirectories(to.getParent());
                Files.copy(file, to);
            }
        }
    }

    static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    static Replay.Result restore(Target target) {
        return restore(target, machine -> {});
    }

    static Replay.Result restore(Target target, Consumer<StateMachine> check) {
        return run(new Replay(target, Progress.NONE), check);
    }

    Replay.Result restoreWithFallback(Fallback.Plan plan) throws IOException {
        List<Replay.Result> results = new ArrayList<>();
        Fallback.run(timeline(), plan, target -> results.add(restore(target)));
        return results.get(0);
    }

    static Replay.Result run(Replay replay, Consumer<StateMachine> check) {
        try (PageStore store = PageStore.open(new SimDisk().mount(), new PageStoreContext().regionBytes(1 << 20))) {
            replay.load(store);
            check.accept(new StateMachine(store, new AbsentKeyIndex(), new MachineLimits()));
            return replay.result();
        }
    }

    static List<String> verify(BackupTimeline timeline) throws IOException {
        return new Verification(Progress.NONE, replay -> run(replay, machine -> {})).problemsOf(timeline);
    }

    private BackupContext context(String member) {
        Path data = root.resolve("data-" + member + (earlierClustersMs == 0 ? "" : "-" + earlierClustersMs));
        try {
            Files.createDirectories(data);
            if (cluster != null && cluster.forcesNew) { // the node does this to its simulated disk
                Files.write(data.resolve(Bookmark.NAME), new byte[0]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Path directory = directoryOf(member);
        return new BackupContext(
                new BackupConfig(directory, intervalMs, snapshotIntervalMs, retentionMs, retentionCount, walBytes),
                new FillableStore(DirectoryStore.forMember(directory, data)),
                bookmarks == null ? Bookmark.in(data) : new MappedBookmark(bookmarks, member),
                this::nowMs,
                new BackupLimits(4096, 4096, 64 * 1024, 4, recentStates, 64, replayBytes));
    }

    private record MappedBookmark(Map<String, String> lines, String member) implements Bookmark.Storage {
        @Override
        public String read() {
            return lines.get(member);
        }

        @Override
        public void write(String line, boolean syncs) {
            lines.put(member, line);
        }
    }

    private void onChanged(String path) {
        changedSeries.add(Path.of(path).getName(0).toString());
    }

    private final class FillableStore implements BackupStore {
        private final BackupStore real;

        FillableStore(BackupStore real) {
            this.real = real;
        }

        @Override
        public void checkPresent() throws IOException {
            real.checkPresent();
        }

        @Override
        public List<String> list(String directory) throws IOException {
            return real.list(directory);
        }

        @Override
        public void createDirectory(String directory) throws IOException {
            real.createDirectory(directory);
        }

        @Override
        public InputStream read(String file, long position) throws IOException {
            return real.read(file, position);
        }

        @Override
        public Output create(String temporaryFile) throws IOException {
            Output output = real.create(temporaryFile);
            return new Output() {
                @Override
                public void write(ByteBuffer bytes) throws IOException {
                    if (isFull) {
                        throw new IOException("No space left on device");
                    }
                    output.write(bytes);
                }

                @Override
                public void publish(String file) throws IOException {
                    if (refusesReplacement && Files.exists(Path.of(real.describe(file)))) {
                        throw new IOException(file + " is locked");
                    }
                    output.publish(file);
                    onChanged(file);
                    if (damagesSnapshots && file.endsWith(".snap")) {
                        BackupRepairTest.damage(Path.of(real.describe(file)), false);
                    }
                }

                @Override
                public void discard() throws IOException {
                    output.discard();
                }
            };
        }

        @Override
        public void delete(String path) throws IOException {
            real.delete(path);
            onChanged(path);
        }

        @Override
        public String describe(String path) {
            return real.describe(path);
        }
    }
}
