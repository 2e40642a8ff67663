package io.stele.machine.label;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Takes the string members of the object at a JSON pointer as labels. The whole text must be valid. Of members with the
 * same name the last one counts. A pointer that leads to nothing or to null means no labels.
 *
 * <p>It recurses along the pointer only, whose length is bounded.
 */
final class JsonLabels {
    private final UnsafeBuffer text;
    private final JsonScanner scanner;
    private final Labels memberName = new Labels();
    private LabelSource source;
    private Labels labels;
    private boolean isWrongType;

    JsonLabels(UnsafeBuffer text) {
        this.text = text;
        scanner = new JsonScanner(text);
    }

    boolean read(LabelSource from, Labels into) {
        source = from;
        labels = into;
        scanner.reset();
        return follow(scanner.whitespace(0), 0) == text.capacity() && !isWrongType;
    }

    /** Reads the value that the pointer's first {@code level} tokens name, and the whitespace after it. */
    private int follow(int at, int level) {
        labels.clear();
        int first = scanner.peek(at);
        boolean isTarget = level == source.tokenCount();
        isWrongType = isTarget && first != '{' && first != 'n';
        if (first == '{') {
            return object(at, level);
        }
        return first == '[' && !isTarget ? array(at, level) : scanner.value(at, level);
    }

    private int object(int from, int level) {
        int at = scanner.whitespace(from + 1);
        if (scanner.peek(at) != '}') {
            at = member(at, level);
            while (scanner.peek(at) == ',') {
                at = member(scanner.whitespace(at + 1), level);
            }
        }
        return scanner.mark(at, '}');
    }

    private int member(int nameAt, int level) {
        int valueAt = scanner.mark(scanner.string(nameAt), ':');
        if (valueAt == JsonScanner.BAD) {
            return valueAt;
        }
        if (level == source.tokenCount()) {
            return label(nameAt, valueAt, level);
        }
        memberName.clear();
        scanner.decodeString(nameAt, memberName);
        return memberName.isText(source.token(level)) ? follow(valueAt, level + 1) : scanner.value(valueAt, level + 1);
    }

    private int label(int nameAt, int valueAt, int level) {
        int end = scanner.value(valueAt, level + 1);
        if (end != JsonScanner.BAD) {
            scanner.decodeString(nameAt, labels);
            labels.endName();
            boolean isString = scanner.peek(valueAt) == '"';
            if (isString) {
                scanner.decodeString(valueAt, labels);
            }
            labels.endLabel(isString);
        }
        return end;
    }

    private int array(int from, int level) {
        int at = scanner.whitespace(from + 1);
        if (scanner.peek(at) != ']') {
            at = element(at, 0, level);
            for (int index = 1; scanner.peek(at) == ','; index++) {
                at = element(scanner.whitespace(at + 1), index, level);
            }
        }
        return scanner.mark(at, ']');
    }

    private int element(int at, int index, int level) {
        return index == source.arrayIndex(level) ? follow(at, level + 1) : scanner.value(at, level + 1);
    }
}
