package io.stele.backup.restore;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names one state of one timeline in every directory that holds it, whatever the series are called there. */
public record StateName(long clusterId, long index, long digest) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})-(\\d{1,18})-([0-9a-f]{16})");

    /** Throws {@link IllegalArgumentException}. */
    public static StateName parse(String text) {
        Matcher match = TEXT.matcher(text);
        if (!match.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a state as a restore prints it");
        }
        return new StateName(
                HexFormat.fromHexDigitsToLong(match.group(1)),
                Long.parseLong(match.group(2)),
                HexFormat.fromHexDigitsToLong(match.group(3)));
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(clusterId) + "-" + index + "-"
                + HexFormat.of().toHexDigits(digest);
    }
}
