import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Writes the rows of {@code MessageTable}. The build runs it with the schema and the source file to write. */
public final class GenerateMessageRows {
    private static final String SOURCE = """
            /* Generated from client-messages.xml by GenerateMessageRows. */
            package io.stele.protocol;

            import io.stele.protocol.MessageTable.Kind;
            import io.stele.protocol.MessageTable.Row;

            final class MessageRows {
                private MessageRows() {}

                static void fill(Row[] rows) {
            %s    }
            }
            """;

    /** The integer type of each enum and set. */
    private final Map<String, String> encodings = new HashMap<>();

    private final Set<String> setsWithTimings = new HashSet<>();

    private GenerateMessageRows(Element schema) {
        for (String kind : List.of("enum", "set")) {
            for (Element type : all(schema, kind)) {
                encodings.put(name(type), type.getAttribute("encodingType"));
                if (all(type, "choice").stream().anyMatch(choice -> name(choice).equals("timings"))) {
                    setsWithTimings.add(name(type));
                }
            }
        }
    }

    public static void main(String[] args) throws Exception {
        Element schema = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new File(args[0]))
                .getDocumentElement();
        GenerateMessageRows generator = new GenerateMessageRows(schema);
        StringBuilder rows = new StringBuilder();
        all(schema, "sbe:message").forEach(message -> rows.append(generator.row(message)));
        Path target = Path.of(args[1]);
        Files.createDirectories(target.getParent());
        Files.writeString(target, SOURCE.formatted(rows));
    }

    private String row(Element message) {
        int blockLengthMin = 0;
        int timingsOffset = -1;
        Map<String, Integer> offsets = new HashMap<>();
        for (Element field : all(message, "field")) {
            if (!field.hasAttribute("sinceVersion")) {
                String type = field.getAttribute("type");
                timingsOffset = setsWithTimings.contains(type) ? blockLengthMin : timingsOffset;
                offsets.put(name(field), blockLengthMin);
                blockLengthMin += integerLength(encodings.getOrDefault(type, type));
            }
        }
        return String.format(
                Locale.ROOT,
                "        rows[%s] = new Row(\"%s\", Kind.%s, %d, %d, %d, %d, %d);\n",
                message.getAttribute("id"),
                name(message),
                message.getAttribute("semanticType"),
                blockLengthMin,
                all(message, "data").size(),
                timingsOffset,
                offsets.getOrDefault("sessionId", -1),
                offsets.getOrDefault("sequence", -1));
    }

    /** Bytes of an SBE integer type such as {@code uint16}. */
    private static int integerLength(String type) {
        return Integer.parseInt(type.replaceFirst("u?int", "")) / Byte.SIZE;
    }

    private static String name(Element element) {
        return element.getAttribute("name");
    }

    private static List<Element> all(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        List<Element> elements = new ArrayList<>();
        for (int i = 0; i < nodes.getLength(); i++) {
            elements.add((Element) nodes.item(i));
        }
        return elements;
    }
}
