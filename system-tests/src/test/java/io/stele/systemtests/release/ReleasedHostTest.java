package io.stele.systemtests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.admin.cli.Main;
import io.stele.admin.host.JoinToken;
import io.stele.ctl.Cli;
import io.stele.harness.Program;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a host that a release's {@code stele init} has set up, with only its directory and its ports changed. */
@Tag("slow")
class ReleasedHostTest {
    private static final int HOST_PORT_COUNT = 4;

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_6_0")
    void shouldServeWithTheReleasedFilesAndAdmitAHostWithAReleasedToken(Release release) throws Exception {
        release.unpack("host.zip", directory);
        assumeTrue(Instant.now().isAfter(Instant.parse(read("recorded"))), "the CA is not valid yet by this clock");
        int port = freeHostPorts();
        relocate(port);
        String authority = read("host/ca.crt");
        Process member = start("member.log", Main.class, "--config-file=" + directory.resolve("stele.yaml"));
        while (!read("member.log").contains("ready to serve client requests")) {
            assertTrue(member.isAlive(), read("member.log"));
            Thread.sleep(50);
        }
        assertTrue(run(Cli.class, "auth", "status").contains("Authentication Status: true"));
        String settings = read("stele.yaml");
        run(Main.class, "init", "--config-file=" + directory.resolve("stele.yaml"), "--san=lb.test");
        assertEquals(settings + "\nhost-san: lb.test", read("stele.yaml"));

        JoinToken token = JoinToken.parse(read("token"));
        int secondPort = freeHostPorts();
        run(
                Main.class,
                "join",
                new JoinToken(token.issuer().withPort(port + 3), token.pin(), token.secret()).encode(),
                "--config-file=" + directory.resolve("second/stele.yaml"),
                "--name=second",
                "--address=127.0.0.1",
                "--port=" + secondPort,
                "--ignore-checks=address,clock,disk");
        assertTrue(read("second/host/members").contains("first=https://127.0.0.1:" + (port + 1)));
        assertTrue(read("second/stele.yaml").contains("host-san: lb.test"));
        assertEquals(authority, read("second/host/ca.crt"));
        assertTrue(run(Cli.class, "member", "list").contains("https://127.0.0.1:" + (secondPort + 1)));
    }

    /** Fills in the placeholders that {@code record-fixtures} has left. */
    private void relocate(int port) throws IOException {
        for (String name : List.of("stele.yaml", "host/context", "host/members")) {
            String text = Pattern.compile("@PORT(\\d)@")
                    .matcher(read(name).replace("@DIRECTORY@", directory.toString()))
                    .replaceAll(match -> Integer.toString(port + Integer.parseInt(match.group(1))));
            Files.writeString(directory.resolve(name), text + "\n");
        }
    }

    private static int freeHostPorts() {
        return IntStream.generate(() -> FreePorts.find(1)[0])
                .filter(first -> IntStream.range(first, first + HOST_PORT_COUNT).allMatch(ReleasedHostTest::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private String run(Class<?> program, String... arguments) throws IOException, InterruptedException {
        int exitCode = start("command.log", program, arguments).waitFor();
        assertEquals(0, exitCode, read("command.log"));
        return read("command.log");
    }

    private Process start(String log, Class<?> program, String... arguments) throws IOException {
        ProcessBuilder builder = Program.java(program.getName())
                .builder(List.of(arguments))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile());
        builder.environment().clear();
        builder.environment()
                .put("STELECTL_CONTEXT", directory.resolve("host/context").toString());
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private String read(String name) throws IOException {
        return Files.readString(directory.resolve(name)).strip();
    }
}
