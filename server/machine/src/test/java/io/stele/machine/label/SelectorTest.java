package io.stele.machine.label;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.ParserFuzz;
import io.stele.protocol.codec.LabelFormat;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SelectorTest {
    private final Labels labels = new Labels();

    SelectorTest() {
        byte[] json = ("{'app':'web','tier':'a','empty':'','in':'notin','example.com/Team':'x.y_z','n':'10','neg':'-3',"
                        + "'plus':'+7','huge':'9223372036854775808','min':'-9223372036854775808','sign':'-'}")
                .replace('\'', '"')
                .getBytes(UTF_8);
        LabelSource source = new LabelSource(LabelFormat.JSON, new byte[0]);
        assertTrue(new LabelExtractor().extract(source, new UnsafeBuffer(json), 0, json.length, labels));
    }

    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        new ParserFuzz(InvalidSelectorException.class, input -> {
                    var unused = Selector.parse(new UnsafeBuffer(input), 0, input.length)
                            .matches(labels);
                })
                .check(
                        ParserFuzz.utf8("app=web,tier in (a, b),!canary", "example.com/Team!=x.y_z,n>9"),
                        Selector.LENGTH_MAX);
    }

    @Test
    void shouldMatchAsKubernetesDoes() throws InvalidSelectorException {
        for (String holds : List.of(
                "",
                " \t",
                "app",
                "!canary",
                "app=web",
                "app == web",
                "app!=db",
                "canary!=x",
                "app!=",
                "empty=",
                "empty=,app",
                "app=web,tier in (a,b),!canary",
                "tier in(b, a)",
                "tier notin (b,c)",
                "canary notin (a)",
                "empty in ()",
                "empty in (a,,b)",
                "empty in (a,)",
                "in in (notin)",
                "in=notin",
                "example.com/Team=x.y_z",
                "n>9",
                "n<011",
                "neg<0",
                "plus>6",
                "min<0",
                "! canary")) {
            assertTrue(parse(holds).matches(labels), holds);
        }
        for (String fails : List.of(
                "canary",
                "!app",
                "app=Web",
                "app=",
                "canary=",
                "app!=web",
                "app=web,app=db",
                "tier in (b)",
                "tier in ()",
                "canary in ()",
                "tier notin (a)",
                "n>10",
                "n<10",
                "app>0",
                "app<1",
                "canary<1",
                "huge>0",
                "huge<1",
                "empty<1",
                "sign<1",
                "Team")) {
            assertFalse(parse(fails).matches(labels), fails);
        }
    }

    @Test
    void shouldNameTheCauseOfAnError() {
        assertCause("expected a label key, found the end", "app=web,");
        assertCause("expected a label key, found \"=\" at offset 0", "=web");
        assertCause("expected a comma or the end, found \"=\" at offset 4", "!app=web");
        assertCause("expected a comma or the end, found \"b\" at offset 6", "app=a b");
        assertCause("expected one of =, ==, !=, in, notin, > and <, found \"IN\" at offset 4", "app IN (a)");
        assertCause("expected an opening parenthesis, found \"a\"", "app in a");
        assertCause("expected a comma or a closing parenthesis, found the end", "app in (a,b");
        assertCause("need a 64-bit integer, not \"x\"", "n>x");
        assertCause("need a 64-bit integer, not \"\"", "n>=1");
        assertCause("the label value \"-1\" must", "n>-1");
        assertCause("the label value \"w\\xc3\\xa9\\x1bb\" must", "app=wé\u001bb");
        assertCause("at most 63", "app=" + "v".repeat(64));
        assertCause("the name in the label key \"a/b/c\"", "a/b/c");
        assertCause("the prefix of the label key \"Example.com/a\"", "Example.com/a");
        assertCause("the prefix of the label key", "/a");
        assertCause("the prefix of the label key", "a".repeat(254) + "/a");
        assertCause("longer than 16384 bytes", " ".repeat(Selector.LENGTH_MAX + 1));
        assertCause("more than 128 requirements", "a,".repeat(Selector.REQUIREMENTS_MAX) + "a");
        assertCause("more than 1024 values", "a in (" + "b,".repeat(Selector.VALUES_MAX) + "b)");
    }

    private static void assertCause(String cause, String selector) {
        String message = assertThrows(InvalidSelectorException.class, () -> parse(selector))
                .getMessage();
        assertTrue(message.contains(cause), message);
    }

    private static Selector parse(String text) throws InvalidSelectorException {
        byte[] bytes = text.getBytes(UTF_8);
        return Selector.parse(new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
