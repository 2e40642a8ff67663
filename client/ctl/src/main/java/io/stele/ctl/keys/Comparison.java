package io.stele.ctl.keys;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
import io.stele.protocol.codec.CompareResult;

/*
 * One condition of a transaction, as etcdctl writes them:
 *
 *     mod("key") > "5"        target ("key") relation "operand"
 *
 * target: ver, version, c, create, m, mod, val, value, lease. Relation: = != < >, between spaces. Both quoted parts
 * take Go's escapes, or are in back quotes. A lease is given in hexadecimal, other numbers in decimal.
 */
final class Comparison {
    private Comparison() {}

    static Compare parse(String line) {
        int open = line.indexOf('(');
        if (open < 0) {
            throw malformed(line, "");
        }
        String targetName = line.substring(0, open);
        Scanner scanner = new Scanner(line, open + 1);
        String key = scanner.quoted();
        boolean closed = key != null && scanner.closing();
        String sign = closed ? scanner.word() : "";
        String operand = sign.isEmpty() || !scanner.blank() ? null : scanner.quoted();
        if (operand == null) {
            throw malformed(
                    line, "; got " + targetName + "(" + GoQuote.quote(key == null ? "" : key) + ") " + sign + " \"\"");
        }
        return compare(line, targetName, Octets.toBytes(key), sign, operand);
    }

    private static Compare compare(String line, String target, Bytes key, String sign, String operand) {
        return switch (target) {
            case "ver", "version" -> Compare.version(key, relation(line, sign), number(line, operand, 10));
            case "c", "create" -> Compare.createRevision(key, relation(line, sign), number(line, operand, 10));
            case "m", "mod" -> Compare.modRevision(key, relation(line, sign), number(line, operand, 10));
            case "val", "value" -> Compare.value(key, relation(line, sign), Octets.toBytes(operand));
            case "lease" -> Compare.lease(key, relation(line, sign), number(line, operand, 16));
            default -> throw malformed(line, " (unknown target " + target + ")");
        };
    }

    private static CompareResult relation(String line, String sign) {
        return switch (sign) {
            case "=" -> CompareResult.EQUAL;
            case "!=" -> CompareResult.NOT_EQUAL;
            case ">" -> CompareResult.GREATER;
            case "<" -> CompareResult.LESS;
            default -> throw malformed(line, " (unknown relation " + sign + ": use =, !=, < or >)");
        };
    }

    private static long number(String line, String operand, int radix) {
        try {
            return GoNumber.parseLong(operand, radix);
        } catch (IllegalArgumentException e) {
            throw new CliException(CliException.INVALID_INPUT, "invalid txn compare request: " + line);
        }
    }

    private static CliException malformed(String line, String detail) {
        return new CliException(CliException.INVALID_INPUT, "malformed comparison: " + line + detail);
    }

    /** Reads the parts in order, and ignores the rest of the line after the last. */
    private static final class Scanner {
        private final String line;
        private int at;

        Scanner(String line, int at) {
            this.line = line;
            this.at = at;
        }

        /** The next quoted string, null if there is none. */
        String quoted() {
            blank();
            if (at == line.length() || (line.charAt(at) != '"' && line.charAt(at) != '`')) {
                return null;
            }
            int end = GoQuote.end(line, at);
            String raw = end < 0 ? null : line.substring(at, end);
            at = end < 0 ? line.length() : end;
            return raw == null ? null : GoQuote.unquote(raw);
        }

        /** A closing parenthesis and at least one space. */
        boolean closing() {
            if (at == line.length() || line.charAt(at) != ')') {
                return false;
            }
            at++;
            return blank();
        }

        String word() {
            int from = at;
            while (at < line.length() && !Words.isSpace(line.charAt(at))) {
                at++;
            }
            return line.substring(from, at);
        }

        /** Skips spaces; true if there were any. */
        boolean blank() {
            int from = at;
            while (at < line.length() && Words.isSpace(line.charAt(at))) {
                at++;
            }
            return at > from;
        }
    }
}
