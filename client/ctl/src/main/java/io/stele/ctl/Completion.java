package io.stele.ctl;

import io.stele.ctl.command.Command;
import io.stele.ctl.command.CompletionChoices;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Tab completion in the user's shell. The scripts know no command: they call {@code stelectl __complete WORD...}, so an
 * installed script stays right after an upgrade. Completing never connects to a server.
 */
final class Completion {
    static final String ARGUMENT = "__complete";

    private Completion() {}

    static Command command() {
        return new Command("completion <bash|fish|zsh>", "Prints the script for tab completion in a shell")
                .describe(Descriptions.COMPLETION)
                .children(shell("bash"), shell("fish"), shell("zsh"));
    }

    private static Command shell(String name) {
        return new Command(name, "Prints the completion script for " + name).does(Completion::printScript);
    }

    private static int printScript(Invocation invocation) {
        invocation.requireArguments(0, "completion takes only the name of a shell");
        String name = "completion." + invocation.line().command().name();
        try (InputStream script = Completion.class.getResourceAsStream(name)) {
            invocation.console().println(Octets.of(script.readAllBytes()).stripTrailing());
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Completes the last word. Prints {@code :files}, or a line for each choice: the word, a tab, its description. */
    static void complete(List<String> words, Console console) {
        int last = Math.max(0, words.size() - 1);
        CompletionChoices completions =
                CompletionChoices.of(CommandTable.ROOT, words.subList(0, last), words.isEmpty() ? "" : words.get(last));
        if (completions.isFile()) {
            console.println(":files");
        }
        completions.choices().forEach(choice -> console.println(choice.word() + "\t" + choice.description()));
        console.flush();
    }
}
