package io.stele.perf.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonSyntaxException;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The JSON of all reports. An absent part is null, and a number that JSON lacks is a string, such as "Infinity". */
final class ReportJson {
    private static final Gson GSON = new GsonBuilder()
            .setStrictness(Strictness.STRICT)
            .setPrettyPrinting()
            .serializeNulls()
            .disableHtmlEscaping()
            .registerTypeAdapter(double.class, new Doubles())
            .registerTypeAdapter(Double.class, new Doubles().nullSafe())
            .create();

    private static final class Doubles extends TypeAdapter<Double> {
        @Override
        public void write(JsonWriter out, Double value) throws IOException {
            if (Double.isFinite(value)) {
                out.value(value);
            } else {
                out.value(value.toString());
            }
        }

        @Override
        public Double read(JsonReader in) throws IOException {
            try {
                return Double.valueOf(in.nextString());
            } catch (NumberFormatException e) {
                throw new JsonSyntaxException("expected a number at " + in.getPreviousPath(), e);
            }
        }
    }

    private ReportJson() {}

    static String line(Object report) {
        return GSON.toJsonTree(report).toString();
    }

    static void write(Path file, Object report) throws IOException {
        Files.writeString(file, GSON.toJson(report) + "\n");
    }

    /** Null for an empty file. Ignores unknown fields. */
    static <T> T read(Path file, Class<T> type) throws IOException {
        return GSON.fromJson(Files.readString(file), type);
    }
}
