package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.TableFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.protocol.JsonText;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/** {@code stelectl top}: each endpoint's heaviest clients and key prefixes of the last 10 to 20 seconds. */
public final class TopCommand {
    private static final List<String> KINDS = List.of("users", "addresses", "prefixes");
    private static final List<String> TITLES = List.of("USER", "ADDRESS", "KEY PREFIX");
    private static final double SECOND_NS = 1e9;

    private record Row(String name, long requests, long bytes, long nodeNs) {}

    private final Map<String, List<Row>> rows = new HashMap<>();
    private long windowNs;

    private TopCommand() {}

    public static int run(Invocation invocation) {
        return run(
                invocation,
                endpoint -> await(invocation
                        .connection(List.of(endpoint))
                        .client()
                        .maintenance()
                        .diagnostics()));
    }

    /** {@code diagnostics} returns an endpoint's status page data. */
    static int run(Invocation invocation, UnaryOperator<String> diagnostics) {
        invocation.requireArguments(0, "top takes no arguments");
        long limit = invocation.number("limit");
        if (limit < 1) {
            throw Invocation.badArguments("--limit must be at least 1");
        }
        Comparator<Row> order =
                Comparator.comparingLong(measure(invocation.text("sort-by"))).reversed();
        boolean isJson = UsageCommand.isJson(invocation);
        JsonText json = new JsonText().beginList();
        for (String endpoint : invocation.endpoints()) {
            TopCommand top = parse(diagnostics.apply(endpoint), endpoint);
            top.rows.replaceAll(
                    (kind, all) -> all.stream().sorted(order).limit(limit).toList());
            if (isJson) {
                top.write(endpoint, json);
            } else {
                top.print(endpoint, invocation.console());
            }
        }
        if (isJson) {
            invocation.console().println(json.endList().toString());
        }
        return 0;
    }

    private static ToLongFunction<Row> measure(String name) {
        return switch (name) {
            case "time" -> Row::nodeNs;
            case "bytes" -> Row::bytes;
            case "requests" -> Row::requests;
            default ->
                throw Invocation.badArguments("--sort-by must be time, bytes or requests, not " + GoQuote.quote(name));
        };
    }

    private static TopCommand parse(String diagnostics, String endpoint) {
        try {
            if (JsonParser.parseString(diagnostics).getAsJsonObject().get("top") instanceof JsonObject top) {
                return parseTop(top);
            }
        } catch (JsonParseException | IllegalStateException e) {
            throw new CliException(
                    CliException.ERROR, "cannot read the response of " + endpoint + ": " + e.getMessage());
        }
        throw new CliException(CliException.ERROR, "the response of " + endpoint + " has no usage counts");
    }

    private static TopCommand parseTop(JsonObject json) {
        TopCommand top = new TopCommand();
        top.windowNs = number(json, "windowNs");
        for (String kind : KINDS) {
            if (json.get(kind) instanceof JsonArray all) {
                top.rows.put(
                        kind,
                        all.asList().stream()
                                .map(row -> parseRow(row.getAsJsonObject()))
                                .toList());
            }
        }
        return top;
    }

    private static Row parseRow(JsonObject row) {
        return new Row(
                row.get("name") instanceof JsonPrimitive name ? name.getAsString() : "",
                number(row, "requests"),
                number(row, "bytes"),
                number(row, "nodeNs"));
    }

    private static long number(JsonObject json, String name) {
        return json.get(name) instanceof JsonPrimitive value && value.isNumber() ? value.getAsLong() : 0;
    }

    private void print(String endpoint, Console console) {
        double seconds = windowNs / SECOND_NS;
        console.println(endpoint + ", last " + Math.round(seconds) + " s");
        for (int i = 0; i < KINDS.size(); i++) {
            new TableFormat(console)
                    .draw(
                            List.of(TITLES.get(i), "REQUESTS/S", "BYTES/S", "NODE TIME"),
                            rows.getOrDefault(KINDS.get(i), List.of()).stream()
                                    .map(row -> List.of(
                                            row.name,
                                            String.format(Locale.ROOT, "%.1f", row.requests / seconds),
                                            GoNumber.formatBytes(Math.round(row.bytes / seconds)),
                                            String.format(Locale.ROOT, "%.1f%%", 100.0 * row.nodeNs / windowNs)))
                                    .toList());
        }
    }

    private void write(String endpoint, JsonText json) {
        json.begin().text("endpoint", endpoint).number("window_ns", windowNs);
        for (String kind : KINDS) {
            json.beginList(kind);
            for (Row row : rows.getOrDefault(kind, List.of())) {
                boolean isQuoted = row.name.length() > 1 && row.name.startsWith("\"") && row.name.endsWith("\"");
                json.begin()
                        .text("name", isQuoted ? row.name.substring(1, row.name.length() - 1) : row.name)
                        .number("requests", row.requests)
                        .number("bytes", row.bytes)
                        .number("node_ns", row.nodeNs)
                        .end();
            }
            json.endList();
        }
        json.end();
    }
}
