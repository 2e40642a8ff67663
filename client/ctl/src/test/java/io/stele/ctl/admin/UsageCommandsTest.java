package io.stele.ctl.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.ctl.Ctl;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.CommandRunner;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The output of {@code top} and {@code usage}. */
final class UsageCommandsTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    private static final String DIAGNOSTICS = """
{"members": [{"name": "users"}], "top": {"windowNs": 10000000000, "users": [
{"name": "\\"lister\\"", "requests": 20, "bytes": 5000000000, "nodeNs": 2500000000},
{"name": "\\"writer\\"", "requests": 90000, "bytes": 20000, "nodeNs": 100000000}],
"addresses": [{"name": "10.0.0.7", "requests": 5, "bytes": 10, "nodeNs": 0}], "prefixes": []}}""";

    private static String run(int exitCode, String command) {
        return CTL.run(exitCode, command).replaceAll(" +", " ");
    }

    private static String top(String flags) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(InputStream.nullInputStream(), out, out);
        CommandLine line = CommandLine.parse(Ctl.ROOT, Words.split("top " + flags));
        TopCommand.run(
                new Invocation(new CommandRunner(CTL.context(Map.of(), console), Map.of()), line),
                endpoint -> DIAGNOSTICS);
        console.flush();
        return Octets.of(out.toByteArray()).replaceAll(" +", " ");
    }

    @Test
    void shouldShowRatesInTheChosenOrder() {
        String byTime = top("--limit 1");
        assertTrue(byTime.contains("| \"lister\" | 2.0 | 500 MB | 25.0% |"), byTime);
        assertTrue(byTime.contains("| 10.0.0.7 | 0.5 |"), byTime);
        assertFalse(byTime.contains("writer"), byTime);
        String byRequests = top("--limit 1 --sort-by requests -w json");
        assertTrue(byRequests.contains("\"users\":[{\"name\":\"writer\",\"requests\":90000,"), byRequests);
        assertTrue(run(0, "top").contains(" KEY PREFIX "));
        assertTrue(run(CliException.BAD_ARGUMENTS, "top --sort-by size").contains("time, bytes or requests"));
    }

    @Test
    void shouldGroupKeysBySegments() {
        for (String put : List.of("/a/x/1 1234567890", "/a/x/2 1", "/a/y 1", "/b/z/1 1", "c 1")) {
            run(0, "put " + put);
        }
        assertEquals(
                "{'keys':5,'bytes':37,'groups':[{'prefix':'/a/','keys':3,'bytes':28},"
                        + "{'prefix':'/b/','keys':1,'bytes':7},{'prefix':'c','keys':1,'bytes':2}]}\n",
                run(0, "usage -w json").replace('"', '\''));
        String deeper = run(0, "usage / --depth 2 --limit 2");
        assertTrue(deeper.contains("| \"/a/x/\" | 2 | 23 B | 65.7% |\n| \"/b/z/\" | 1 |"), deeper);
        assertTrue(deeper.endsWith("4 keys, 35 B without history; 1 smaller rows are not shown\n"), deeper);
        assertTrue(run(0, "usage /a --depth 0").contains("| \"/a\" | 3 |"));
        assertTrue(run(0, "usage missing").contains("0 keys"));
        run(CliException.BAD_ARGUMENTS, "usage --depth=-1");
    }
}
