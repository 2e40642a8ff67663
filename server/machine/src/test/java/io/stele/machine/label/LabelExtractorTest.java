package io.stele.machine.label;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.stele.harness.ParserFuzz;
import io.stele.protocol.codec.LabelFormat;
import java.io.IOException;
import java.io.StringReader;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What these tests expect is the storage format: a change needs a new feature level. */
class LabelExtractorTest {
    private static final LabelSource KUBERNETES = new LabelSource(LabelFormat.KUBERNETES, new byte[0]);
    private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");

    private final LabelExtractor extractor = new LabelExtractor();
    private final Labels labels = new Labels();

    @Test
    void shouldTakeTheStringMembersAtThePointer() {
        assertEquals("{a=1, b=}", json("/m/l", " {'x':[1,{'l':2}],'m':{'l':{'b':'','n':3,'o':{},'a':'1'}}}\n"));
        assertEquals("{a=1}", json("", "{'a':'1'}"));
        assertEquals("{a=2}", json("/1/a~1b~0/", "[{},{'a/b~':{'':{'a':'2'}}}]"));
        assertEquals("{a=1}", json("/01", "{'01':{'a':'1'}}"));
        assertEquals("{}", json("/01", "[0,{'a':'1'}]"));
        assertEquals("{é€=😀\uFFFD/\n}", json("/l", "{'\\u006c':{'\\u00e9\\u20AC':'\\ud83d\\ude00\\ud83d\\/\\n'}}"));
    }

    @Test
    @Timeout(120)
    void shouldScanAnyInputAtLinearCost() throws Exception {
        byte[] json = "{'x':[1.5e3,{'y':[null]}],'metadata':{'labels':{'b':'\\u00e9\\n','a':'1','n':{}}}}"
                .replace('\'', '"')
                .getBytes(UTF_8);
        new ParserFuzz(null, input -> {
                    boolean isParsed = extractor.extract(KUBERNETES, new UnsafeBuffer(input), 0, input.length, labels);
                    assertTrue(isParsed || labels.count() == 0);
                })
                .check(List.of(json, pod("").toByteArray()), 2 << 20);
    }

    @Test
    void shouldLetTheLastOfTwoMembersCount() {
        assertEquals("{a=3}", json("", "{'b':'1','a':'2','a':'3','b':null}"));
        assertEquals("{b=2}", json("/l", "{'l':{'a':'1'},'l':7,'l':{'b':'2'}}"));
        assertEquals("{}", json("/m/l", "{'m':{'l':{'a':'1'}},'m':{}}"));
    }

    @Test
    void shouldTellMissingLabelsFromAnUnparsableValue() {
        for (String without : List.of("{}", "{'l':null}", "7", "[]", "'text'", "{'l':{}}")) {
            assertEquals("{}", json("/l", without), without);
        }
        for (String bad : List.of(
                "",
                " ",
                "{'l':[]}",
                "{'l':'a'}",
                "{'l':{'a':'1'}} x",
                "{'l':{'a':'1'},}",
                "{'l':{'a':'1'}",
                "\uFEFF{}",
                "{'l':{'a':'\t'}}",
                "{'l':{'a':'\\x'}}",
                "[01]",
                "[1.]",
                "[+1]",
                "[NaN]",
                "[1,]",
                "[}",
                "{'l':nul}")) {
            assertEquals("null", json("/l", bad), bad);
        }
    }

    @Test
    void shouldEndAtAnyDistanceFromTheEndOfTheWindow() {
        for (int length = JsonScanner.WINDOW_LENGTH - 40; length < JsonScanner.WINDOW_LENGTH + 10; length++) {
            String head = "{'l':{'a':'1'},'x':['" + "v".repeat(length);
            assertEquals("{a=1}", json("/l", head + "\\n',1]}"));
            for (String tail : List.of("", "\\", "\\u00", "'", "',", "',tr", "']", "\0']}", "'\0]}", "']}\0")) {
                assertEquals("null", json("/l", head + tail), length + tail);
            }
        }
    }

    @Test
    void shouldKeepItsLimits() {
        int arrays = JsonScanner.DEPTH_MAX - 1;
        assertEquals("{a=1}", json("", "{'a':'1','x':" + "[".repeat(arrays) + "]".repeat(arrays) + "}"));
        assertEquals("null", json("", "{'a':'1','x':" + "[".repeat(arrays + 1) + "]".repeat(arrays + 1) + "}"));
        assertEquals("{a=1}", json("", "{" + "'a':'1',".repeat(Labels.COUNT_MAX - 1) + "'a':'1'}"));
        assertEquals("null", json("", "{" + "'a':'1',".repeat(Labels.COUNT_MAX) + "'a':'1'}"));
        assertNotEquals("null", json("", "{'a':'" + "v".repeat(Labels.BYTES_MAX - 1) + "'}"));
        assertEquals("null", json("", "{'a':'" + "v".repeat(Labels.BYTES_MAX) + "'}"));
        assertEquals("{a=1}", json("/l", "{'" + "n".repeat(Labels.BYTES_MAX + 1) + "':1,'l':{'a':'1'}}"));
    }

    @Test
    @Tag("slow")
    void shouldAgreeWithGsonOnMutatedTexts() {
        String text = ("{'kind':'Pod','n':[-0.5e+3,10,true,false,null,{},[[]]],'metadata':{'name':'a long enough name',"
                        + " 'labels':{'tier':'a','app':'w\\u0065b\\\\','z':1,'b':'\\'q'}},'spec':{'labels':{'x':'y'}}}")
                .replace('\'', '"');
        String alphabet = "{}[]\",:\\ \n\tu0123456789.eE+-abtfn/";
        Random random = new Random(1);
        int parsed = 0;
        for (int i = 0; i < 20_000; i++) {
            StringBuilder mutant = new StringBuilder(text);
            for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
                int at = random.nextInt(mutant.length());
                String next = String.valueOf(alphabet.charAt(random.nextInt(alphabet.length())));
                mutant.replace(at, at + random.nextInt(3), random.nextBoolean() ? next : "");
            }
            // The scanner's window ends anywhere in the text.
            mutant.insert(0, " ".repeat(i % 4 == 0 ? JsonScanner.WINDOW_LENGTH - random.nextInt(text.length()) : 0));
            Map<String, String> expected = withGson(mutant.toString());
            assertEquals(expected, extract(KUBERNETES, mutant.toString().getBytes(UTF_8)), mutant::toString);
            parsed += expected == null ? 0 : 1;
        }
        assertTrue(parsed > 2000 && parsed < 18_000, parsed + " parsed");
    }

    @Test
    void shouldReadTheProtobufEncodingOfKubernetes() {
        assertEquals(Map.of("app", "web", "empty", ""), extract(KUBERNETES, pod("").toByteArray()));
        assertEquals(Map.of(), extract(KUBERNETES, MAGIC.toByteArray()));
        assertNull(extract(KUBERNETES, pod("gzip").toByteArray()));
        assertNull(extract(KUBERNETES, "k8s:enc:aescbc:v1:key:....".getBytes(UTF_8)));
        assertNull(extract(new LabelSource(LabelFormat.JSON, new byte[0]), pod("").toByteArray()));
    }

    @Test
    void shouldAgreeWithProtobufJavaOnMutatedMessages() {
        byte[] pod = pod("").toByteArray();
        Random random = new Random(2);
        int parsed = 0;
        for (int i = 0; i < 10_000; i++) {
            byte[] mutant =
                    Arrays.copyOf(pod, random.nextInt(8) == 0 ? 5 + random.nextInt(pod.length - 5) : pod.length);
            // Below 128, because protobuf-java cuts a varint that is too long for a tag or a length.
            mutant[MAGIC.size() + random.nextInt(mutant.length - MAGIC.size())] = (byte) random.nextInt(128);
            Map<String, String> expected = withProtobufJava(mutant);
            assertEquals(
                    expected, extract(KUBERNETES, mutant), () -> HexFormat.of().formatHex(mutant));
            parsed += expected == null ? 0 : 1;
        }
        assertTrue(parsed > 1000 && parsed < 9000, parsed + " parsed");
    }

    @Test
    void shouldRefuseLengthsAndVarintsThatOverflow() {
        for (String hex :
                List.of("12ffffffffffffffffff01", "12ffffffff0f", "1280808080808080808080", "08", "00", "0b0c")) {
            assertNull(extract(KUBERNETES, HexFormat.of().parseHex("6b387300" + hex)), hex);
        }
    }

    private String json(String pointer, String text) {
        LabelSource source = new LabelSource(LabelFormat.JSON, pointer.getBytes(UTF_8));
        return String.valueOf(extract(source, text.replace('\'', '"').getBytes(UTF_8)));
    }

    /** Null if the value is unparsable. The value lies between other bytes, as in a page. */
    private Map<String, String> extract(LabelSource source, byte[] value) {
        byte[] padded = new byte[value.length + 32];
        Arrays.fill(padded, (byte) '}');
        System.arraycopy(value, 0, padded, 3, value.length);
        boolean isParsed = extractor.extract(source, new UnsafeBuffer(padded), 3, value.length, labels);
        Map<String, String> found = new LinkedHashMap<>();
        for (int i = 0; i < labels.count(); i++) {
            int valueAt = labels.valueOffset(i);
            String name = new String(labels.bytes(), labels.nameOffset(i), valueAt - labels.nameOffset(i), UTF_8);
            assertNull(found.put(name, new String(labels.bytes(), valueAt, labels.endOffset(i) - valueAt, UTF_8)));
        }
        assertTrue(isParsed || found.isEmpty());
        return isParsed ? found : null;
    }

    private static Map<String, String> withGson(String text) {
        Object node;
        try (JsonReader in = new JsonReader(new StringReader(text))) {
            in.setStrictness(Strictness.STRICT);
            node = tree(in);
            if (in.peek() != JsonToken.END_DOCUMENT) {
                return null;
            }
        } catch (IOException e) {
            return null;
        }
        for (String token : List.of("metadata", "labels")) {
            node = node instanceof Map<?, ?> object ? object.get(token) : null;
        }
        Map<String, String> found = new TreeMap<>();
        if (node instanceof Map<?, ?> object) {
            object.forEach((name, value) ->
                    found.compute((String) name, (k, v) -> value instanceof String s ? s : null));
        }
        return node == null || node instanceof Map ? found : null;
    }

    private static Object tree(JsonReader in) throws IOException {
        JsonToken first = in.peek();
        switch (first) {
            case BEGIN_OBJECT -> {
                Map<String, Object> members = new TreeMap<>();
                in.beginObject();
                while (in.hasNext()) {
                    members.put(in.nextName(), tree(in));
                }
                in.endObject();
                return members;
            }
            case BEGIN_ARRAY -> {
                in.beginArray();
                while (in.hasNext()) {
                    tree(in);
                }
                in.endArray();
            }
            case STRING -> {
                return in.nextString();
            }
            default -> in.skipValue();
        }
        return first == JsonToken.NULL ? null : first;
    }

    private static Map<String, String> withProtobufJava(byte[] value) {
        try {
            UnknownFieldSet unknown = message(ByteString.copyFrom(value).substring(MAGIC.size()), 2, 3, 4);
            if (!last(unknown, 3).isEmpty() || !last(unknown, 4).isEmpty()) {
                return null;
            }
            Map<String, String> found = new TreeMap<>();
            for (ByteString metadata : message(last(unknown, 2), 1).getField(1).getLengthDelimitedList()) {
                for (ByteString label : message(metadata, 11).getField(11).getLengthDelimitedList()) {
                    UnknownFieldSet entry = message(label, 1, 2);
                    found.put(last(entry, 1).toStringUtf8(), last(entry, 2).toStringUtf8());
                }
            }
            return found;
        } catch (IOException e) {
            return null;
        }
    }

    private static UnknownFieldSet message(ByteString bytes, int... lengthDelimited) throws IOException {
        UnknownFieldSet fields = UnknownFieldSet.parseFrom(bytes);
        boolean isWrong = fields.asMap().values().stream()
                .anyMatch(field -> !field.getGroupList().isEmpty());
        for (int number : lengthDelimited) {
            UnknownFieldSet.Field field = fields.getField(number);
            isWrong |= field.getVarintList().size()
                            + field.getFixed32List().size()
                            + field.getFixed64List().size()
                    > 0;
        }
        if (isWrong) {
            throw new IOException("wrong wire type");
        }
        return fields;
    }

    private static ByteString last(UnknownFieldSet fields, int number) {
        List<ByteString> all = fields.getField(number).getLengthDelimitedList();
        return all.isEmpty() ? ByteString.EMPTY : all.get(all.size() - 1);
    }

    private static ByteString pod(String contentEncoding) {
        ByteString generation = ByteString.copyFrom(new byte[] {7 << 3, 5});
        ByteString metadata = field(1, "web-0")
                .concat(generation)
                .concat(field(11, field(1, "empty")))
                .concat(field(11, field(1, "app").concat(field(2, "web"))))
                .concat(field(12, field(1, "note").concat(field(2, "no label"))));
        return MAGIC.concat(field(1, field(1, "v1").concat(field(2, "Pod"))))
                .concat(field(2, field(1, metadata).concat(field(2, field(11, field(1, "spec"))))))
                .concat(field(3, contentEncoding))
                .concat(field(4, ""));
    }

    private static ByteString field(int number, String text) {
        return field(number, ByteString.copyFromUtf8(text));
    }

    private static ByteString field(int number, ByteString content) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, content)
                .build()
                .toByteString();
    }
}
