package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.FieldsFormat;
import io.stele.ctl.format.JsonFormat;
import io.stele.ctl.format.ListFormat;
import io.stele.ctl.format.TableFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import io.stele.protocol.JsonText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;

/**
 * {@code stelectl usage}: the live keys under a prefix, grouped by their next segments. Keys arrive in order, so a
 * group is complete when the next begins, and only the largest groups are kept.
 */
public final class UsageCommand {
    private static final Comparator<Group> SMALLEST_FIRST = Comparator.<Group>comparingLong(group -> group.bytes)
            .thenComparing(group -> group.name, Comparator.reverseOrder());

    private static final class Group {
        final String name;
        long keys;
        long bytes;

        Group(String name) {
            this.name = name;
        }

        void add(KeyValue pair) {
            keys++;
            bytes += pair.key().length() + pair.value().length();
        }
    }

    private final String prefix;
    private final String separator;
    private final long depth;
    private final long limit;
    private final PriorityQueue<Group> largest = new PriorityQueue<>(SMALLEST_FIRST);
    private final Group total;
    private Group current;
    private long groupCount;

    private UsageCommand(Invocation invocation) {
        if (invocation.arguments().size() > 1) {
            throw Invocation.badArguments("usage takes at most one prefix");
        }
        prefix = invocation.arguments().isEmpty() ? "" : invocation.arguments().get(0);
        separator = invocation.text("separator");
        depth = invocation.number("depth");
        limit = invocation.number("limit");
        if (depth < 0 || limit < 0 || separator.isEmpty()) {
            throw Invocation.badArguments(
                    "--depth and --limit must not be negative, and --separator must not be empty");
        }
        total = new Group(prefix);
    }

    public static int run(Invocation invocation) {
        UsageCommand usage = new UsageCommand(invocation);
        boolean isJson = isJson(invocation);
        Connection connection = invocation.connection();
        await(connection.client().maintenance().diagnostics()); // refused without root
        connection.stream(Octets.toBytes(usage.prefix), GetOptions.DEFAULT.withPrefix(), usage::add);
        usage.endGroup();
        List<Group> groups =
                usage.largest.stream().sorted(SMALLEST_FIRST.reversed()).toList();
        if (isJson) {
            usage.printJson(groups, invocation.console());
        } else {
            usage.printTable(groups, invocation.console());
        }
        return 0;
    }

    /** Whether the output is JSON rather than a table. */
    static boolean isJson(Invocation invocation) {
        ListFormat format = invocation.anyFormat();
        if (format instanceof FieldsFormat) {
            throw new CliException(CliException.BAD_FEATURE, "this command has no fields format; use table or json");
        }
        return format instanceof JsonFormat;
    }

    private void add(KeyValue pair) {
        String name = groupOf(Octets.of(pair.key()));
        if (current == null || !current.name.equals(name)) {
            endGroup();
            current = new Group(name);
        }
        current.add(pair);
        total.add(pair);
    }

    /** A separator right after the prefix begins the first segment. A key with fewer segments is its own group. */
    private String groupOf(String key) {
        int end = prefix.length();
        for (long segment = 0; segment < depth; segment++) {
            int at = key.indexOf(separator, segment == 0 ? end + 1 : end);
            if (at < 0) {
                return key;
            }
            end = at + separator.length();
        }
        return key.substring(0, end);
    }

    private void endGroup() {
        if (current != null) {
            groupCount++;
            largest.add(current);
            if (limit > 0 && largest.size() > limit) {
                largest.poll();
            }
        }
    }

    private void printTable(List<Group> groups, Console console) {
        new TableFormat(console)
                .draw(
                        List.of("PREFIX", "KEYS", "SIZE", "SHARE"),
                        groups.stream()
                                .map(group -> List.of(
                                        GoQuote.quote(group.name),
                                        String.valueOf(group.keys),
                                        GoNumber.formatBytes(group.bytes),
                                        String.format(Locale.ROOT, "%.1f%%", 100.0 * group.bytes / total.bytes)))
                                .toList());
        console.println(total.keys + " keys, " + GoNumber.formatBytes(total.bytes) + " without history"
                + (groupCount > groups.size()
                        ? "; " + (groupCount - groups.size()) + " smaller rows are not shown"
                        : ""));
    }

    private void printJson(List<Group> groups, Console console) {
        JsonText json = new JsonText()
                .begin()
                .number("keys", total.keys)
                .number("bytes", total.bytes)
                .beginList("groups");
        for (Group group : groups) {
            json.begin()
                    .text("prefix", group.name)
                    .number("keys", group.keys)
                    .number("bytes", group.bytes)
                    .end();
        }
        console.println(json.endList().end().toString());
    }
}
