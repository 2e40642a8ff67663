package io.stele.admin.host;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Properties;

/** Named values as text: a message of the join port, or the record of a token. Unknown names are ignored. */
public final class Fields {
    private final Properties values = new Properties();

    public static Fields parse(String text) throws IOException {
        Fields fields = new Fields();
        try {
            fields.values.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new IOException("malformed fields: " + e.getMessage(), e);
        }
        return fields;
    }

    public Fields with(String name, Object value) {
        values.setProperty(name, value.toString());
        return this;
    }

    /** Empty if it is absent. */
    public String text(String name) {
        return values.getProperty(name, "");
    }

    /** 0 if it is absent. */
    public long number(String name) throws IOException {
        try {
            return Long.parseLong(values.getProperty(name, "0"));
        } catch (NumberFormatException e) {
            throw new IOException("the field '" + name + "' is not a number", e);
        }
    }

    public boolean flag(String name) {
        return Boolean.parseBoolean(text(name));
    }

    String encode() throws IOException {
        StringWriter text = new StringWriter();
        values.store(text, null);
        return text.toString();
    }
}
