package io.stele.perf.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.perf.process.JvmProcess;
import io.stele.server.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes that have no place in the cluster: each says so in a line and ends, and the cluster goes on. */
@Tag("slow")
final class MemberEndTest {
    /** How a process has ended by itself. */
    private record Ended(int exitCode, String output) {}

    @TempDir
    private Path directory;

    private ClusterProcesses cluster;
    private SteleClient client;

    @BeforeEach
    void start() {
        cluster = new ClusterProcesses(directory, new MemberHosts(null), 3, List.of());
        client = SteleClient.connect(
                new ClientContext().endpoints(cluster.endpoint(0)).exactlyOnce(true));
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private Ended runToEnd(Path data, int member, String peerUrl) throws IOException, InterruptedException {
        Path output = directory.resolve("ended.log");
        List<String> arguments =
                new ArrayList<>(List.of("--data-dir", data.toString(), "--listen-client-urls", "http://127.0.0.1:0"));
        arguments.addAll(cluster.flags(member, peerUrl));
        Process process = new ProcessBuilder(JvmProcess.command(List.of(), "io.stele.server.cli.Main", arguments))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS), () -> "it goes on: " + read(output));
        } finally {
            process.destroyForcibly();
        }
        return new Ended(process.exitValue(), read(output));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    /** One cluster for all three, for most of the time goes into its start. */
    @Test
    void shouldSayWhyItEndsAndLetTheOthersGoOn() throws Exception {
        client.kv().put("a", "1").join();
        endWhereAnotherProcessIsThisMember(2);
        client.kv().put("a", "2").join();
        endWhenItWasRemovedWhileItWasDown(2);
        client.kv().put("a", "3").join();
        endOnceItIsRemovedAndNotComeBack(1);
        client.kv().put("a", "4").join();
    }

    private void endWhereAnotherProcessIsThisMember(int member) throws Exception {
        assertEquals(0, cluster.node(member).stop());
        Path copy = directory.resolve("copy");
        copy(cluster.dataDirectory(member), copy);
        cluster.start(member);
        Ended clone = runToEnd(copy, member, "http://127.0.0.1:" + FreePorts.find(1)[0]);
        assertEquals(4, clone.exitCode(), clone::output);
        assertTrue(clone.output().contains("another process is this member"), clone::output);
        assertTrue(cluster.node(member).isAlive());
    }

    /** Its log does not have the removal, and those who do listen to it no more. */
    private void endWhenItWasRemovedWhileItWasDown(int member) throws Exception {
        assertEquals(0, cluster.node(member).stop());
        client.cluster().remove(cluster.memberId(member)).join();
        assertRemoved(member);
    }

    private void endOnceItIsRemovedAndNotComeBack(int member) throws Exception {
        client.cluster().remove(cluster.memberId(member)).join();
        assertEquals(0, cluster.node(member).awaitEnd());
        assertRemoved(member);
    }

    private void assertRemoved(int member) throws Exception {
        Ended again = runToEnd(cluster.dataDirectory(member), member, cluster.peerUrl(member));
        assertEquals(4, again.exitCode(), again::output);
        assertTrue(again.output().contains("removed"), again::output);
    }
}
