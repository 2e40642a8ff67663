package io.stele.gateway.v2;

import com.google.gson.stream.JsonWriter;
import io.stele.transport.JsonString;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/** Writes JSON with the escapes of Go's encoder, which no setting of Gson gives. The text can be taken in parts. */
final class GoJson {
    private final StringWriter text = new StringWriter(256);
    private final JsonWriter out = new JsonWriter(text);

    private interface Step {
        void run() throws IOException;
    }

    GoJson name(String name) {
        return write(() -> out.name(name));
    }

    GoJson value(String value) {
        return write(() -> out.jsonValue(JsonString.quotedForHtml(value)));
    }

    GoJson value(long value) {
        return write(() -> out.value(value));
    }

    GoJson value(boolean value) {
        return write(() -> out.value(value));
    }

    GoJson beginObject() {
        return write(out::beginObject);
    }

    GoJson endObject() {
        return write(out::endObject);
    }

    GoJson beginArray() {
        return write(out::beginArray);
    }

    GoJson endArray() {
        return write(out::endArray);
    }

    /** The length of the text that has not been taken. */
    int length() {
        return text.getBuffer().length();
    }

    /** Removes the text so far. */
    String take() {
        String taken = text.toString();
        text.getBuffer().setLength(0);
        text.getBuffer().trimToSize(); // no budget counts the heap that a paused reader would keep here
        return taken;
    }

    private GoJson write(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }
}
