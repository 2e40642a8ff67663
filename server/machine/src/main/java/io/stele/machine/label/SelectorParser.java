package io.stele.machine.label;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.machine.label.Requirement.Operator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Parses one selector. Whitespace may stand between tokens, and a value may be empty.
 *
 * <pre>
 *   selector    = [ requirement { "," requirement } ]
 *   requirement = [ "!" ] key
 *               | key ( "=" | "==" | "!=" | "&gt;" | "&lt;" ) value
 *               | key ( "in" | "notin" ) "(" value { "," value } ")"
 * </pre>
 */
final class SelectorParser {
    private static final String WHITESPACE = " \t\r\n";
    private static final String SYMBOLS = "=!(),<>";
    private static final int NAME_LENGTH_MAX = 63;
    private static final int PREFIX_LENGTH_MAX = 253;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?");
    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?");
    private static final String NAME_RULE =
            " must have at most 63 letters, digits, '-', '_' and '.'," + " and begin and end with a letter or digit";
    private static final byte[][] NO_VALUES = {};

    /** One character for each byte. */
    private final String text;

    private int position;
    private int tokenAt;
    /** Empty at the end. */
    private String token;

    private int valueCount;

    SelectorParser(byte[] bytes) {
        text = new String(bytes, ISO_8859_1);
    }

    Selector parse() throws InvalidSelectorException {
        List<Requirement> requirements = new ArrayList<>();
        advance();
        if (!token.isEmpty()) {
            do {
                if (requirements.size() == Selector.REQUIREMENTS_MAX) {
                    throw new InvalidSelectorException(
                            "it has more than " + Selector.REQUIREMENTS_MAX + " requirements");
                }
                requirements.add(requirement());
            } while (accept(","));
        }
        if (!token.isEmpty()) {
            throw expected("a comma or the end");
        }
        return new Selector(requirements);
    }

    private Requirement requirement() throws InvalidSelectorException {
        if (accept("!")) {
            return new Requirement(key(), Operator.DOES_NOT_EXIST, NO_VALUES, 0);
        }
        byte[] key = key();
        if (token.isEmpty() || token.equals(",")) {
            return new Requirement(key, Operator.EXISTS, NO_VALUES, 0);
        } else if (accept("=") || accept("==")) {
            return new Requirement(key, Operator.IN, new byte[][] {bytes(value())}, 0);
        } else if (accept("!=")) {
            return new Requirement(key, Operator.NOT_IN, new byte[][] {bytes(value())}, 0);
        } else if (accept("in")) {
            return new Requirement(key, Operator.IN, valueSet(), 0);
        } else if (accept("notin")) {
            return new Requirement(key, Operator.NOT_IN, valueSet(), 0);
        } else if (accept(">")) {
            return new Requirement(key, Operator.GREATER_THAN, NO_VALUES, integer());
        } else if (accept("<")) {
            return new Requirement(key, Operator.LESS_THAN, NO_VALUES, integer());
        }
        throw expected("one of =, ==, !=, in, notin, > and <");
    }

    private byte[] key() throws InvalidSelectorException {
        if (!isWord()) {
            throw expected("a label key");
        }
        String key = token;
        int slash = key.indexOf('/');
        if (slash >= 0 && !isDnsSubdomain(key.substring(0, slash))) {
            throw new InvalidSelectorException("the prefix of the label key " + quoted(key)
                    + " must be a lowercase DNS subdomain of at most 253 characters");
        }
        if (!isName(key.substring(slash + 1))) {
            throw new InvalidSelectorException("the name in the label key " + quoted(key) + NAME_RULE);
        }
        advance();
        return bytes(key);
    }

    private String value() throws InvalidSelectorException {
        if (++valueCount > Selector.VALUES_MAX) {
            throw new InvalidSelectorException("it has more than " + Selector.VALUES_MAX + " values");
        }
        if (!isWord()) {
            return "";
        }
        String value = token;
        if (!isName(value)) {
            throw new InvalidSelectorException("the label value " + quoted(value) + NAME_RULE);
        }
        advance();
        return value;
    }

    private byte[][] valueSet() throws InvalidSelectorException {
        if (!accept("(")) {
            throw expected("an opening parenthesis");
        }
        TreeSet<String> values = new TreeSet<>();
        do {
            values.add(value());
        } while (accept(","));
        if (!accept(")")) {
            throw expected("a comma or a closing parenthesis");
        }
        return values.stream().map(SelectorParser::bytes).toArray(byte[][]::new);
    }

    private long integer() throws InvalidSelectorException {
        String value = value();
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new InvalidSelectorException("> and < need a 64-bit integer, not " + quoted(value));
        }
    }

    private static boolean isName(String name) {
        return name.length() <= NAME_LENGTH_MAX && NAME.matcher(name).matches();
    }

    private static boolean isDnsSubdomain(String prefix) {
        return prefix.length() <= PREFIX_LENGTH_MAX
                && Arrays.stream(prefix.split("\\.", -1)).allMatch(DNS_LABEL.asMatchPredicate());
    }

    private boolean isWord() {
        return !token.isEmpty() && SYMBOLS.indexOf(token.charAt(0)) < 0;
    }

    private boolean accept(String wanted) {
        boolean isThere = token.equals(wanted);
        if (isThere) {
            advance();
        }
        return isThere;
    }

    private void advance() {
        while (isAt(WHITESPACE)) {
            position++;
        }
        tokenAt = position;
        if (text.startsWith("==", position) || text.startsWith("!=", position)) {
            position += 2;
        } else if (isAt(SYMBOLS)) {
            position++;
        } else {
            while (position < text.length() && !isAt(WHITESPACE) && !isAt(SYMBOLS)) {
                position++;
            }
        }
        token = text.substring(tokenAt, position);
    }

    private boolean isAt(String characters) {
        return position < text.length() && characters.indexOf(text.charAt(position)) >= 0;
    }

    private InvalidSelectorException expected(String what) {
        String found = token.isEmpty() ? "the end" : quoted(token) + " at offset " + tokenAt;
        return new InvalidSelectorException("expected " + what + ", found " + found);
    }

    private static String quoted(String part) {
        return Quoted.of(bytes(part));
    }

    private static byte[] bytes(String part) {
        return part.getBytes(ISO_8859_1);
    }
}
