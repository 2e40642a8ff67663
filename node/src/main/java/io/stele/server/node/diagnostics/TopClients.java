package io.stele.server.node.diagnostics;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.stele.server.node.usage.Accounts;
import io.stele.server.node.usage.Usage;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/** The heaviest users, addresses and key prefixes, for the status page and {@code stelectl top}. */
final class TopClients {
    private static final JsonFactory JSON = new JsonFactory();

    private TopClients() {}

    /** Adds the field "top" to a JSON object that has other fields. Users and prefixes are quoted and escaped. */
    static String addTo(String object, Accounts accounts, long nowNs) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.writeStartObject();
            out.writeNumberField("windowNs", accounts.windowNs(nowNs));
            rows(out, "users", accounts.topUsers(), RequestText::quote);
            rows(out, "addresses", accounts.topAddresses(), name -> name);
            rows(
                    out,
                    "prefixes",
                    accounts.topPrefixes(),
                    name -> RequestText.quote(name.getBytes(StandardCharsets.ISO_8859_1), name.length()));
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return object.substring(0, object.lastIndexOf('}')) + ",\"top\":" + text + '}';
    }

    private static void rows(JsonGenerator out, String field, List<Usage.Row> rows, UnaryOperator<String> show)
            throws IOException {
        out.writeArrayFieldStart(field);
        for (Usage.Row row : rows) {
            out.writeStartObject();
            out.writeStringField("name", show.apply(row.name()));
            out.writeNumberField("requests", row.requests());
            out.writeNumberField("bytes", row.bytes());
            out.writeNumberField("nodeNs", row.nodeNs());
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
