package io.stele.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class JsonStringTest {
    @Test
    void shouldEscapeQuotesAndControlCharacters() {
        assertEquals("\"\\\"\\\\\\n\\r\\t\\b\\f\\u0000\\u001f é<\"", JsonString.quoted("\"\\\n\r\t\b\f\0\37 é<"));
    }

    @Test
    void shouldEscapeMarkupForHtml() {
        assertEquals("\"\\u003c\\u003e\\u0026\\u2028é\"", JsonString.quotedForHtml("<>&" + (char) 0x2028 + "é"));
    }
}
