package io.stele.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.harness.Program;
import io.stele.machine.StateBootstrap;
import io.stele.perf.process.ClusterClients;
import io.stele.perf.process.ProcessCluster;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores equal the reads that were made under load, with kills, compaction and a full destination. */
@Tag("slow")
final class PointInTimeRestoreTest {
    private static final long SEED = 43;
    private static final int RESTORES = 50;
    private static final int KILLS_MAX = 12;
    private static final int READS_PER_PHASE = 30;

    @TempDir
    private Path root;

    @Test
    void shouldRestoreFiftyRandomRevisionsAsTheyWereRead() throws Exception {
        try (SmallVolume volume = new SmallVolume(root.resolve("volume"))) {
            RecordedLoad load = runCluster(volume);
            assertTrue(load.compactions.get() > 0);
            String backup = "--backup-dir=" + volume.directory();
            assertEquals(0, Main.run(new String[] {"backup", "verify", backup, "--work-dir=" + root}));

            List<Long> revisions = new ArrayList<>(load.reads.keySet());
            Collections.shuffle(revisions, new Random(SEED));
            for (long revision : revisions.subList(0, RESTORES)) {
                assertEquals(load.reads.get(revision), restore(backup, revision), "revision " + revision);
            }
        }
    }

    private RecordedLoad runCluster(SmallVolume volume) throws Exception {
        List<String> flags = List.of(
                "--backup-dir=" + volume.directory(),
                "--backup-interval=100ms",
                "--backup-snapshot-interval=1s",
                "--backup-retention-count=0",
                "--wal-segment-bytes=" + 4 * 1024 * 1024);
        try (ProcessCluster cluster = ProcessCluster.start(root.resolve("cluster"), 3, flags);
                SteleClient client = ClusterClients.connect(cluster, Duration.ofMinutes(1))) {
            for (int i = 0; i < 8; i++) { // so that a snapshot takes long enough to be interrupted
                client.blocking().put(Bytes.of("padding/" + i), Bytes.of(new byte[256 * 1024]));
            }
            await(() -> !files(volume.directory(), ".snap").isEmpty());
            RecordedLoad load = new RecordedLoad(client.blocking(), SEED);
            try {
                awaitReads(load);
                killLeaderInMidWrite(cluster, client, volume.directory());
                awaitReads(load);
                volume.fill();
                await(() ->
                        Files.readString(cluster.log(leader(cluster, client))).contains(volume.failure()));
                awaitReads(load);
                cluster.node(leader(cluster, client)).kill();
                awaitReads(load);
                volume.free();
                awaitReads(load);
            } finally {
                load.stop();
            }
            String list = "--backup-dir=" + volume.directory();
            await(() -> newestRevision(Program.stele().run("backup", "list", list)) >= load.reads.lastKey());
            return load;
        }
    }

    /** Kills leaders until one leaves a half-written file behind. */
    private static void killLeaderInMidWrite(ProcessCluster cluster, SteleClient client, Path backup) throws Exception {
        boolean wasWriting = false;
        for (int kill = 0; !wasWriting; kill++) {
            assertTrue(kill < KILLS_MAX, "no kill fell into a write");
            int leader = leader(cluster, client);
            String mark = Long.toHexString(cluster.memberId(leader)) + "-snap-";
            await(() -> !files(backup, mark).isEmpty() || leader(cluster, client) != leader);
            cluster.node(leader).kill();
            wasWriting = !files(backup, mark).isEmpty();
            cluster.start(leader);
        }
    }

    private List<KeyValue> restore(String backup, long revision) {
        Path data = root.resolve("restored");
        String[] command = {
            "backup", "restore", backup, "--data-dir=" + data, "--to-revision=" + revision, "--bump-revision=0"
        };
        assertEquals(0, Main.run(command), "revision " + revision);
        List<KeyValue> pairs = new ArrayList<>();
        try (DiskFileStore files = DiskFileStore.openExisting(data);
                PageStore store = PageStore.open(files, new PageStoreContext())) {
            StateBootstrap.readBack(
                    store,
                    (key, value, create, mod, version, lease) ->
                            pairs.add(new KeyValue(bytes(key), bytes(value), create, mod, version, lease)));
        }
        IoUtil.delete(data.toFile(), false);
        pairs.removeIf(pair -> !pair.key().startsWith(RecordedLoad.PREFIX));
        return pairs;
    }

    private static long newestRevision(Program.Result list) {
        return list.output()
                .lines()
                .filter(line -> line.contains("restorable: revisions"))
                .mapToLong(line -> Long.parseLong(line.replaceFirst(".*revisions \\d+ to (\\d+),.*", "$1")))
                .max()
                .orElse(0);
    }

    private static Bytes bytes(DirectBuffer buffer) {
        byte[] copy = new byte[buffer.capacity()];
        buffer.getBytes(0, copy);
        return Bytes.of(copy);
    }

    private static int leader(ProcessCluster cluster, SteleClient client) throws Exception {
        int[] leader = new int[1];
        await(() -> (leader[0] = cluster.leader(client)) >= 0);
        return leader[0];
    }

    /** The files at the top of each series whose name contains a text. */
    private static List<Path> files(Path backup, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path series : Files.isDirectory(backup) ? list(backup) : List.<Path>of()) {
            found.addAll(list(series));
        }
        found.removeIf(file -> !file.getFileName().toString().contains(text));
        return found;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static void awaitReads(RecordedLoad load) throws Exception {
        int wanted = load.reads.size() + READS_PER_PHASE;
        await(() -> load.reads.size() >= wanted);
    }

    /** The test's timeout ends a wait that never succeeds. */
    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(2);
        }
    }
}
