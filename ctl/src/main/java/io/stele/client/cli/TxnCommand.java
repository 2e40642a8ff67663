package io.stele.client.cli;

import java.util.ArrayList;
import java.util.List;

/*
 * txn: three sections of lines, each ended by an empty one: comparisons, operations if they hold, operations if not.
 *
 *     mod("k") > "0"
 *
 *     put k "overwritten"
 *
 *     put k "created"
 *
 * All three are read before any is parsed, or after an error a shell would run the remaining lines as commands.
 */
final class TxnCommand {
    private TxnCommand() {}

    static int run(Invocation invocation) {
        if (!invocation.session().inShell()) {
            check(invocation); // before the user types any lines
        }
        List<String> compares = section(invocation, "compares:");
        List<String> success = section(invocation, "success requests (get, put, del):");
        List<String> failure = section(invocation, "failure requests (get, put, del):");
        OutputFormat format = check(invocation);
        List<Comparison> comparisons = new ArrayList<>();
        for (String line : compares) {
            comparisons.add(Comparison.parse(line));
        }
        format.txn(
                invocation.store().txn(comparisons, operations(invocation, success), operations(invocation, failure)));
        return 0;
    }

    private static OutputFormat check(Invocation invocation) {
        if (!invocation.arguments().isEmpty()) {
            throw Invocation.badArguments("txn command does not accept argument");
        }
        return invocation.format();
    }

    private static List<Operation> operations(Invocation invocation, List<String> lines) {
        List<Operation> operations = new ArrayList<>();
        for (String line : lines) {
            operations.add(operation(invocation, line));
        }
        return operations;
    }

    private static List<String> section(Invocation invocation, String title) {
        if (invocation.flag("interactive")) {
            invocation.console().println(title);
            invocation.console().flush();
        }
        List<String> lines = new ArrayList<>();
        while (true) {
            String line = invocation.session().lines().next("... ");
            if (line == null) {
                throw new CliException(
                        CliException.INVALID_INPUT,
                        "EOF: a transaction has three sections, each ended by an empty line");
            }
            String trimmed = Words.trim(line);
            if (trimmed.isEmpty()) {
                return lines;
            }
            lines.add(trimmed);
        }
    }

    private static Operation operation(Invocation invocation, String line) {
        List<String> words = Words.split(line);
        if (words.size() < 2) {
            throw new CliException(CliException.INVALID_INPUT, "invalid txn request: " + line);
        }
        Invocation part;
        try {
            part = new Invocation(invocation.session(), CommandLine.parse(CommandTable.ROOT, words));
        } catch (CliException e) {
            throw new CliException(CliException.INVALID_INPUT, "invalid txn request: " + line + "; " + reason(e));
        }
        if (part.line().given("selector") != null) {
            throw new CliException(
                    CliException.INVALID_INPUT,
                    "invalid txn request: " + line + "; --selector cannot be used in a transaction");
        }
        return switch (part.line().command().name()) {
            case "put" -> KvCommands.putOperation(part, false);
            case "get" -> KvCommands.rangeOperation(part);
            case "del" -> KvCommands.deleteOperation(part);
            default ->
                throw new CliException(
                        CliException.INVALID_INPUT, "invalid txn request: " + line + "; use put, get or del");
        };
    }

    private static String reason(CliException e) {
        String text = e.getMessage();
        int end = text.indexOf('\n');
        return end < 0 ? text : text.substring(0, end);
    }
}
