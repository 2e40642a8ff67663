package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.files.OtherUsers;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostPorts;
import io.stele.admin.host.LocalAdmin;
import io.stele.server.Server;
import io.stele.server.config.ConfigText;
import io.stele.server.config.LaunchSettings;
import io.stele.server.logging.LogSetup;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies commands, edits, losses of files and interruptions to one host in random order, beside a running cluster. A
 * command is interrupted as it reports one of its steps. {@link HostMishaps} adds unusable inputs, members that are
 * off, and failures on three serving hosts. {@code -Dstele.host.seeds=N} runs more seeds.
 */
@Tag("slow")
class HostSeedsTest {
    private static final int STEP_COUNT = 10;
    private static final int SERVICE_ID = 54_321;
    private static final String QUOTA = "3000000000";
    private static final List<String> FLAGS =
            List.of("backup-dir", "auto-compaction-retention", "leader-priority", "quota-backend-bytes");
    private static final List<String> DERIVED =
            List.of("member.crt", "member.key", "admin.crt", "admin.key", "context");

    private static final class Interruption extends Error {
        private static final long serialVersionUID = 1;
    }

    @TempDir
    Path issuer;

    @TempDir
    Path host;

    private final Map<String, String> settings = new TreeMap<>();
    private final Set<String> names = new TreeSet<>();
    private final List<String> comments = new ArrayList<>();
    private final StringBuilder history = new StringBuilder();
    private SplittableRandom random;

    /** The command that has set the host up; null if none has. */
    private String setUpBy;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("stele.host.seeds", 2));
    }

    @AfterEach
    void restoreLogLevel() {
        LogSetup.level("info");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLoseNoSettingAndChangeNothingInASecondRun(int seed) throws IOException {
        random = new SplittableRandom(seed);
        history.append("seed ").append(seed);
        if (OtherUsers.areAvailable()) {
            Files.setAttribute(host, "unix:uid", SERVICE_ID);
        }
        run(
                issuer,
                List.of(
                        "init",
                        "--name=m1",
                        "--address=127.0.0.1",
                        "--port=" + HostPorts.free(),
                        "--ignore-checks=disk",
                        "--san=cluster.test",
                        "--set=quota-backend-bytes=" + QUOTA,
                        "--set=listen-metrics-urls=",
                        "--set=wal-segment-bytes=8388608"),
                -1);
        Files.writeString(
                file(),
                "name: m2\nwal-segment-bytes: 8388608\ndata-dir: " + host.resolve("disk")
                        + "\nlisten-peer-urls: https://127.0.0.1:" + (HostPorts.free() + 1) + "\n");
        settings.putAll(ConfigText.read(file()).values());
        Host first = HostFile.hostOf(HostFile.parse(
                List.of(), ConfigText.read(issuer.resolve("stele.yaml")).defaults()));
        try (RunningHost running = new RunningHost(first);
                Server server = Main.launch(first.config(), new LaunchSettings())) {
            running.onLaunched(server.node());
            for (int step = 0; step < STEP_COUNT; step++) {
                if (random.nextBoolean()) {
                    edit(step);
                }
                if (setUpBy != null && random.nextBoolean()) {
                    damage();
                }
                apply(nextCommand(step));
                assertEquals(
                        "join".equals(setUpBy) ? 2 : 1,
                        new LocalAdmin(first).list().size(),
                        history::toString);
            }
        }
    }

    static IntStream clusterSeeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("stele.host.seeds", 1));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("clusterSeeds")
    @Timeout(900)
    void shouldServeAsBeforeOrAsClaimedAfterEveryCommand(int seed) throws Throwable {
        try (HostMishaps mishaps = new HostMishaps(host, seed)) {
            mishaps.run();
        }
    }

    private void apply(List<String> command) throws IOException {
        while (random.nextBoolean()) {
            run(host, withToken(command), random.nextInt(10));
        }
        run(host, withToken(command), -1);
        checkHost();

        Map<Path, String> before = files();
        String output = run(host, withToken(command), -1);
        assertEquals(before, files(), history::toString);
        assertTrue(output.contains("Nothing changed."), history::toString);
    }

    private List<String> nextCommand(int step) {
        int choice = random.nextInt(6);
        if (setUpBy != null && choice == 0) {
            setUpBy = null;
            return List.of("reset");
        }
        List<String> command = new ArrayList<>(List.of(
                setUpBy == null ? pick(List.of("init", "join")) : pick(List.of(setUpBy, "configure", "join")),
                "--ignore-checks=disk,clock"));
        if (random.nextBoolean()) {
            String flag = pick(FLAGS);
            settings.put(flag, value(flag, step));
            command.add("--set=" + flag + "=" + settings.get(flag));
        }
        boolean setsNames = choice % 2 == 1;
        if (setsNames) {
            names.clear();
            names.add("own.test");
            command.add("--set=host-san=own.test");
        }
        if (random.nextInt(3) == 0) {
            names.add("lb" + step + ".test");
            command.add("--san=lb" + step + ".test");
        }
        if (command.get(0).equals("join")) {
            command.add("--set-aside");
            if (!setsNames && !"join".equals(setUpBy)) {
                names.add("cluster.test");
            }
            settings.putIfAbsent("quota-backend-bytes", QUOTA);
        } else if ("init".equals(setUpBy) && random.nextBoolean()) {
            int port = HostPorts.free();
            command.add("--port=" + port);
            settings.put("listen-peer-urls", "https://127.0.0.1:" + (port + 1));
        }
        setUpBy = command.get(0).equals("configure") ? setUpBy : command.get(0);
        return command;
    }

    private void edit(int step) throws IOException {
        String flag = pick(FLAGS);
        settings.put(flag, value(flag, STEP_COUNT + step));
        comments.add("# edit " + step + ".");
        String lines = "# edit " + step + ".\n" + flag + ": " + settings.get(flag) + "\n";
        Files.writeString(file(), lines + Files.readString(file()).replaceAll("(?m)^" + flag + ":.*\n", ""));
        history.append('\n').append(lines);
    }

    private void damage() throws IOException {
        Path lost = host.resolve("host").resolve(pick(DERIVED));
        history.append("\nlosing ").append(lost);
        Files.delete(lost);
        if (random.nextBoolean()) {
            Files.createFile(lost);
        }
        if (settings.containsKey("backup-dir")) {
            Files.deleteIfExists(Path.of(settings.get("backup-dir")));
        }
    }

    private void checkHost() throws IOException {
        ConfigText text = ConfigText.read(file());
        settings.forEach((flag, value) -> assertEquals(value, text.value(flag), history::toString));
        comments.forEach(comment -> assertTrue(text.text().contains(comment), history::toString));
        assertEquals("init".equals(setUpBy), Files.exists(host.resolve("disk/superblock")), history::toString);
        for (Path each : files().keySet()) {
            if (each.startsWith(host.resolve("disk")) || each.startsWith(host.resolve("host"))) {
                assertEquals(Files.getOwner(host), Files.getOwner(each), () -> each + " after " + history);
            }
        }
        if (setUpBy != null) {
            Path directory = host.resolve("host");
            for (String name : List.of("member", "admin")) { // each throws unless the key belongs to the certificate
                TlsContext.forClient(TlsSettings.builder()
                        .certificate(directory.resolve(name + ".crt"), directory.resolve(name + ".key"))
                        .build());
            }
            assertTrue(
                    Certificates.hosts(Pem.certificates(directory.resolve("member.crt"))
                                    .get(0))
                            .containsAll(names),
                    history::toString);
            assertTrue(
                    Files.readAllLines(directory.resolve("context"))
                            .contains("endpoints: " + text.value("advertise-client-urls")),
                    history::toString);
            assertTrue(Files.isDirectory(host.resolve(text.value("backup-dir"))), history::toString);
        }
    }

    /** A file that is written again gets another key. A repeated init issues new tokens. */
    private Map<Path, String> files() throws IOException {
        Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(host)) {
            for (Path file :
                    files.filter(each -> !each.getParent().endsWith("tokens")).toList()) {
                found.put(
                        file,
                        Files.readAttributes(file, "posix:fileKey,permissions").toString());
            }
        }
        return found;
    }

    private List<String> withToken(List<String> command) {
        List<String> all = new ArrayList<>(command);
        if (command.get(0).equals("join")) {
            all.add(run(issuer, List.of("token"), -1).strip().replaceFirst("(?s).* ", ""));
        }
        return all;
    }

    /** Interrupts the command after so many lines, unless that is negative. */
    private String run(Path directory, List<String> command, int lineCount) {
        List<String> arguments = new ArrayList<>(command);
        arguments.add("--config-file=" + directory.resolve("stele.yaml"));
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output) {
            private int left = lineCount;

            @Override
            public void println(String line) {
                super.println(line);
                if (left-- == 0) {
                    throw new Interruption();
                }
            }
        };
        history.append("\n$ ").append(command).append('\n');
        try {
            int exitCode = Main.run(
                    Main.commandLine(arguments).setOut(out).setErr(new PrintWriter(output)),
                    arguments.toArray(String[]::new));
            assertEquals(0, exitCode, output + "after " + history);
        } catch (Interruption e) {
            output.append("(interrupted)");
        }
        history.append(output);
        return output.toString();
    }

    private String value(String flag, int number) {
        return flag.endsWith("dir") ? host.resolve("backups/" + number).toString() : "1000" + number;
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Path file() {
        return host.resolve("stele.yaml");
    }
}
