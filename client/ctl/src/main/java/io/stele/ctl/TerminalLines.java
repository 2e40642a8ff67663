package io.stele.ctl;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.ctl.command.CompletionChoices;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.command.LineSource;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Octets;
import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/*
 * Interactive input with line editing, a persistent history, and completion of commands, flags, flag values and keys.
 * Keys are completed from one page read from the server.
 */
final class TerminalLines implements LineSource, AutoCloseable {
    private static final int KEYS_MAX = 100;
    private static final List<String> KEY_COMMANDS = List.of("get", "put", "del");

    private final Terminal terminal;
    private final LineReader reader;
    private final Invocation invocation;

    TerminalLines(Invocation invocation) {
        this.invocation = invocation;
        DefaultParser parser = new DefaultParser();
        parser.setEscapeChars(null);
        try {
            terminal = TerminalBuilder.builder().system(true).dumb(true).build();
        } catch (IOException e) {
            throw new CliException(CliException.IO, "no terminal: " + Octets.utf8(String.valueOf(e.getMessage())));
        }
        LineReaderBuilder builder = LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("stelectl")
                .parser(parser)
                .variable(LineReader.HISTORY_IGNORE, "*-password*:*-user*:*-jwt-token*:*user *add *")
                .completer((lineReader, line, candidates) -> complete(line, candidates))
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.HISTORY_IGNORE_SPACE, true);
        Path history = historyFile(invocation.runner().context().environment());
        if (history != null) {
            builder.variable(LineReader.HISTORY_FILE, history);
        }
        reader = builder.build();
    }

    /** Null if there is no place for a history file. */
    private static Path historyFile(Map<String, String> environment) {
        String state =
                environment.getOrDefault("XDG_STATE_HOME", environment.getOrDefault("HOME", "") + "/.local/state");
        Path directory = Path.of(state, "stele");
        try {
            PrivateFiles.createDirectories(directory);
            return Files.isWritable(directory) ? PrivateFiles.touch(directory.resolve("stelectl_history")) : null;
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public String next(String prompt) {
        while (true) {
            try {
                return Octets.utf8(reader.readLine(prompt));
            } catch (EndOfFileException e) {
                return null;
            } catch (UserInterruptException e) {
                // Ctrl-C discards the line, and any partly entered transaction.
                if (!prompt.startsWith("stele")) {
                    throw new CliException(CliException.INVALID_INPUT, "interrupted");
                }
            }
        }
    }

    private void complete(ParsedLine line, List<Candidate> candidates) {
        List<String> before = line.words().subList(0, line.wordIndex());
        String word = line.word().substring(0, line.wordCursor());
        CompletionChoices completions = CompletionChoices.of(CommandTable.ROOT, before, word);
        String flag = word.startsWith("-") ? word.substring(0, word.indexOf('=') + 1) : "";
        completions.choices().forEach(choice -> candidates.add(candidate(flag + choice.word(), choice.description())));
        if (KEY_COMMANDS.contains(completions.command().name()) && before.size() == 1 && !word.startsWith("-")) {
            keys(Octets.utf8(word), candidates);
        }
    }

    private static Candidate candidate(String value, String description) {
        return new Candidate(value, value, null, description.isEmpty() ? null : description, null, null, true);
    }

    private void keys(String prefix, List<Candidate> candidates) {
        try {
            GetResult reply = await(invocation
                    .client()
                    .kv()
                    .get(
                            Octets.toBytes(prefix),
                            GetOptions.DEFAULT
                                    .withPrefix()
                                    .withLimit(KEYS_MAX)
                                    .withKeysOnly()
                                    .withSerializable()));
            reply.pairs().forEach(pair -> candidates.add(new Candidate(Octets.text(Octets.of(pair.key())))));
        } catch (CliException e) {
            // No completions without a server. The next command reports the failure.
        }
    }

    @Override
    public void close() {
        try {
            terminal.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
