package io.stele.ctl.command;

import io.stele.ctl.text.GoNumber;

/** One flag of a command: its name, value type and help text. */
public record Flag(String name, char shorthand, Kind kind, String defaultValue, String usage) {
    /** A flag's value type, with the word that help shows for it. */
    public enum Kind {
        BOOL(""),
        INT("int"),
        DURATION("duration"),
        STRING("string"),
        /** Comma-separated. Repeating the flag adds values. */
        STRINGS("strings");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        String word() {
            return word;
        }
    }

    public static final char NO_SHORTHAND = 0;

    public static Flag bool(String name, String usage) {
        return new Flag(name, NO_SHORTHAND, Kind.BOOL, "false", usage);
    }

    public static Flag number(String name, String usage) {
        return new Flag(name, NO_SHORTHAND, Kind.INT, "0", usage);
    }

    public static Flag string(String name, String defaultValue, String usage) {
        return new Flag(name, NO_SHORTHAND, Kind.STRING, defaultValue, usage);
    }

    public static Flag duration(String name, String defaultValue, String usage) {
        return new Flag(name, NO_SHORTHAND, Kind.DURATION, defaultValue, usage);
    }

    public Flag withShorthand(char letter) {
        return new Flag(name, letter, kind, defaultValue, usage);
    }

    public Flag withDefault(String value) {
        return new Flag(name, shorthand, kind, value, usage);
    }

    boolean takesValue() {
        return kind != Kind.BOOL;
    }

    /** Throws IllegalArgumentException with Go's error text if the value is invalid for this flag. */
    public void check(String value) {
        switch (kind) {
            case BOOL -> GoNumber.parseBoolean(value);
            case INT -> GoNumber.parseLong(value, 0);
            case DURATION -> GoNumber.parseDurationNs(value);
            case STRING, STRINGS -> {}
        }
    }

    /** The flag's name in error messages. */
    String display() {
        return shorthand == NO_SHORTHAND ? "--" + name : "-" + shorthand + ", --" + name;
    }
}
