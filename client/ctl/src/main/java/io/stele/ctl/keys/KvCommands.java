package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.FieldsFormat;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.format.SimpleFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.util.List;
import java.util.Locale;

/** The commands put, get, del and compaction. The first three also serve as transaction operations. */
public final class KvCommands {
    private static final long DELETE_WARNING_NS = 2_000_000_000L;
    private static final String BOTH_PREFIX_AND_FROM_KEY =
            "`--prefix` and `--from-key` cannot be set at the same time, choose one";
    private static final String PUT_NEEDS = "put command needs 1 argument and input from stdin or 2 arguments";

    private KvCommands() {}

    public static int put(Invocation invocation) {
        Op.Put operation = putOperation(invocation, !invocation.runner().inShell());
        OutputFormat format = invocation.format();
        format.put(await(invocation.client().kv().put(operation.key(), operation.value(), operation.options())));
        return 0;
    }

    static Op.Put putOperation(Invocation invocation, boolean valueFromInput) {
        List<String> arguments = invocation.arguments();
        boolean ignoreValue = invocation.flag("ignore-value");
        if (arguments.isEmpty()) {
            throw Invocation.badArguments(PUT_NEEDS);
        }
        if (ignoreValue && arguments.size() > 1) {
            throw Invocation.badArguments("put command needs only 1 argument when 'ignore-value' is set");
        }
        String value = "";
        if (!ignoreValue) {
            boolean given = arguments.size() > 1;
            value = given
                    ? arguments.get(1)
                    : valueFromInput ? invocation.console().readAll() : "";
            if (!given && value.isEmpty()) {
                throw Invocation.badArguments(PUT_NEEDS);
            }
        }
        long lease;
        try {
            lease = GoNumber.parseLong(invocation.text("lease"), 16);
        } catch (IllegalArgumentException e) {
            throw Invocation.badArguments("bad lease ID (" + e.getMessage() + "), expecting ID in Hex");
        }
        return new Op.Put(
                Octets.toBytes(arguments.get(0)),
                Octets.toBytes(value),
                new PutOptions(lease, invocation.flag("prev-kv"), ignoreValue, invocation.flag("ignore-lease")));
    }

    public static int get(Invocation invocation) {
        Op.Get operation = rangeOperation(invocation);
        boolean valuesOnly = invocation.flag("print-value-only");
        OutputFormat format = invocation.format(valuesOnly);
        boolean countOnly = invocation.flag("count-only");
        if (countOnly && invocation.line().given("selector") == null && !(format instanceof FieldsFormat)) {
            throw Invocation.badArguments("--count-only is only for `--write-out=fields`");
        }
        if (valuesOnly && !(format instanceof SimpleFormat)) {
            throw Invocation.badArguments("print-value-only is only for `--write-out=simple`");
        }
        if (format instanceof SimpleFormat simple && !countOnly) {
            invocation.connection().stream(operation.key(), operation.options(), simple::pair);
            return 0;
        }
        GetResult result = await(invocation.client().kv().get(operation.key(), operation.options()));
        if (format instanceof SimpleFormat) {
            invocation.console().println(String.valueOf(result.count()));
        } else {
            format.range(result);
        }
        return 0;
    }

    static Op.Get rangeOperation(Invocation invocation) {
        if (invocation.arguments().isEmpty()) {
            throw Invocation.badArguments(
                    "get command needs one argument as key and an optional argument as range_end");
        }
        boolean keysOnly = invocation.flag("keys-only");
        boolean countOnly = invocation.flag("count-only");
        if (invocation.flag("prefix") && invocation.flag("from-key")) {
            throw Invocation.badArguments(BOTH_PREFIX_AND_FROM_KEY);
        }
        if (keysOnly && countOnly) {
            throw Invocation.badArguments(
                    "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        }
        boolean serializable = switch (invocation.text("consistency")) {
            case "l" -> false;
            case "s" -> true;
            default ->
                throw new CliException(
                        CliException.BAD_FEATURE,
                        "unknown consistency flag " + GoQuote.quote(invocation.text("consistency")));
        };
        String[] span = span(invocation);
        SortOrder order = order(invocation.text("order"));
        SortTarget target = target(invocation.text("sort-by"));
        long minCreate = revision(invocation, "min-create-rev");
        long maxCreate = revision(invocation, "max-create-rev");
        long minMod = revision(invocation, "min-mod-rev");
        long maxMod = revision(invocation, "max-mod-rev");
        checkBounds("Create", minCreate, maxCreate);
        checkBounds("Mod", minMod, maxMod);
        GetOptions options = GetOptions.DEFAULT
                .withRange(Octets.toBytes(span[1]))
                .withRevision(revision(invocation, "rev"))
                .withLimit(invocation.number("limit"))
                .withSort(target, order)
                .withCreateRevisions(minCreate, maxCreate)
                .withModRevisions(minMod, maxMod);
        options = keysOnly ? options.withKeysOnly() : options;
        options = countOnly ? options.withCountOnly() : options;
        options = serializable ? options.withSerializable() : options;
        String selector = invocation.line().given("selector");
        if (selector != null) {
            checkSelectable(target, order, (minCreate | maxCreate | minMod | maxMod) != 0);
            options = options.withSelector(Octets.text(selector));
        }
        return new Op.Get(Octets.toBytes(span[0]), options);
    }

    private static long revision(Invocation invocation, String flag) {
        return Math.max(0, invocation.number(flag));
    }

    private static void checkSelectable(SortTarget target, SortOrder order, boolean hasBounds) {
        if (target != SortTarget.KEY || order == SortOrder.DESCEND) {
            throw Invocation.badArguments(
                    "`--selector` returns keys in ascending order; drop `--sort-by` and `--order`");
        }
        if (hasBounds) {
            throw Invocation.badArguments("`--selector` cannot be combined with minimum or maximum revisions");
        }
    }

    private static SortOrder order(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "" -> SortOrder.NONE;
            case "ASCEND" -> SortOrder.ASCEND;
            case "DESCEND" -> SortOrder.DESCEND;
            default -> throw new CliException(CliException.BAD_FEATURE, "bad sort order " + name);
        };
    }

    private static SortTarget target(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "", "KEY" -> SortTarget.KEY;
            case "CREATE" -> SortTarget.CREATE;
            case "MODIFY" -> SortTarget.MOD;
            case "VALUE" -> SortTarget.VALUE;
            case "VERSION" -> SortTarget.VERSION;
            default -> throw new CliException(CliException.BAD_FEATURE, "bad sort target " + name);
        };
    }

    private static void checkBounds(String kind, long min, long max) {
        if (max > 0 && min > max) {
            throw new CliException(
                    CliException.BAD_FEATURE,
                    "getMin" + kind + "Rev(=" + min + ") > getMax" + kind + "Rev(=" + max + ")");
        }
    }

    /** The key and range end for a single key, an explicit range, a prefix, or an open end. */
    private static String[] span(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        String key = arguments.get(0);
        boolean prefix = invocation.flag("prefix");
        boolean fromKey = invocation.flag("from-key");
        if (arguments.size() > 1) {
            if (prefix || fromKey) {
                throw Invocation.badArguments(
                        "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
            }
            return new String[] {key, arguments.get(1)};
        }
        if (!prefix && !fromKey) {
            return new String[] {key, ""};
        }
        if (key.isEmpty()) {
            return new String[] {Octets.NO_END, Octets.NO_END};
        }
        return new String[] {key, prefix ? Octets.prefixEnd(key) : Octets.NO_END};
    }

    public static int del(Invocation invocation) {
        Op.Delete operation = deleteOperation(invocation);
        OutputFormat format = invocation.format();
        if (invocation.arguments().size() > 1 && !invocation.flag("range")) {
            invocation
                    .console()
                    .complain("Warning: Keys between "
                            + GoQuote.quote(invocation.arguments().get(0)) + " and "
                            + GoQuote.quote(invocation.arguments().get(1))
                            + " will be deleted. Please interrupt the command within next 2 seconds to cancel."
                            + " You can provide `--range` flag to avoid the delay.");
            invocation.runner().context().pause().forNs(DELETE_WARNING_NS);
        }
        format.delete(await(invocation.client().kv().delete(operation.key(), operation.options())));
        return 0;
    }

    static Op.Delete deleteOperation(Invocation invocation) {
        if (invocation.arguments().isEmpty() || invocation.arguments().size() > 2) {
            throw Invocation.badArguments(
                    "del command needs one argument as key and an optional argument as range_end");
        }
        if (invocation.flag("prefix") && invocation.flag("from-key")) {
            throw Invocation.badArguments(BOTH_PREFIX_AND_FROM_KEY);
        }
        String[] span = span(invocation);
        DeleteOptions options = DeleteOptions.DEFAULT.withRange(Octets.toBytes(span[1]));
        return new Op.Delete(Octets.toBytes(span[0]), invocation.flag("prev-kv") ? options.withPrevious() : options);
    }

    public static int compaction(Invocation invocation) {
        invocation.requireArguments(1, "compaction command needs 1 argument");
        long revision;
        try {
            revision = GoNumber.parseLong(invocation.arguments().get(0), 10);
        } catch (IllegalArgumentException e) {
            throw new CliException(CliException.ERROR, e.getMessage());
        }
        await(invocation.client().kv().compact(revision, invocation.flag("physical")));
        invocation.console().println("compacted revision " + revision);
        return 0;
    }
}
