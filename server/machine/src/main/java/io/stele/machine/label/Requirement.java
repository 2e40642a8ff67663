package io.stele.machine.label;

import java.util.Arrays;

/** One condition of a selector, on one label. Immutable: the arrays that it returns are not to be changed. */
public final class Requirement {
    /** {@code =} and {@code ==} are {@link #IN} with one value, and {@code !=} is {@link #NOT_IN}. */
    public enum Operator {
        IN,
        NOT_IN,
        EXISTS,
        DOES_NOT_EXIST,
        GREATER_THAN,
        LESS_THAN
    }

    private final byte[] name;
    private final Operator operator;
    private final byte[][] values;
    private final long bound;

    /** {@code values} are sorted and distinct; {@code bound} is the number of a comparison. */
    Requirement(byte[] name, Operator operator, byte[][] values, long bound) {
        this.name = name;
        this.operator = operator;
        this.values = values;
        this.bound = bound;
    }

    public byte[] name() {
        return name;
    }

    public Operator operator() {
        return operator;
    }

    public int valueCount() {
        return values.length;
    }

    public byte[] value(int i) {
        return values[i];
    }

    /** Whether only values that have the label can match. */
    public boolean needsLabel() {
        return operator != Operator.NOT_IN && operator != Operator.DOES_NOT_EXIST;
    }

    boolean matches(Labels labels) {
        int label = labels.find(name);
        if (label < 0) {
            return !needsLabel();
        }
        byte[] bytes = labels.bytes();
        int from = labels.valueOffset(label);
        int to = labels.endOffset(label);
        return switch (operator) {
            case IN -> contains(bytes, from, to);
            case NOT_IN -> !contains(bytes, from, to);
            case EXISTS -> true;
            case DOES_NOT_EXIST -> false;
            case GREATER_THAN -> compareWithBound(bytes, from, to) > 0;
            case LESS_THAN -> compareWithBound(bytes, from, to) < 0;
        };
    }

    private boolean contains(byte[] bytes, int from, int to) {
        int low = 0;
        int high = values.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(values[middle], 0, values[middle].length, bytes, from, to);
            if (order == 0) {
                return true;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return false;
    }

    /** 0 also for a value that is not a decimal 64-bit integer: it is neither greater nor less. */
    private int compareWithBound(byte[] bytes, int from, int to) {
        boolean isNegative = from < to && bytes[from] == '-';
        int first = isNegative || (from < to && bytes[from] == '+') ? from + 1 : from;
        long negated = 0; // the negative range is the larger one
        for (int at = first; at < to; at++) {
            int digit = bytes[at] - '0';
            if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10) {
                return 0;
            }
            negated = negated * 10 - digit;
        }
        boolean isNumber = first < to && (isNegative || negated != Long.MIN_VALUE);
        return isNumber ? Long.compare(isNegative ? negated : -negated, bound) : 0;
    }
}
