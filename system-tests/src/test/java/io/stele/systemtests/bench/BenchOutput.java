package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.perf.cli.BenchCommand;
import io.stele.perf.cli.Console;
import io.stele.perf.report.Findings;
import io.stele.perf.target.Targets;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a command of {@code stele-bench} has printed. */
public record BenchOutput(String text) {
    /** Runs the command in this JVM. It must succeed. */
    public static BenchOutput of(String command) {
        return of(command, 0);
    }

    /** Runs the command in this JVM, and expects that exit code. */
    public static BenchOutput of(String command, int expectedCode) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text, true);
        int exitCode = BenchCommand.commandLine(new Console(Targets::open, writer, writer, false))
                .execute(command.split(" ", -1));
        assertEquals(expectedCode, exitCode, text::toString);
        return new BenchOutput(text.toString());
    }

    public static BenchOutput of(Findings findings) {
        StringWriter text = new StringWriter();
        findings.print(new PrintWriter(text));
        return new BenchOutput(text.toString());
    }

    /** The number with which the figure of this name begins. */
    public long count(String name) {
        return find(name).orElseGet(() -> fail("no figure '" + name + "' in\n" + text));
    }

    /** A latency has no line if no request was counted for it. */
    public OptionalLong find(String name) {
        Matcher line = Pattern.compile("(?m)^" + name + " +([\\d,]+)").matcher(text);
        return line.find() ? OptionalLong.of(Long.parseLong(line.group(1).replace(",", ""))) : OptionalLong.empty();
    }

    public void assertHas(String words) {
        assertTrue(text.contains(words), text);
    }
}
