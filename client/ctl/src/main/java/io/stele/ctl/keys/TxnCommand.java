package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.Compare;
import io.stele.client.DeleteResult;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.Op;
import io.stele.client.OpResult;
import io.stele.client.PutResult;
import io.stele.client.TxnResult;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * txn: three sections of lines, each ended by an empty one: comparisons, operations if they hold, operations if not.
 *
 * <pre>
 *     mod("k") &gt; "0"
 *
 *     put k "overwritten"
 *
 *     put k "created"
 * </pre>
 *
 * All three are read before any is parsed, or after an error a shell would run the remaining lines as commands.
 */
public final class TxnCommand {
    private TxnCommand() {}

    public static int run(Invocation invocation) {
        if (!invocation.runner().inShell()) {
            check(invocation); // before the user types any lines
        }
        List<String> compares = section(invocation, "compares:");
        List<String> success = section(invocation, "success requests (get, put, del):");
        List<String> failure = section(invocation, "failure requests (get, put, del):");
        OutputFormat format = check(invocation);
        List<Compare> comparisons = new ArrayList<>();
        for (String line : compares) {
            comparisons.add(Comparison.parse(line));
        }
        Op.Txn txn = new Op.Txn(comparisons, operations(invocation, success), operations(invocation, failure));
        format.txn(withInnerHeaders(await(invocation.client().kv().commit(txn))));
        return 0;
    }

    /** As in etcd, the headers of a transaction's parts carry only its revision. */
    private static TxnResult withInnerHeaders(TxnResult result) {
        Header inner = new Header(0, 0, result.header().revision(), 0);
        List<OpResult> parts = new ArrayList<>();
        for (OpResult part : result.results()) {
            if (part instanceof PutResult put) {
                parts.add(new PutResult(inner, put.previous()));
            } else if (part instanceof GetResult range) {
                parts.add(new GetResult(inner, range.pairs(), range.count(), range.more()));
            } else if (part instanceof DeleteResult delete) {
                parts.add(new DeleteResult(inner, delete.deleted(), delete.previous()));
            }
        }
        return new TxnResult(result.header(), result.succeeded(), parts);
    }

    private static OutputFormat check(Invocation invocation) {
        invocation.requireArguments(0, "txn command does not accept argument");
        return invocation.format();
    }

    private static List<Op> operations(Invocation invocation, List<String> lines) {
        List<Op> operations = new ArrayList<>();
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
            String line = invocation.runner().lines().next("... ");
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

    private static Op operation(Invocation invocation, String line) {
        List<String> words = Words.split(line);
        if (words.size() < 2) {
            throw new CliException(CliException.INVALID_INPUT, "invalid txn request: " + line);
        }
        Invocation part;
        try {
            part = new Invocation(invocation.runner(), CommandLine.parse(invocation.root(), words));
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
