package io.stele.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Writes JSON with the escapes of Go's encoder, as etcdctl and etcd's v2 API do; no setting of Gson gives those. The
 * caller keeps the nesting right; `…IfSet` leaves out zero, as Go's omitempty.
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
        quote(name);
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
        quote(value);
        return this;
    }

    public JsonText textIfSet(String name, String value) {
        return value.isEmpty() ? this : text(name, value);
    }

    public JsonText text(String value) {
        separate();
        quote(value);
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

    /** {@code octets}: one character for each byte. */
    private void base64(String octets) {
        out.append('"')
                .append(Base64.getEncoder().encodeToString(octets.getBytes(ISO_8859_1)))
                .append('"');
    }

    private void quote(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                case '\b' -> out.append("\\b");
                case '\f' -> out.append("\\f");
                default -> {
                    if (c < ' ' || c == '<' || c == '>' || c == '&' || c == 0x2028 || c == 0x2029) {
                        out.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        out.append('"');
    }

    /** The length of the text that has not been taken. */
    public int length() {
        return out.length();
    }

    /** Removes the text so far. */
    public String take() {
        String taken = out.toString();
        out.setLength(0);
        out.trimToSize(); // no budget counts the heap that a paused reader would keep here
        return taken;
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
