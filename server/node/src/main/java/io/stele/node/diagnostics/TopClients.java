package io.stele.node.diagnostics;

import com.google.gson.stream.JsonWriter;
import io.stele.node.queue.Accounts;
import io.stele.node.queue.Usage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/** The heaviest users, addresses and key prefixes, for the status page and {@code stelectl top}. */
final class TopClients {
    private TopClients() {}

    /** Users and prefixes are quoted and escaped. */
    static void write(JsonWriter out, Accounts accounts, long nowNs) throws IOException {
        out.name("top").beginObject();
        out.name("windowNs").value(accounts.windowNs(nowNs));
        rows(out, "users", accounts.topUsers(), RequestText::quote);
        rows(out, "addresses", accounts.topAddresses(), name -> name);
        rows(
                out,
                "prefixes",
                accounts.topPrefixes(),
                name -> RequestText.quote(name.getBytes(StandardCharsets.ISO_8859_1), name.length()));
        out.endObject();
    }

    private static void rows(JsonWriter out, String field, List<Usage.Row> rows, UnaryOperator<String> show)
            throws IOException {
        out.name(field).beginArray();
        for (Usage.Row row : rows) {
            out.beginObject();
            out.name("name").value(show.apply(row.name()));
            out.name("requests").value(row.requests());
            out.name("bytes").value(row.bytes());
            out.name("nodeNs").value(row.nodeNs());
            out.endObject();
        }
        out.endArray();
    }
}
