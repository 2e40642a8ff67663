package io.stele.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.perf.process.Program;
import io.stele.perf.process.ServerProcess;
import io.stele.transport.platform.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pastes every command block of the two backup pages into a shell. Only paths, addresses, times and revisions differ.
 */
@Tag("slow")
final class BackupManualTest {
    private static final Bytes PREFIX = Bytes.of("/app/");
    private static final int KEY_COUNT = 300;

    private final Map<String, String> siteValues = new HashMap<>();
    private List<String> unusedBlocks;

    @TempDir
    private Path root;

    @Test
    void shouldRunAsPrinted() throws Exception {
        unusedBlocks = blocks(Files.readString(Path.of("../docs/backup.md")));
        install("stele", Program.stele());
        install("stelectl", Program.java(Program.CTL_MAIN));
        siteValues.put("/mnt/backup/stele", root.resolve("backup").toString());
        siteValues.put("/var/lib/stele/data", root.resolve("m1").toString());
        siteValues.put("12379", Integer.toString(FreePorts.find(1)[0]));

        List<String> flags =
                new ArrayList<>(List.of(take("stele --backup-dir").strip().split(" ")));
        flags.set(0, "--data-dir=" + root.resolve("live"));
        flags.add("--listen-client-urls=http://127.0.0.1:0");
        try (ServerProcess live = ServerProcess.start(Program.stele(), flags, root.resolve("live.log"));
                SteleClient client = SteleClient.connect(live.endpoint())) {
            siteValues.put("10.0.0.1:2379", live.endpoint());
            rescueAPrefix(client.blocking());
            assertTrue(paste(take("backup verify")).contains("verified "));
            assertTrue(paste(take("snapshot save")).contains("restored 304 keys"));
        }
        String restore = take("--initial-cluster-token");
        String first = paste(restore);
        assertTrue(first.contains("restored 302 keys"), first);
        String second = paste(restore.replaceFirst("--to-time '.*'", first.replaceAll("(?s).*same state: (.*)\n", "$1"))
                .replace("/m1 --name m1", "/m2 --name m2")
                .replace("urls https://10.0.0.1", "urls https://10.0.0.2"));
        assertEquals(clusterOf(first), clusterOf(second));
        assertEquals(List.of(), unusedBlocks);
    }

    @Test
    void shouldEncryptRotateAndExtractAsPrinted() throws Exception {
        unusedBlocks = blocks(Files.readString(Path.of("../docs/backup-storage.md")));
        install("stele", Program.stele());
        siteValues.put("/mnt/backup/stele", root.resolve("backup").toString());
        siteValues.put("/etc/stele/backup.key", root.resolve("key").toString());
        take("s3://BUCKET"); // BackupStorageTest has a bucket
        siteValues.put("1840276533", firstGroup("(\\d+) primary", paste(take("key create"))));

        List<String> flags =
                new ArrayList<>(List.of(take("--backup-compress").strip().split(" ")));
        flags.set(0, "--data-dir=" + root.resolve("live"));
        flags.addAll(
                List.of("--listen-client-urls=http://127.0.0.1:0", "--backup-retention=1s", "--backup-interval=100ms"));
        try (ServerProcess live = ServerProcess.start(Program.stele(), flags, root.resolve("live.log"));
                SteleClient client = SteleClient.connect(live.endpoint())) {
            client.blocking().put("a", "1");
            while (!Files.readString(root.resolve("live.log")).contains("wrote a snapshot")) {
                Thread.sleep(50);
            }
            siteValues.put("2967014418", firstGroup("(?m)^(\\d+)$", paste(take("key add"))));
            paste(take("key promote"));
            String status = take("key status");
            while (!paste(status).contains("can be removed")) {
                Thread.sleep(200);
            }
            paste(take("key remove"));
            assertTrue(paste(take("backup extract")).contains("saved the snapshot at revision 2"));
            assertTrue(paste(take("backup prune")).contains("keep "));
        }
        assertEquals(List.of(), unusedBlocks);
    }

    private static String firstGroup(String pattern, String output) {
        return Pattern.compile(pattern)
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private void rescueAPrefix(BlockingClient kv) throws Exception {
        for (int i = 0; i < KEY_COUNT; i++) {
            kv.put("/app/" + i, "value " + i);
        }
        long kept = kv.grant(3600).leaseId();
        long ended = kv.grant(3600).leaseId();
        kv.put(PREFIX.plus("kept"), Bytes.of("leased"), PutOptions.DEFAULT.withLease(kept));
        Map<String, String> expected = content(kv);
        kv.put(PREFIX.plus("ended"), Bytes.of("leased"), PutOptions.DEFAULT.withLease(ended));
        Instant before = nextMillisecond();
        siteValues.put(
                "2026-03-01 14:04:30", before.toString().replace('T', ' ').replace("Z", ""));
        siteValues.put("14:00", before.toString());
        siteValues.put("14:10", before.plusSeconds(600).toString());
        nextMillisecond();
        long deletion = deletePrefix(kv);
        siteValues.put("48006", Long.toString(deletion - 1));
        kv.revoke(ended);

        String search = take("backup deletions");
        String found;
        do {
            found = paste(search);
        } while (found.contains("no deletion found"));
        assertTrue(found.matches("(?s).*revision " + deletion + " at \\S+ deleted 302 keys, first /app/0\n"), found);
        assertTrue(paste(take("undelete /app/ --rev")).contains("put back 301 keys"));

        deletePrefix(kv);
        for (String key : List.of("/app/7", "/app/new", "/app/newer", "/other")) {
            kv.put(key, "written later");
            expected.put(key, "written later lease 0");
        }
        kv.compact(kv.get("/other").header().revision(), true);
        String rescue = paste(take("--data-dir rescue"));
        assertTrue(rescue.contains("put back 300 keys") && rescue.contains("skipped /app/ended"), rescue);
        assertEquals(expected, content(kv));
        assertFalse(Files.exists(root.resolve("rescue")));
    }

    private static long deletePrefix(BlockingClient kv) {
        return kv.delete(PREFIX, DeleteOptions.DEFAULT.withPrefix()).header().revision();
    }

    private static Instant nextMillisecond() {
        long beginMs = System.currentTimeMillis();
        while (System.currentTimeMillis() == beginMs) {
            Thread.onSpinWait();
        }
        return Instant.ofEpochMilli(beginMs + 1);
    }

    private static String clusterOf(String output) {
        return output.replaceAll("(?s).* of cluster (\\w+).*", "$1");
    }

    /** Of a block that also shows output, only the lines after a prompt. */
    private static List<String> blocks(String page) {
        return Pattern.compile("(?s)```(sh|console)\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1).equals("sh")
                        ? block.group(2)
                        : block.group(2).replaceAll("(?m)^(?! *\\$ ).*$", "").replace("$ ", ""))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private String take(String text) {
        String block = unusedBlocks.stream()
                .filter(each -> each.contains(text))
                .findFirst()
                .orElseThrow();
        unusedBlocks.remove(block);
        String printed = siteValues.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile(printed).matcher(block).replaceAll(value -> siteValues.get(value.group()));
    }

    private String paste(String commands) throws Exception {
        String script = "trap 'for job in $(jobs -p); do kill $job; done' EXIT; set -e; cd '" + root + "'\n" + commands;
        Map<String, String> environment = new HashMap<>(Program.stele().environment());
        if (!commands.contains("--dial-timeout")) { // a slow machine must not fail the test
            environment.put("STELECTL_DIAL_TIMEOUT", "1m");
            environment.put("STELECTL_COMMAND_TIMEOUT", "1m");
        }
        environment.put("PATH", root + File.pathSeparator + System.getenv("PATH"));
        Program.Result result = new Program(List.of("bash", "-c"), environment).run(script);
        assertEquals(0, result.exitCode(), commands + result.output());
        return result.output();
    }

    private void install(String name, Program program) throws IOException {
        String command =
                program.command().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        Path script = Files.writeString(root.resolve(name), "#!/bin/sh\nexec " + command + " \"$@\"\n");
        assertTrue(script.toFile().setExecutable(true));
    }

    private static Map<String, String> content(BlockingClient kv) {
        Map<String, String> content = new TreeMap<>();
        kv.get(Bytes.of("/"), GetOptions.DEFAULT.withPrefix())
                .pairs()
                .forEach(pair -> content.put(pair.key().utf8(), pair.value().utf8() + " lease " + pair.lease()));
        return content;
    }
}
