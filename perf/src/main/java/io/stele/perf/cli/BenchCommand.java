package io.stele.perf.cli;

import io.stele.perf.crash.CrashCommand;
import io.stele.perf.kubernetes.KubernetesCheck;
import io.stele.perf.lease.LeaseCheck;
import io.stele.perf.lists.ListsCheck;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import io.stele.perf.option.DurationConverter;
import io.stele.perf.space.SpaceCheck;
import io.stele.perf.versus.ConditionsSuite;
import io.stele.perf.versus.EverydaySuite;
import io.stele.perf.versus.LargeSuite;
import io.stele.perf.versus.LatencySuite;
import io.stele.perf.versus.OperationsSuite;
import io.stele.perf.versus.ProductionSuite;
import io.stele.perf.watch.WatchCheck;
import io.stele.settings.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code stele-bench} and its commands. */
@Command(
        name = "stele-bench",
        scope = ScopeType.INHERIT,
        mixinStandardHelpOptions = true,
        sortOptions = false,
        version = "stele-bench " + Version.NUMBER,
        synopsisSubcommandLabel = "COMMAND",
        description = "Measures a Stele or etcd cluster, or compares two measurements.")
public final class BenchCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    private final Console console;

    private BenchCommand(Console console) {
        this.console = console;
    }

    Console console() {
        return console;
    }

    /** The whole command line; errors come out as one line and an exit code. */
    public static CommandLine commandLine(Console console) {
        CommandLine root = new CommandLine(new BenchCommand(console));
        root.addSubcommand(new RunCommand());
        root.addSubcommand(new SearchCommand());
        root.addSubcommand(new CompareCommand());
        root.addSubcommand(new MergeCommand());
        root.addSubcommand(new ChartCommand());
        root.addSubcommand(new ExampleCommand());
        root.addSubcommand(new CleanCommand());
        Stream.of(LoadCommand.Shorthand.values()).map(LoadCommand::of).forEach(root::addSubcommand);
        CommandLine versus = new CommandLine(new ProductionSuite());
        root.addSubcommand(versus);

        versus.addSubcommand(new ConditionsSuite());
        versus.addSubcommand(new EverydaySuite());
        versus.addSubcommand(new LatencySuite());
        versus.addSubcommand(new LargeSuite());
        versus.addSubcommand(new OperationsSuite());
        root.addSubcommand(new DiskCommand());
        root.addSubcommand(new CrashCommand());
        Stream.of(new WatchCheck(), new LeaseCheck(), new SpaceCheck(), new ListsCheck(), new KubernetesCheck())
                .map(CheckCommand::of)
                .forEach(root::addSubcommand);

        root.registerConverter(Duration.class, new DurationConverter());
        root.setUsageHelpWidth(120);
        root.getHelpSectionMap().remove(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        root.getHelpSectionMap()
                .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, BenchCommand::commandList);
        root.setOut(console.out());
        root.setErr(console.err());
        root.setParameterExceptionHandler((wrong, arguments) -> {
            console.err().println(name(wrong.getCommandLine()) + ": " + firstLine(wrong.getMessage()));
            try {
                OldReport.setAside(wrong.getCommandLine(), List.of(arguments));
            } catch (BenchException e) {
                complain(e, wrong.getCommandLine());
            }
            return CommandLine.ExitCode.USAGE;
        });
        root.setExecutionExceptionHandler((failed, command, parsed) -> complain(failed, command));
        return root;
    }

    private static String commandList(CommandLine.Help help) {
        return section(help, "Measure your cluster", "run search compare merge chart example clean")
                + section(help, "Workloads from flags", "put range txn delete mixed list")
                + section(help, "Check the guarantees", "watch lease crash space lists kubernetes")
                + section(help, "Measure this machine", "disk versus");
    }

    private static String section(CommandLine.Help help, String title, String names) {
        Map<String, CommandLine.Help> commands = new LinkedHashMap<>(help.subcommands());
        commands.values()
                .removeIf(command -> !List.of(names.split(" "))
                        .contains(command.commandSpec().name()));
        return "\n" + title + ":\n" + help.commandList(commands);
    }

    /** Also prints a failure of the clean-up that followed. Returns the exit code. */
    static int complain(Throwable failed, CommandLine command) {
        command.getErr().println(name(command) + ": " + complaint(failed));
        Stream.of(failed.getSuppressed()).forEach(later -> complain(later, command));
        return CommandLine.ExitCode.SOFTWARE;
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName();
    }

    private static String firstLine(String message) {
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end).strip();
    }

    private static String complaint(Throwable failed) {
        return failed instanceof IOException
                ? failed.getClass().getSimpleName() + ": " + failed.getMessage()
                : Reason.of(failed);
    }

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a command is missing; see --help for the list");
    }
}
