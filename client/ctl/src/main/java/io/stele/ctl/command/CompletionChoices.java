package io.stele.ctl.command;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What can complete a word of a command line, as far as the command table tells. For {@code --flag=val}, the choices
 * are those of the value.
 *
 * @param command the command that the earlier words name
 * @param isFile whether the word is a file name
 */
public record CompletionChoices(Command command, List<Choice> choices, boolean isFile) {
    /** A completed word. Its description may be empty. */
    public record Choice(String word, String description) {}

    /** {@code before}: the words between the program's name and this word. They need not be valid. */
    public static CompletionChoices of(Command root, List<String> before, String word) {
        Command command = root;
        Flag valueOf = null;
        boolean isHelp = false;
        int argumentCount = 0;
        for (String earlier : before) {
            if (valueOf != null) {
                valueOf = null;
            } else if (earlier.equals("--")) {
                return new CompletionChoices(command, List.of(), false);
            } else if (earlier.startsWith("-")) {
                Flag flag = flag(command, earlier);
                valueOf = flag != null && flag.takesValue() ? flag : null;
            } else if (command.isRoot() && earlier.equals(CommandLine.HELP)) {
                isHelp = true;
            } else if (argumentCount == 0 && command.child(earlier) != null) {
                command = command.child(earlier);
            } else {
                argumentCount++;
            }
        }
        if (valueOf != null) {
            return values(command, valueOf, word);
        }
        int equals = word.indexOf('=');
        if (word.startsWith("-") && equals > 0) {
            return values(command, flag(command, word.substring(0, equals)), word.substring(equals + 1));
        }
        if (word.startsWith("-")) {
            return matching(command, flags(command), word);
        }
        if (command.children().isEmpty() && !isHelp) {
            return arguments(command, argumentCount, word);
        }
        List<Command> children = argumentCount == 0 ? command.children() : List.of();
        return matching(command, children.stream().map(child -> new Choice(child.name(), child.summary())), word);
    }

    /** Null unless the word is exactly one flag's name. */
    private static Flag flag(Command command, String word) {
        if (word.startsWith("--")) {
            return command.flag(word.substring(2));
        }
        return word.length() == 2 ? command.flag(word.charAt(1)) : null;
    }

    private static Stream<Choice> flags(Command command) {
        List<Choice> flags = new ArrayList<>();
        for (Command at = command; at != null; at = at.parent()) {
            at.flags().forEach(flag -> flags.add(new Choice("--" + flag.name(), flag.usage())));
        }
        return flags.stream();
    }

    private static CompletionChoices values(Command command, Flag flag, String word) {
        String name = flag == null ? "" : flag.name();
        if (name.matches("(dest-)?(cacert|cert|key)")) {
            return new CompletionChoices(command, List.of(), true);
        }
        String values = switch (name) {
            case Invocation.WRITE_OUT -> "fields json simple table";
            case "order" -> "ASCEND DESCEND";
            case "sort-by" -> command.name().equals("top") ? "bytes requests time" : "CREATE KEY MODIFY VALUE VERSION";
            case "consistency" -> "l s";
            case "format" -> "json kubernetes";
            default -> flag == null || flag.takesValue() ? "" : "false true";
        };
        return matching(command, plain(values), word);
    }

    private static CompletionChoices arguments(Command command, int index, String word) {
        if (index == 0 && command.usage().contains("<filename>")) {
            return new CompletionChoices(command, List.of(), true);
        }
        boolean isPermission = index == 1 && command.usage().contains("<permission type>");
        return matching(command, plain(isPermission ? "read readwrite write" : ""), word);
    }

    private static Stream<Choice> plain(String words) {
        return words.isEmpty() ? Stream.of() : Stream.of(words.split(" ", -1)).map(each -> new Choice(each, ""));
    }

    private static CompletionChoices matching(Command command, Stream<Choice> choices, String prefix) {
        return new CompletionChoices(
                command,
                choices.filter(choice -> choice.word.startsWith(prefix)).toList(),
                false);
    }
}
