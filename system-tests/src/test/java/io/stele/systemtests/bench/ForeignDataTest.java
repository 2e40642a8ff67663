package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.perf.cli.BenchCommand;
import io.stele.perf.cli.Console;
import io.stele.perf.target.Targets;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs every command that takes endpoints against a store with another application's data. */
@Tag("slow")
class ForeignDataTest {
    /** They take no endpoints. */
    private static final Set<String> LOCAL = Set.of("merge", "chart", "example", "disk", "crash", "versus");

    private static final String BRIEF = " --warm-up=0 --duration=100ms";

    /** Under the prefixes that the commands would like to have. */
    private static final List<String> KEYS = List.of(
            "app/1",
            "bench/",
            "bench/256/100/000000000000000001",
            "watch/0000000001",
            "lease/0000000001",
            "lists/1",
            "beside-lists/1",
            "space/1",
            "/registry/pods/a",
            "compact_rev_key");

    private final Set<String> tried = new TreeSet<>(LOCAL);
    private SteleClient client;
    private String endpoint;
    private List<Object> before;

    @Test
    void shouldLeaveKeysHistoryLeasesAndUsersUnchanged(@TempDir Path directory) throws IOException {
        Path workload = Files.writeString(directory.resolve("all.yaml"), """
                operations: {get: 1, put: 1, txn: 1, delete: 1, list: 1, lock: 1}
                keys: {count: 20}
                watchers: {prefix: 2, key: 2}
                leases: {count: 3, ttl: 600}
                rate: 300
                """);
        try (EmbeddedStele server = SmallNode.start(directory.resolve("data"));
                SteleClient connected = server.connect()) {
            client = connected;
            endpoint = SmallNode.address(server);
            fill();
            for (String target : List.of(" --target=stele", " --target=stele-buffer", " --target=etcd")) {
                for (String load : List.of("put", "range", "txn", "delete", "mixed", "list")) {
                    check(load + " --key-space=100 --total=20 --warm-up=0" + target, "(20 operations");
                }
                check("delete --no-load --key-prefix=app/ --key-size=5 --key-space=9" + target, "nothing was written");
                check("run " + workload + BRIEF + target, " 0 errors");
            }
            check("watch --watchers=2 --connections=1 --rate=20 --duration=1s --warm-up=0 --target=etcd", "verified");
            check("lease --leases=5 --ttl=2 --duration=0", "granted");
            check("space --keys=10 --data-dir=" + directory, "nothing was written");
            check("search locks --max-rate=20" + BRIEF, "achieved");
            check("compare " + workload + " --rounds=3 --baseline-endpoints=" + endpoint + BRIEF, "thresholds");
            check("kubernetes --objects=50", "nothing was written");
            check("kubernetes --objects=50 --lists=1 --prefix=k8s/", "did not compact");
            check("lists --keys=10 --lists=2 --puts=10", "puts beside");

            run("put --key-space=100 --total=100 --sequential --warm-up=0");
            assertNotEquals(before, state(), "a fill stays");
            check("clean", "removed");
        }
        assertEquals(
                tried,
                bench(new StringWriter()).getSubcommands().values().stream()
                        .map(CommandLine::getCommandName)
                        .collect(Collectors.toSet()));
    }

    private void fill() {
        long lease = client.lease().grant(3600).join().leaseId();
        for (String key : KEYS) {
            client.kv().put(key, "old").join();
            client.kv()
                    .put(Bytes.of(key), Bytes.of("new"), PutOptions.DEFAULT.withLease(lease))
                    .join();
        }
        client.auth().addUser("alice", "secret").join();
        client.auth().addRole("readers").join();
        before = state();
    }

    private List<Object> state() {
        GetOptions all = GetOptions.DEFAULT.withFromKey();
        return List.of(
                client.kv().get(Bytes.of("\0"), all).join().pairs(),
                client.kv().get(Bytes.of("\0"), all.withRevision(2)).join().pairs(),
                client.lease().list().join().leaseIds(),
                client.auth().users().join().names(),
                client.auth().roles().join().names(),
                client.auth().status().join().authRevision(),
                client.maintenance().status().join().errors());
    }

    private void check(String command, String expected) {
        String output = run(command);
        assertTrue(output.contains(expected), command + ": " + output);
        assertEquals(before, state(), command + ": " + output);
    }

    private String run(String command) {
        StringWriter output = new StringWriter();
        String[] words = (command + " --endpoints=" + endpoint).split(" ", -1);
        tried.add(words[0]);
        bench(output).execute(words);
        return output.toString();
    }

    private static CommandLine bench(StringWriter output) {
        PrintWriter writer = new PrintWriter(output, true);
        return BenchCommand.commandLine(new Console(Targets::open, writer, writer, false));
    }
}
