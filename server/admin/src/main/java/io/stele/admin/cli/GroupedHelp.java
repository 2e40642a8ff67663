package io.stele.admin.cli;

import io.stele.server.config.HelpTopic;
import io.stele.server.config.ServerFlags;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the flags of {@code stele --help} by topic, each with its description below it. */
final class GroupedHelp {
    private static final int WIDTH = 80;
    private static final String INDENT = " ".repeat(6);

    private GroupedHelp() {}

    static String render(Help help) {
        StringBuilder out = new StringBuilder();
        for (HelpTopic topic : HelpTopic.values()) {
            out.append('\n').append(topic.title()).append(":\n");
            for (OptionSpec option : help.commandSpec().options()) {
                if (!option.hidden() && ServerFlags.of(option).topic() == topic) {
                    append(out, option);
                }
            }
        }
        return out.toString();
    }

    private static void append(StringBuilder out, OptionSpec option) {
        out.append("  ").append(String.join(", ", option.names()));
        if (option.arity().max() > 0) {
            out.append(option.typeInfo().isBoolean() ? "[=true|false]" : " " + option.paramLabel());
        }
        int column = WIDTH;
        for (String word : String.join(" ", option.description()).split(" ", -1)) {
            boolean fits = column + 1 + word.length() <= WIDTH;
            out.append(fits ? " " : "\n" + INDENT).append(word);
            column = (fits ? column + 1 : INDENT.length()) + word.length();
        }
        out.append('\n');
    }
}
