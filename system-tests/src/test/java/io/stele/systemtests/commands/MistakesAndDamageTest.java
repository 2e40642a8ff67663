package io.stele.systemtests.commands;

import static io.stele.systemtests.commands.Commands.STELE;
import static io.stele.systemtests.commands.Commands.assertPrints;
import static io.stele.systemtests.commands.Commands.copy;
import static io.stele.systemtests.commands.Commands.ctl;
import static io.stele.systemtests.commands.Commands.ctlWithInput;
import static io.stele.systemtests.commands.Commands.damage;
import static io.stele.systemtests.commands.Commands.with;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Program;
import io.stele.perf.process.ServerProcess;
import io.stele.transport.platform.FreePorts;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single member meets bad flags, bad frames and damaged files. */
@Tag("slow")
@Tag("long")
final class MistakesAndDamageTest {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final int DAMAGED = 70;
    private static final String URL = "http://127.0.0.1:";

    private final int[] ports = FreePorts.find(4);
    private final String endpoint = "127.0.0.1:" + ports[0];

    @TempDir
    private Path work;

    @AutoClose
    private ServerProcess member;

    @Test
    void shouldNameABadFlag() throws Exception {
        Path data = work.resolve("none");
        assertRefusal(USAGE, "[uU]nknown", run(data, "--no-such-flag"));
        assertRefusal(USAGE, "heartbeat-interval", run(data, "--heartbeat-interval=soon"));
        assertRefusal(USAGE, "election-timeout", run(data, "--heartbeat-interval=500", "--election-timeout=400"));
        assertRefusal(USAGE, "max-txn-ops", run(data, "--max-txn-ops=0"));
        assertRefusal(USAGE, "listen-client-urls|ftp", run(data, "--listen-client-urls=ftp://127.0.0.1:1"));
        assertRefusal(USAGE, "port|99999", run(data, "--listen-client-urls=" + URL + 99999));
        Path misspelt = Files.writeString(work.resolve("unknown.yml"), "client-cert-auht: true\n");
        assertRefusal(USAGE, "client-cert-auth", run(data, "--config-file=" + misspelt));
        assertRefusal(USAGE, "nothing.yml", run(data, "--config-file=" + work.resolve("nothing.yml")));
    }

    @Test
    void shouldRefuseAnUnusableDataDirectory() throws Exception {
        Path file = Files.createFile(work.resolve("file"));
        assertRefusal(FAILED, "file", run(file));
        assertRefusal(FAILED, "file/below", run(file.resolve("below")));
        Path foreign = Files.createDirectory(work.resolve("foreign"));
        Files.writeString(foreign.resolve("letter.tmp"), "hello");
        assertRefusal(FAILED, "letter.tmp", run(foreign));
    }

    @Test
    void shouldKeepItsDataThroughASecondProcessAndBadClients() throws Exception {
        Path data = work.resolve("data");
        start(data);
        assertEquals("OK\n", ctl(endpoint, "put", "kept", "value"));
        String otherPeer = "--listen-peer-urls=" + URL + ports[3];
        assertRefusal(FAILED, String.valueOf(ports[0]), run(work.resolve("none"), otherPeer));
        assertRefusal(FAILED, "data", run(data, otherPeer, "--listen-client-urls=" + URL + ports[2]));
        assertRefusal(FAILED, "in use|locked|another", STELE.run("check", data.toString()));

        long before = member.anonymousBytes();
        assertCloses("\1\2\3\377\376\375\374\373\372\371\370\367\366\365\364\363\362\361");
        assertCloses("GET /nothing HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
        assertCloses("STELE\0\1\n\377\377\377\177"); // a frame of 2 GB
        assertCloses("STELE\0\1\n\377\377\377\377"); // a negative length
        List<Socket> idle = new ArrayList<>();
        try {
            while (idle.size() < 200) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), ports[0]));
            }
            assertEquals("OK\n", ctl(endpoint, "put", "beside", "value"));
        } finally {
            CloseHelper.closeAll(idle);
        }
        long grown = member.anonymousBytes() - before;
        assertTrue(grown < 64 << 20, "memory has grown by " + grown);

        Path big = Files.writeString(work.resolve("big"), "x".repeat(2_000_000));
        assertRefusal(FAILED, "request is too large", ctlWithInput(big, endpoint, "put", "big"));
        assertEquals("value\n", ctl(endpoint, "get", "kept", "--print-value-only"));
    }

    @Test
    void shouldStopAtDamageAndServeNoneOfIt() throws Exception {
        Path whole = work.resolve("whole");
        start(whole);
        Path puts = Files.write(
                work.resolve("puts"),
                IntStream.rangeClosed(1, 50)
                        .mapToObj(i -> "put damaged/" + i + " " + "v".repeat(200))
                        .toList());
        assertEquals(0, ctlWithInput(puts, endpoint, "shell").exitCode());
        member.kill();

        Path first = copy(whole, work.resolve("first"));
        Path log = firstSegment(first);
        damage(log, "damaged/20", "damaged/2X");
        assertCheckFinds(log.getFileName().toString(), first);
        assertRefusal(DAMAGED, "wal-.*offset|offset.*wal-", run(first));

        Path second = copy(whole, work.resolve("second"));
        start(second);
        assertEquals(
                50,
                ctl(endpoint, "get", "damaged/", "--prefix", "--keys-only")
                        .lines()
                        .filter(line -> line.startsWith("damaged/"))
                        .count());
        assertEquals(0, member.stop());
        damage(second.resolve("pages"), "damaged/20", "damaged/2X");
        assertCheckFinds("page", second);
        start(second); // it has not read the damaged page yet
        assertFalse(ctl(endpoint, "get", "damaged/20", "--command-timeout=10s").contains("vvv"));
        assertEquals(DAMAGED, member.awaitExit());

        byte[] noise = Files.readAllBytes(whole.resolve("superblock"));
        new Random(1).nextBytes(noise);
        Files.write(whole.resolve("superblock"), noise);
        assertRefusal(DAMAGED, "superblock", run(whole));
    }

    private List<String> flags(Path data) {
        return List.of(
                "--data-dir=" + data, "--listen-client-urls=" + URL + ports[0], "--listen-peer-urls=" + URL + ports[1]);
    }

    private void start(Path data) throws Exception {
        member = ServerProcess.start(STELE, flags(data), work.resolve("member.log"));
    }

    private Program.Result run(Path data, String... more) throws Exception {
        return STELE.run(with(flags(data), more));
    }

    private void assertCloses(String bytes) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports[0])) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
            assertDoesNotThrow(() -> socket.getInputStream().readAllBytes(), bytes);
        }
    }

    /** The last line has to name the cause. */
    private static void assertRefusal(int exitCode, String pattern, Program.Result result) {
        String output = result.output().strip();
        assertEquals(exitCode, result.exitCode(), output);
        assertPrints(pattern, output.substring(output.lastIndexOf('\n') + 1));
    }

    private static void assertCheckFinds(String pattern, Path data) throws Exception {
        Program.Result check = STELE.run("check", data.toString());
        assertEquals(FAILED, check.exitCode(), check.output());
        assertPrints(pattern, check.output());
    }

    private static Path firstSegment(Path data) throws Exception {
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(file -> file.getFileName().toString().matches("wal-.*\\.log"))
                    .min(Path::compareTo)
                    .orElseThrow();
        }
    }
}
