package io.stele.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Header;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Output, errors and exit codes are those that were recorded from etcdctl, byte for byte. */
final class ScriptTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl("--bcrypt-cost=4");

    /** The header of the etcd that the scripts were recorded with. */
    private static final Header ETCD = new Header(0xcdf818194e3a8c32L, 0x8e9e05c52164694dL, 1, 2);

    private static final Path SCRIPTS = Path.of("src/test/resources/io/stele/ctl");

    static Stream<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            List<String> names =
                    files.map(file -> file.getFileName().toString()).sorted().toList();
            assertTrue(names.size() >= 5, "scripts are missing: " + names);
            return names.stream();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("slow")
    void shouldMatchEtcdctlsOutput(String name) throws IOException {
        CTL.discard();
        Header header = CTL.client().get("k").header();
        Script.Leases leases = new Script.Leases();
        List<Executable> checks = new ArrayList<>();
        for (Script.Step step : Script.read(SCRIPTS.resolve(name)).steps) {
            Script.Outcome outcome = run(step, leases);
            leases.find(outcome);
            String found = normalized(leases.hide(outcome.toString()), header);
            checks.add(
                    () -> assertEquals(normalized(step.outcome.toString(), ETCD), found, name + ": $ " + step.command));
        }
        assertAll(checks);
    }

    /** Names what depends on the server's identity, and the remaining time of a lease of 100 or 200 s. */
    private static String normalized(String text, Header header) {
        return text.replace(Long.toUnsignedString(header.clusterId()), "{cluster}")
                .replace(Long.toUnsignedString(header.memberId()), "{member}")
                .replace(Long.toHexString(header.clusterId()), "{cluster in hex}")
                .replace(Long.toHexString(header.memberId()), "{member in hex}")
                .replaceAll("(\"raft_term\":|\"RaftTerm\" : )" + header.raftTerm(), "$1{term}")
                .replaceAll("(remaining\\(|\"ttl\":|\"TTL\" : )([1-9]\\d|100)\\b", "$1{remaining}")
                .replaceAll("remaining\\((1\\d\\d|200)s", "remaining({over 100}s");
    }

    private static Script.Outcome run(Script.Step step, Script.Leases leases) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        InputStream end = new InputStream() {
            /** An interactive watch ends with its input, which therefore waits for the events. */
            @Override
            public int read() {
                while (step.command.equals("watch -i")
                        && Script.lines(out.toString(UTF_8)).size() < step.outcome.output.size()) {
                    LockSupport.parkNanos(1_000_000);
                }
                return -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return read();
            }
        };
        Console console = new Console(
                new SequenceInputStream(new ByteArrayInputStream(Octets.bytes(step.input.toString())), end), out, err);
        Map<String, String> environment = new HashMap<>();
        for (String variable : step.environment) {
            int equals = variable.indexOf('=');
            environment.put("STELECTL_" + variable.substring(0, equals), variable.substring(equals + 1));
        }
        Script.Outcome outcome = new Script.Outcome();
        outcome.exitCode = Cli.run(Words.split(leases.fill(step.command)), CTL.context(environment, console));
        outcome.output.addAll(Script.lines(Octets.of(out.toByteArray())));
        outcome.errors.addAll(Script.lines(Octets.of(err.toByteArray())));
        outcome.errors.removeIf(line -> line.startsWith("Run '"));
        return outcome;
    }
}
