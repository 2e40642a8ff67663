package io.stele.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;

/**
 * A start tag of {@code client-messages.xml}. The file is scanned directly because loading an XML parser would slow the
 * start of every command; a test compares the result with a real parser's and with the generated codecs.
 */
record SchemaTag(String text) {
    private static final String RESOURCE = "client-messages.xml";
    private static final String OWN_PACKAGE = "package=\"io.stele.protocol.codec\"";

    /** The schema's tags in document order. */
    static List<SchemaTag> readAll() {
        String schema = schema();
        List<SchemaTag> tags = new ArrayList<>();
        int start = schema.indexOf('<');
        while (start >= 0) {
            int end = schema.startsWith("<!--", start) ? schema.indexOf("-->", start) : schema.indexOf('>', start);
            tags.add(new SchemaTag(schema.substring(start + 1, end)));
            start = schema.indexOf('<', end);
        }
        return tags;
    }

    String element() {
        int end = text.indexOf(' ');
        return end < 0 ? text : text.substring(0, end);
    }

    /** The attribute's value; empty if the tag does not have it. */
    String attribute(String name) {
        int at = text.indexOf(name.concat("=\""));
        if (at < 0) {
            return "";
        }
        int start = at + name.length() + 2;
        return text.substring(start, text.indexOf('"', start));
    }

    /** An application may have a resource of the same name on its class path. */
    private static String schema() {
        try {
            Enumeration<URL> candidates = SchemaTag.class.getClassLoader().getResources(RESOURCE);
            while (candidates.hasMoreElements()) {
                try (InputStream in = candidates.nextElement().openStream()) {
                    String schema = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
                    if (schema.contains(OWN_PACKAGE)) {
                        return schema;
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + RESOURCE + " from the class path", e);
        }
        throw new IllegalStateException(RESOURCE + " of stele-protocol is not on the class path");
    }
}
