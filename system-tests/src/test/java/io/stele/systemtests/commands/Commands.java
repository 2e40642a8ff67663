package io.stele.systemtests.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.harness.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The two programs, and checks of their output. */
final class Commands {
    static final Program STELE = Program.java(Program.SERVER_MAIN);

    private static final Program CTL = Program.java(Program.CTL_MAIN);
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(2);

    private Commands() {}

    private static List<String> ctlArguments(String endpoints, String... words) {
        return with(List.of("--endpoints=" + endpoints, "--dial-timeout=30s", "--command-timeout=30s"), words);
    }

    static String ctl(String endpoints, String... words) throws Exception {
        return CTL.run(ctlArguments(endpoints, words)).output();
    }

    static Program.Result ctlWithInput(Path input, String endpoints, String... words) throws Exception {
        Process process = CTL.builder(ctlArguments(endpoints, words))
                .redirectInput(input.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Program.Result(process.waitFor(), output);
    }

    static List<String> with(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toList();
    }

    static MatchResult assertPrints(String pattern, String output) {
        return find(pattern, output).orElseGet(() -> fail("no /" + pattern + "/ in:\n" + output));
    }

    static MatchResult awaitOutput(String pattern, Callable<String> command) throws Exception {
        long startNs = System.nanoTime();
        String output = command.call();
        while (find(pattern, output).isEmpty() && System.nanoTime() - startNs < PATIENCE_NS) {
            Thread.sleep(300);
            output = command.call();
        }
        return assertPrints(pattern, output);
    }

    static void assertUndamaged(Path data) throws Exception {
        Program.Result check = STELE.run("check", data.toString());
        assertPrints("no damage found", check.output());
        assertEquals(0, check.exitCode());
    }

    /** Copies a data directory as an operator would. Files of a running member may vanish meanwhile. */
    static Path copy(Path from, Path to) throws Exception {
        Program.Result result = Program.of("cp").run("-r", from.toString(), to.toString());
        assertTrue(Files.exists(to.resolve("superblock")), result.output());
        return to;
    }

    /**
     * Overwrites every copy of a text in place. After a checkpoint, some copies lie in free pages, which nothing reads.
     */
    static void damage(Path path, String text, String replacement) throws IOException {
        String content = Files.readString(path, ISO_8859_1);
        assertTrue(content.contains(text), text + " is not in " + path);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
                file.seek(at);
                file.writeBytes(replacement);
            }
        }
    }

    private static Optional<MatchResult> find(String pattern, String output) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(output)
                .results()
                .findFirst();
    }
}
