package io.stele.ctl.command;

import io.stele.ctl.text.CliException;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.GoQuote;
import io.stele.protocol.EditDistance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A parsed command line: the command, its flag values and its arguments.
 *
 * <pre>
 *     stelectl [flags] command [sub-command] [flags and arguments, in any order] [-- arguments]
 *     --name value   --name=value   -n value   -nvalue   -n=value   --switch   --switch=false   -ab (both switches)
 * </pre>
 *
 * The grammar and the error texts are etcdctl's.
 */
public final class CommandLine {
    public static final String HELP = "help";
    public static final int NO_SEPARATOR = -1;
    private static final int MISTAKES_MAX = 2;

    private final Command command;
    private final Map<String, String> values = new HashMap<>();
    private final List<String> arguments = new ArrayList<>();
    private int separator = NO_SEPARATOR;

    private CommandLine(Command command) {
        this.command = command;
    }

    public static CommandLine parse(Command root, List<String> words) {
        List<String> rest = new ArrayList<>(words);
        Command command = root;
        while (!command.children().isEmpty()) {
            int at = firstArgument(command, rest);
            if (at < 0) {
                break;
            }
            Command child = command.child(rest.get(at));
            if (child == null) {
                throw unknownCommand(command, rest.get(at));
            }
            rest.remove(at);
            command = child;
        }
        CommandLine line = new CommandLine(command);
        line.parseFlags(rest);
        return line;
    }

    /** The command that the words name, even if they are otherwise invalid; null if there is none. */
    public static Command guessCommand(Command root, List<String> words) {
        int at = firstArgument(root, words);
        return at < 0 ? null : nearest(root, words.get(at));
    }

    /** Index of the first word that is neither a flag nor a flag's value; -1 if there is none. */
    private static int firstArgument(Command command, List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.equals("--")) {
                return -1;
            }
            if (!word.startsWith("-") || word.equals("-")) {
                return i;
            }
            Flag flag = word.startsWith("--") ? command.flag(word.substring(2)) : command.flag(word.charAt(1));
            boolean isAlone = word.startsWith("--") ? !word.contains("=") : word.length() == 2;
            // A flag that this command lacks may be one of a sub-command's.
            boolean valueFollows = isAlone
                    && (flag == null
                            ? i + 1 < words.size()
                                    && !words.get(i + 1).startsWith("-")
                                    && command.child(words.get(i + 1)) == null
                            : flag.takesValue());
            i += valueFollows ? 1 : 0;
        }
        return -1;
    }

    private static CliException unknownCommand(Command command, String word) {
        StringBuilder text = new StringBuilder("unknown command ")
                .append(GoQuote.quote(word))
                .append(" for ")
                .append(GoQuote.quote(command.path()));
        Command guessCommand = nearest(command, word);
        if (guessCommand != null) {
            text.append("; did you mean ").append(guessCommand.name()).append('?');
        }
        return new CliException(CliException.ERROR, text + hint(command));
    }

    private static Command nearest(Command command, String word) {
        Command nearest = null;
        int least = MISTAKES_MAX + 1;
        for (Command child : command.children()) {
            int distance = child.name().startsWith(word) ? 0 : EditDistance.of(word, child.name(), 2);
            if (distance < least && (distance == 0 || sharesTwoLetters(word, child.name()))) {
                least = distance;
                nearest = child;
            }
        }
        return nearest;
    }

    /** Any two words of three letters are only a few edits apart. */
    private static boolean sharesTwoLetters(String word, String name) {
        return word.chars()
                        .distinct()
                        .filter(letter -> name.indexOf(letter) >= 0)
                        .count()
                >= 2;
    }

    static String hint(Command command) {
        return "\nRun '" + command.path() + " --help' for usage.";
    }

    private void parseFlags(List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.equals("--")) {
                separator = arguments.size();
                arguments.addAll(words.subList(i + 1, words.size()));
                return;
            }
            if (word.length() < 2 || word.charAt(0) != '-') {
                arguments.add(word);
            } else if (word.charAt(1) == '-') {
                i = longFlag(word, words, i);
            } else {
                i = shorthands(word, words, i);
            }
        }
    }

    /** Returns the index of the last word used. */
    private int longFlag(String word, List<String> words, int at) {
        int equals = word.indexOf('=');
        String name = equals < 0 ? word.substring(2) : word.substring(2, equals);
        if (name.isEmpty() || name.charAt(0) == '-') {
            throw refuse("bad flag syntax: " + word);
        }
        Flag flag = command.flag(name);
        if (flag == null) {
            throw refuse("unknown flag: --" + name);
        }
        if (equals >= 0) {
            put(flag, word.substring(equals + 1));
            return at;
        }
        if (!flag.takesValue()) {
            put(flag, "true");
            return at;
        }
        if (at + 1 == words.size()) {
            throw refuse("flag needs an argument: " + word);
        }
        put(flag, words.get(at + 1));
        return at + 1;
    }

    private int shorthands(String word, List<String> words, int at) {
        for (int i = 1; i < word.length(); i++) {
            Flag flag = command.flag(word.charAt(i));
            if (flag == null) {
                throw refuse("unknown shorthand flag: '" + word.charAt(i) + "' in -" + word.substring(i));
            }
            boolean assigned = i + 2 < word.length() && word.charAt(i + 1) == '=';
            if (!flag.takesValue() && !assigned) {
                put(flag, "true");
                continue;
            }
            if (i + 1 < word.length()) {
                put(flag, word.substring(assigned ? i + 2 : i + 1));
                return at;
            }
            if (at + 1 == words.size()) {
                throw refuse("flag needs an argument: '" + word.charAt(i) + "' in -" + word.substring(i));
            }
            put(flag, words.get(at + 1));
            return at + 1;
        }
        return at;
    }

    private void put(Flag flag, String value) {
        try {
            flag.check(value);
        } catch (IllegalArgumentException e) {
            throw refuse("invalid argument " + GoQuote.quote(value) + " for " + GoQuote.quote(flag.display())
                    + " flag: " + e.getMessage());
        }
        String before = flag.kind() == Flag.Kind.STRINGS ? values.get(flag.name()) : null;
        values.put(flag.name(), before == null || before.isEmpty() ? value : before + "," + value);
    }

    private CliException refuse(String reason) {
        return new CliException(CliException.ERROR, reason + hint(command));
    }

    public Command command() {
        return command;
    }

    List<String> arguments() {
        return arguments;
    }

    /** The number of arguments before a "--", or NO_SEPARATOR if there is none. */
    public int separator() {
        return separator;
    }

    /** The value given for a flag, null if none was. */
    public String given(String flag) {
        return values.get(flag);
    }

    boolean helpWanted() {
        String help = values.get(HELP);
        return help != null && GoNumber.parseBoolean(help);
    }
}
