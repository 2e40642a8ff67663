package io.stele.ctl;

import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/*
 * A recorded script: commands and their outcomes.
 *
 *     # comment
 *     @ NAME=value           environment of the command that follows, STELECTL_ left out
 *     < line                 line of its standard input; <q "quoted" in Go's quotes, without an end of line
 *     $ put k "v w"          the command, split as by stelectl shell
 *     > line                 line of standard output; >q "quoted" where it is not plain
 *     ! line                 line of standard error
 *     ? 128                  exit code, where it is not 0
 *
 * The outcomes were recorded from etcdctl (see ScriptRecorder). "#= why" before a command says that ours is meant to
 * differ: that outcome is written by hand, and a recorder leaves it alone. {L1} stands for the first lease granted in
 * hexadecimal, {D1} in decimal. All of it is kept as octets.
 */
final class Script {
    /** One command. {@code marks} are its comment lines, unchanged. */
    static final class Step {
        final List<String> marks = new ArrayList<>();
        final List<String> environment = new ArrayList<>();
        final StringBuilder input = new StringBuilder();
        String command = "";
        Outcome outcome = new Outcome();

        boolean isOurs() {
            return marks.stream().anyMatch(mark -> mark.startsWith("#="));
        }
    }

    /** A command's output lines and exit code. */
    static final class Outcome {
        final List<String> output = new ArrayList<>();
        final List<String> errors = new ArrayList<>();
        int exitCode;

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder();
            output.forEach(line -> text.append(printed('>', line)).append('\n'));
            errors.forEach(line -> text.append(printed('!', line)).append('\n'));
            return exitCode == 0
                    ? text.toString()
                    : text.append("? ").append(exitCode).append('\n').toString();
        }
    }

    /** The leases that a run has granted, and their placeholders. */
    static final class Leases {
        private static final Pattern LEASE =
                Pattern.compile("lease ([0-9a-f]{16}) granted|\"ID\":(\\d{10,})|\"ID\" : (\\d{10,})");

        private final List<Long> leases = new ArrayList<>();

        void find(Outcome outcome) {
            for (String line : outcome.output) {
                Matcher matcher = LEASE.matcher(line);
                if (matcher.find()) {
                    long id = matcher.group(1) != null
                            ? Long.parseLong(matcher.group(1), 16)
                            : Long.parseLong(matcher.group(2) != null ? matcher.group(2) : matcher.group(3));
                    if (!leases.contains(id)) {
                        leases.add(id);
                    }
                }
            }
        }

        String fill(String text) {
            String result = text;
            for (int i = 0; i < leases.size(); i++) {
                result = result.replace("{L" + (i + 1) + "}", GoNumber.hex16(leases.get(i)));
            }
            return result;
        }

        String hide(String text) {
            String result = text;
            for (int i = 0; i < leases.size(); i++) {
                result = result.replace(GoNumber.hex16(leases.get(i)), "{L" + (i + 1) + "}")
                        .replace(String.valueOf(leases.get(i)), "{D" + (i + 1) + "}");
            }
            return result;
        }
    }

    final List<Step> steps = new ArrayList<>();

    static Script read(Path file) throws IOException {
        Script script = new Script();
        Step step = null;
        for (String line : lines(Octets.of(Files.readAllBytes(file)))) {
            if (line.isEmpty()) {
                continue;
            }
            boolean before = "#@<$".indexOf(line.charAt(0)) >= 0;
            if (step == null || (before && !step.command.isEmpty())) {
                step = new Step();
                script.steps.add(step);
            }
            take(step, line);
        }
        return script;
    }

    private static void take(Step step, String line) {
        String rest = line.length() < 2 ? "" : line.substring(2);
        switch (line.charAt(0)) {
            case '#' -> step.marks.add(line);
            case '@' -> step.environment.add(rest);
            case '<' -> step.input.append(line.startsWith("<q ") ? GoQuote.unquote(line.substring(3)) : rest + "\n");
            case '$' -> step.command = rest;
            case '>', '!' -> {
                String text = line.startsWith("q ", 1) ? GoQuote.unquote(line.substring(3)) : rest;
                (line.charAt(0) == '>' ? step.outcome.output : step.outcome.errors).add(text);
            }
            case '?' -> step.outcome.exitCode = Integer.parseInt(rest);
            default -> throw new IllegalArgumentException("not a line of a script: " + line);
        }
    }

    private static String printed(char kind, String octets) {
        boolean plain = true;
        for (int i = 0; i < octets.length(); i++) {
            plain &= octets.charAt(i) >= ' ' && octets.charAt(i) < 0x7f;
        }
        return plain ? (kind + " " + octets).stripTrailing() : kind + "q " + GoQuote.quote(octets);
    }

    /** Splits output into lines. Text after the last line end counts as one more. */
    static List<String> lines(String octets) {
        List<String> lines = new ArrayList<>(List.of(octets.split("\n", -1)));
        if (lines.get(lines.size() - 1).isEmpty()) {
            lines.remove(lines.size() - 1);
        }
        return lines;
    }
}
