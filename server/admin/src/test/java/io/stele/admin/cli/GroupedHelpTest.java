package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;

class GroupedHelpTest {
    @Test
    void shouldListEveryFlagUnderATopic() {
        CommandLine command = Main.commandLine();
        String help = command.getUsageMessage(Help.Ansi.OFF);
        String topics = help.substring(0, help.indexOf("\nOther:"));
        for (OptionSpec option : command.getCommandSpec().options()) {
            boolean hasTopic = !option.hidden() && !option.usageHelp() && !option.versionHelp();
            assertEquals(
                    hasTopic,
                    Pattern.compile("\n  " + option.longestName() + "[ \\[\n]")
                            .matcher(topics)
                            .find(),
                    option.longestName());
        }
        assertFalse(help.contains("${"), help);
    }
}
