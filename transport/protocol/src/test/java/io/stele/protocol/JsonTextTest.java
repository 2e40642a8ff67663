package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class JsonTextTest {
    @Test
    void shouldEscapeAsGoDoes() {
        assertEquals(
                "\"\\\"\\\\\\n\\r\\t\\b\\f\\u0000\\u001f é=\\u003c\\u003e\\u0026\\u2028\"",
                new JsonText().text("\"\\\n\r\t\b\f\0\37 é=<>&" + (char) 0x2028).toString());
    }

    @Test
    void shouldGoOnAfterAPartIsTaken() {
        JsonText json = new JsonText().begin().number("a", 1);
        assertEquals("{\"a\":1", json.take());
        assertEquals(",\"b\":true}", json.flag("b", true).end().take());
    }
}
