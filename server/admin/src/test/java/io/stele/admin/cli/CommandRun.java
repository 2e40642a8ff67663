package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.server.logging.LogSetup;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A {@code stele} command that has run in this process. */
record CommandRun(int exitCode, String output) {
    /** {@code ~} in the words stands for {@code base}. */
    static CommandRun of(Path base, String words) {
        List<String> arguments = Stream.of(words.split(" +", -1))
                .map(word -> word.replace("~", base.toString()))
                .toList();
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        int exitCode = Main.run(Main.commandLine(arguments).setOut(out).setErr(out), arguments.toArray(String[]::new));
        LogSetup.level("info");
        return new CommandRun(exitCode, output.toString());
    }

    String succeeded() {
        assertEquals(0, exitCode, output);
        return output;
    }
}
