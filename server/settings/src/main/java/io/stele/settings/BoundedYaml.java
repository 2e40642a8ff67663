package io.stele.settings;

import java.io.Reader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;
import org.yaml.snakeyaml.scanner.ScannerException;

/**
 * SnakeYAML's parser, with limits on the size that a document has once its aliases are expanded. So a caller can walk
 * the nodes as a tree. A document over a limit fails like one with a syntax error. Not for applications.
 */
public final class BoundedYaml extends ParserImpl {
    /** Of all values together. SnakeYAML has the same limit for the text. */
    private static final int CHARACTERS_MAX = 3 * 1024 * 1024;

    /** Of one value or comment. SnakeYAML takes quadratic time for a long word, and Java for a long number. */
    private static final int VALUE_LENGTH_MAX = 16 * 1024;

    private final Text text;
    private final int valuesMax;
    private final Deque<Part> open = new ArrayDeque<>();
    private final Map<String, Part> anchors = new HashMap<>();
    private long valueCount;
    private long characterCount;

    /** A value with all that it contains. */
    private final class Part {
        private long values = -valueCount;
        private long characters = -characterCount;
        private boolean hasEnded;

        void end() {
            values += valueCount;
            characters += characterCount;
            hasEnded = true;
        }
    }

    private static final class Text extends StreamReader {
        Text(Reader reader) {
            super(reader);
        }

        @Override
        public int peek(int index) {
            if (index > VALUE_LENGTH_MAX) {
                throw tooLong(getMark());
            }
            return super.peek(index);
        }
    }

    private BoundedYaml(Text text, int valuesMax, LoaderOptions options) {
        super(text, options);
        this.text = text;
        this.valuesMax = valuesMax;
    }

    /** Reads the documents of a text. Each name, single value, list and section counts towards {@code valuesMax}. */
    public static Composer composer(Reader text, int valuesMax) {
        LoaderOptions options = new LoaderOptions();
        return new Composer(new BoundedYaml(new Text(text), valuesMax, options), new Resolver(), options);
    }

    /** SnakeYAML does not check that the number of an escape is a code point. */
    @Override
    public Event peekEvent() {
        try {
            return super.peekEvent();
        } catch (NumberFormatException e) {
            throw refusal("a number is out of range: " + e.getMessage(), text.getMark());
        }
    }

    @Override
    public Event getEvent() {
        Event event = super.getEvent();
        if (event instanceof AliasEvent alias) {
            expand(alias);
        } else if (event instanceof NodeEvent node) {
            begin(node);
        } else if (event instanceof CollectionEndEvent) {
            open.pop().end();
        }
        if (valueCount > valuesMax || characterCount > CHARACTERS_MAX) {
            String limit = valueCount > valuesMax ? valuesMax + " values" : CHARACTERS_MAX + " characters";
            throw refusal("the file has more than " + limit + ", with its aliases expanded", event.getStartMark());
        }
        return event;
    }

    private void begin(NodeEvent node) {
        Part part = new Part();
        if (node.getAnchor() != null) {
            anchors.put(node.getAnchor(), part);
        }
        valueCount++;
        if (node instanceof ScalarEvent scalar) {
            if (scalar.getValue().length() > VALUE_LENGTH_MAX) {
                throw tooLong(scalar.getStartMark());
            }
            characterCount += scalar.getValue().length();
            part.end();
        } else {
            open.push(part);
        }
    }

    /** The composer reports an alias that has no anchor. */
    private void expand(AliasEvent alias) {
        Part part = anchors.get(alias.getAnchor());
        if (part != null) {
            if (!part.hasEnded) {
                throw refusal("an alias refers to a value that contains it", alias.getStartMark());
            }
            valueCount += part.values;
            characterCount += part.characters;
        }
    }

    private static ScannerException tooLong(Mark place) {
        return refusal("a value or comment is longer than " + VALUE_LENGTH_MAX + " characters", place);
    }

    private static ScannerException refusal(String problem, Mark place) {
        return new ScannerException(null, null, problem, place);
    }
}
