package io.stele.ctl.text;

import io.stele.transport.JsonString;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Writes JSON as Go's encoder does, into one octet string. The caller keeps the nesting right; `…IfSet` leaves out
 * zero, as Go's omitempty.
 */
public final class JsonText {
    private final StringBuilder out = new StringBuilder(256);
    private boolean comma;

    private void separate() {
        if (comma) {
            out.append(',');
        }
        comma = true;
    }

    private JsonText name(String name) {
        separate();
        out.append(JsonString.quotedForHtml(name));
        out.append(':');
        return this;
    }

    private JsonText open(char bracket) {
        out.append(bracket);
        comma = false;
        return this;
    }

    private JsonText close(char bracket) {
        out.append(bracket);
        comma = true;
        return this;
    }

    public JsonText begin() {
        separate();
        return open('{');
    }

    public JsonText begin(String name) {
        return name(name).open('{');
    }

    public JsonText end() {
        return close('}');
    }

    public JsonText beginList() {
        separate();
        return open('[');
    }

    public JsonText beginList(String name) {
        return name(name).open('[');
    }

    public JsonText endList() {
        return close(']');
    }

    /** An object whose fields come from the value; nothing if that is null. */
    public <T> JsonText objectIfSet(String name, T value, BiConsumer<JsonText, T> fields) {
        if (value != null) {
            fields.accept(begin(name), value);
            end();
        }
        return this;
    }

    /** A list with one object for each item. */
    public <T> JsonText objects(String name, List<T> items, BiConsumer<JsonText, T> fields) {
        beginList(name);
        for (T item : items) {
            fields.accept(begin(), item);
            end();
        }
        return endList();
    }

    public <T> JsonText objectsIfSet(String name, List<T> items, BiConsumer<JsonText, T> fields) {
        return items.isEmpty() ? this : objects(name, items, fields);
    }

    public JsonText number(String name, long value) {
        name(name);
        out.append(value);
        return this;
    }

    public JsonText numberIfSet(String name, long value) {
        return value == 0 ? this : number(name, value);
    }

    public JsonText unsignedIfSet(String name, long value) {
        if (value != 0) {
            name(name);
            out.append(Long.toUnsignedString(value));
        }
        return this;
    }

    public JsonText flag(String name, boolean value) {
        name(name);
        out.append(value);
        return this;
    }

    public JsonText flagIfSet(String name, boolean value) {
        return value ? flag(name, true) : this;
    }

    public JsonText nothing(String name) {
        name(name);
        out.append("null");
        return this;
    }

    public JsonText text(String name, String value) {
        name(name);
        out.append(JsonString.quotedForHtml(value));
        return this;
    }

    public JsonText textIfSet(String name, String value) {
        return value.isEmpty() ? this : text(name, value);
    }

    public JsonText text(String value) {
        separate();
        out.append(JsonString.quotedForHtml(value));
        return this;
    }

    public JsonText bytes(String octets) {
        separate();
        base64(octets);
        return this;
    }

    public JsonText bytesIfSet(String name, String octets) {
        if (!octets.isEmpty()) {
            name(name);
            base64(octets);
        }
        return this;
    }

    private void base64(String octets) {
        out.append('"')
                .append(Octets.of(Base64.getEncoder().encode(Octets.bytes(octets))))
                .append('"');
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
