package io.stele.systemtests.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.ctl.command.Command;
import io.stele.ctl.text.CliException;
import io.stele.perf.cli.BenchCommand;
import io.stele.perf.cli.Console;
import io.stele.simulator.cli.SimCommand;
import io.stele.systemtests.manual.ManualPage.Block;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Gives each of our commands on every page to that program's own parser, without running it. This also covers the
 * commands that {@code scripts/manual} has to leave out.
 */
final class ManualCommandsTest {
    /** Blocks that hold no commands. An example in any other language, such as bash or kotlin, would go unchecked. */
    private static final Set<String> OTHER_LANGUAGES =
            Set.of("", "java", "json", "mermaid", "properties", "text", "xml", "yaml");

    /** The chart, and the page itself, give {@code stele cluster} these flags as variables. */
    private static final Map<String, String> FROM_ENVIRONMENT =
            Map.of("--roster", "m1=http://10.0.0.1:2380", "--volume", "/var/lib/stele");

    private static final String WORD = "(?:'[^']*'|\"[^\"]*\"|\\$\\([^)]*\\)|[^\\s'\"|&;<>)#])+";

    /** What can precede a program: the start of a command, variables, or a wrapper such as {@code kubectl exec}. */
    private static final String START =
            "(?:^|[|&;(]| -- |\\b(?:sudo|do|then) |docker exec \\S+ | stele:\\S+ ) *(?:\\w+=\\S* +)*(?:\\S*bin/)?";

    private static final Pattern COMMAND =
            Pattern.compile("(?m)" + START + "(stele(?:ctl|-bench|-sim)?)(?=\\s|$)((?: +(?!\\d>)" + WORD + ")*)");
    private static final Pattern IN_PROSE = Pattern.compile("`(stele[^`]* --[^`]*)`");

    @Test
    void shouldParseEveryCommand() throws Exception {
        List<String> problems = new ArrayList<>();
        List<ManualPage> pages = ManualPage.all();
        for (ManualPage page : pages) {
            problems.addAll(problems(page));
        }
        assertTrue(pages.stream().map(ManualPage::name).toList().containsAll(List.of("README.md", "docs/install.md")));
        assertEquals("", String.join("\n", problems));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
                    sh,      stele backup extract snapshot.db,                 --backup-dir
                    sh,      A=1 bin/stele --data-directory x &,               Unknown option
                    sh,      id=$(stelectl member lst | head),                 unknown command
                    console, $ kubectl exec stele-0 -- stelectl get a --prefx, unknown flag
                    sh,      stele-bench disk --duration soon,                 Invalid value
                    sh,      stele-sim --sead 1,                               Unknown option
                    bash,    ls,                                               unchecked
                    text,    stelectl get a,                                   unchecked
                    """)
    void shouldFindAMistake(String language, String command, String problem) throws Exception {
        List<String> problems = problems(new ManualPage("a.md", "```" + language + "\n" + command + "\n```\n"));
        assertTrue(problems.toString().contains(problem), problems.toString());
    }

    private static List<String> problems(ManualPage page) throws ReflectiveOperationException {
        List<String> problems = new ArrayList<>();
        for (Block block : page.blocks()) {
            String place = page + ":" + block.firstLine();
            String text = block.text().replace("\\\n", " ");
            if (block.language().equals("sh")) {
                check(place, text, true, problems);
            } else if (block.language().equals("console")) {
                check(place, text.replaceAll("(?m)^(?:\\$ (.*)|.*)$", "$1"), true, problems);
            } else if (!OTHER_LANGUAGES.contains(block.language())
                    || COMMAND.matcher(text).lookingAt()) {
                problems.add(place + ": this block would go unchecked; mark commands as sh or console");
            }
        }
        for (MatchResult span : IN_PROSE.matcher(page.prose()).results().toList()) {
            check(page.name(), span.group(1), false, problems);
        }
        return problems;
    }

    /** A command that is not complete, as in a sentence, may lack arguments or have placeholders for them. */
    private static void check(String place, String script, boolean isComplete, List<String> problems)
            throws ReflectiveOperationException {
        Matcher command = COMMAND.matcher(script.replaceAll("(?m)(^| )# .*", ""));
        while (command.find()) {
            List<String> words = Pattern.compile(WORD)
                    .matcher(command.group(2))
                    .results()
                    .map(word -> word.group().replaceAll("\\$\\{?\\w+}?", "1").replaceAll("['\"]", ""))
                    .toList();
            try {
                parse(command.group(1), words);
            } catch (CommandLine.ParameterException | CliException e) {
                if (isComplete || e.getMessage().matches("(?is)(unknown|unmatched) .*")) {
                    problems.add(place + ": " + command.group().strip() + ": " + e.getMessage());
                }
            }
        }
    }

    /** Reflection keeps the two parsers out of the released API. */
    private static void parse(String program, List<String> words) throws ReflectiveOperationException {
        String[] arguments = words.toArray(String[]::new);
        switch (program) {
            case "stele" -> {
                Method parser = Main.class.getDeclaredMethod("commandLine", List.class);
                parser.setAccessible(true);
                ((CommandLine) parser.invoke(null, words))
                        .setDefaultValueProvider(flag -> flag instanceof CommandLine.Model.OptionSpec option
                                ? FROM_ENVIRONMENT.get(option.longestName())
                                : null)
                        .parseArgs(arguments);
            }
            case "stelectl" -> {
                Field root = Class.forName("io.stele.ctl.CommandTable").getDeclaredField("ROOT");
                root.setAccessible(true);
                io.stele.ctl.command.CommandLine.parse((Command) root.get(null), words);
            }
            case "stele-bench" -> {
                PrintWriter silent = new PrintWriter(Writer.nullWriter());
                BenchCommand.commandLine(new Console(null, silent, silent, false))
                        .parseArgs(arguments);
            }
            default -> new CommandLine(SimCommand.class).parseArgs(arguments);
        }
    }
}
