package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.Header;
import io.stele.client.StatusResult;
import io.stele.client.SteleClient;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.ctl.command.Command;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.CommandRunner;
import io.stele.ctl.command.Flag;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.ChildProgram;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * stelectl watch: prints events, and optionally runs a program for each, until the server ends the watch. In
 * interactive mode, each line of standard input is "watch ..." or "progress". The watch thread prints the events, so no
 * more are read from the server while a program runs.
 */
public final class WatchCommand {
    private static final String KEY = "STELECTL_WATCH_KEY";
    private static final String RANGE_END = "STELECTL_WATCH_RANGE_END";

    /** The environment variables that this command reads besides flags. */
    public static final List<String> VARIABLES = List.of(KEY, RANGE_END);

    private static final String BAD_COUNT = "bad number of arguments";

    private final Invocation invocation;
    private final Console console;
    private final String environmentKey;
    private final String environmentEnd;
    private final CompletableFuture<CliException> ended = new CompletableFuture<>();

    private WatchCommand(Invocation invocation) {
        this.invocation = invocation;
        console = invocation.console();
        environmentKey = variable(KEY);
        environmentEnd = variable(RANGE_END);
    }

    private String variable(String name) {
        return Octets.utf8(invocation.runner().context().environment().getOrDefault(nameInUse(name), ""));
    }

    /** etcdctl's two variables apply only together, so that they never widen a watch of the other pair. */
    private String nameInUse(String name) {
        Map<String, String> environment = invocation.runner().context().environment();
        return VARIABLES.stream().anyMatch(environment::containsKey) ? name : name.replace("STELECTL_", "ETCDCTL_");
    }

    /** The flags that an interactive line may have too. */
    public static Flag[] flags() {
        return new Flag[] {
            Flag.bool("prefix", "Watch on a prefix if prefix is set"),
            Flag.bool("prev-kv", "get the previous key-value pair before the event happens"),
            Flag.bool("progress-notify", "get periodic watch progress notification from server"),
            Flag.number("rev", "Revision to start watching"),
            Flag.string(
                    "selector", "", "Watch the keys that match this label selector, including ENTER and LEAVE events")
        };
    }

    public static int run(Invocation invocation) {
        WatchCommand command = new WatchCommand(invocation);
        if (command.environmentKey.isEmpty() && !command.environmentEnd.isEmpty()) {
            throw Invocation.badArguments(command.nameInUse(KEY) + " is empty but got " + command.nameInUse(RANGE_END)
                    + "=" + GoQuote.quote(command.environmentEnd));
        }
        return invocation.flag("interactive") ? command.interact() : command.watchOnce();
    }

    private int watchOnce() {
        OutputFormat format = invocation.format();
        start(invocation, target(invocation), format);
        CliException end = ended.join();
        if (end.getMessage().isEmpty()) {
            return end.exitCode(); // the error was already printed
        }
        throw end;
    }

    private int interact() {
        OutputFormat format = invocation.format();
        while (true) {
            String line = console.readLine();
            if (line == null) {
                throw new CliException(CliException.INVALID_INPUT, "Error reading watch request line: EOF");
            }
            List<String> words = Words.split(line);
            switch (words.isEmpty() ? "" : words.get(0)) {
                case "watch" -> {
                    if (words.size() < 2 && environmentKey.isEmpty()) {
                        complain("Invalid command " + line + " (command type or key is not provided)");
                    } else {
                        startLine(line, words, format);
                    }
                }
                case "progress" -> await(invocation.client().watch().requestProgress());
                default -> complain("Invalid command " + line + " (only support watch)");
            }
        }
    }

    private void startLine(String line, List<String> words, OutputFormat format) {
        Command command = new Command("watch", "").flags(flags());
        Invocation one =
                new Invocation(invocation.runner(), CommandLine.parse(command, words.subList(1, words.size())));
        Target target = target(one); // as in etcdctl, a wrong number of arguments ends the command
        try {
            start(one, target, format);
        } catch (CliException e) {
            complain("Invalid command " + line + " (" + e.getMessage() + ")");
        }
    }

    private void complain(String text) {
        synchronized (console) {
            console.complain(text);
        }
    }

    /** The keys to watch, and the program to run for each event. */
    private record Target(List<String> keys, List<String> program) {}

    /** Splits the arguments as etcdctl does. */
    private Target target(Invocation one) {
        List<String> all = one.arguments();
        int separator = one.line().separator();
        boolean hasProgram = separator != CommandLine.NO_SEPARATOR;
        List<String> keys = hasProgram ? all.subList(0, separator) : all;
        List<String> program = hasProgram ? all.subList(separator, all.size()) : List.of();
        if (hasProgram && program.isEmpty()) {
            throw Invocation.badArguments(BAD_COUNT + " (found separator --, but no commands)");
        }
        if (!keys.isEmpty() && !environmentKey.isEmpty()) {
            throw Invocation.badArguments(BAD_COUNT + " (found conflicting environment key)");
        }
        if (!environmentKey.isEmpty()) {
            keys = environmentEnd.isEmpty() ? List.of(environmentKey) : List.of(environmentKey, environmentEnd);
        }
        if (keys.isEmpty()) {
            throw Invocation.badArguments(BAD_COUNT);
        }
        return new Target(keys, program);
    }

    private void start(Invocation one, Target target, OutputFormat format) {
        List<String> keys = target.keys();
        WatchOptions options = options(one, keys);
        Printer printer =
                new Printer(format, target.program(), one.line().given("selector") != null, one.flag("prev-kv"));
        printer.client.watch().watch(Octets.toBytes(keys.get(0)), options, printer);
    }

    private static WatchOptions options(Invocation one, List<String> keys) {
        WatchOptions options = WatchOptions.DEFAULT.withStartRevision(one.number("rev"));
        if (one.flag("prefix") && keys.size() == 2) {
            throw Invocation.badArguments("`range_end` and `--prefix` are mutually exclusive");
        }
        options = keys.size() == 2 ? options.withRange(Octets.toBytes(keys.get(1))) : options;
        options = one.flag("prefix") ? options.withPrefix() : options;
        options = one.flag("prev-kv") ? options.withPrevious() : options;
        options = one.flag("progress-notify") ? options.withProgressNotify() : options;
        String selector = one.line().given("selector");
        return selector == null ? options : options.withSelector(Octets.text(selector));
    }

    /** Prints the responses of one watch, and runs its program. */
    private final class Printer implements WatchListener {
        private final SteleClient client = invocation.client();
        private final OutputFormat format;
        private final List<String> program;
        private final boolean isSelection;
        private final boolean showsPrevious;
        private Header last = new Header(0, 0, 0, 0);

        Printer(OutputFormat format, List<String> program, boolean isSelection, boolean showsPrevious) {
            this.format = format;
            this.program = program;
            this.isSelection = isSelection;
            this.showsPrevious = showsPrevious;
        }

        @Override
        public void onEvents(WatchEvents events) {
            last = events.header();
            print(
                    events.events().stream()
                            .map(event -> OutputFormat.Event.of(event, isSelection, showsPrevious))
                            .toList(),
                    null);
        }

        @Override
        public void onProgress(Header upTo) {
            last = upTo;
            print(List.of(), null);
        }

        @Override
        public void onEnd(WatchEnd end) {
            if (end.compactRevision() > 0 && last.memberId() == 0) {
                // etcdctl names the member that cancelled, but the client passes on no header with the end.
                last = client.maintenance()
                        .status()
                        .thenApply(StatusResult::header)
                        .thenApply(now -> new Header(now.clusterId(), now.memberId(), 0, now.raftTerm()))
                        .exceptionally(unreachable -> last)
                        .join();
            }
            if (end.cause() != WatchEnd.Cause.CLOSED) {
                print(List.of(), end);
                end(new CliException(CliException.INTERRUPTED, "watch is canceled by the server"));
            }
        }

        private void print(List<OutputFormat.Event> events, WatchEnd end) {
            synchronized (console) {
                try {
                    if (end != null) {
                        console.complain("watch was canceled (" + Octets.utf8(end.text()) + ")");
                    } else if (events.isEmpty()) {
                        console.println("progress notify: " + last.revision());
                    }
                    format.watched(last, events, end);
                    console.flush();
                    if (!program.isEmpty()) {
                        events.forEach(this::run);
                    }
                } catch (CliException e) {
                    fail(e);
                }
            }
        }

        private void run(OutputFormat.Event event) {
            String failure = runProgram(program, last.revision(), event);
            if (failure != null && !ended.isDone()) {
                console.complain("command " + quoted(program) + " error (" + failure + ")");
                end(new CliException(CliException.ERROR, ""));
            }
        }
    }

    private void end(CliException how) {
        ended.complete(how);
        if (invocation.flag("interactive") && how.getMessage().isEmpty()) {
            Runtime.getRuntime().halt(how.exitCode()); // the main thread is blocked on input
        }
    }

    /** Ends the command from the watch thread, when its output cannot be written. */
    private void fail(CliException why) {
        ended.complete(why);
        if (invocation.flag("interactive")) {
            try {
                CommandRunner.report(console, why);
            } finally {
                Runtime.getRuntime().halt(why.exitCode()); // the main thread is blocked on input
            }
        }
    }

    private static String quoted(List<String> words) {
        StringBuilder out = new StringBuilder("[");
        for (String word : words) {
            out.append(out.length() == 1 ? "" : " ").append(GoQuote.quote(word));
        }
        return out.append(']').toString();
    }

    /** Returns the failure, or null on success. */
    private String runProgram(List<String> program, long revision, OutputFormat.Event event) {
        if (ended.isDone()) {
            return null;
        }
        Map<String, String> variables = Map.of(
                "ETCD_WATCH_REVISION", String.valueOf(revision),
                "ETCD_WATCH_EVENT_TYPE", GoQuote.quote(event.type()),
                "ETCD_WATCH_KEY", GoQuote.quote(Octets.of(event.pair().key())),
                "ETCD_WATCH_VALUE", GoQuote.quote(Octets.of(event.pair().value())));
        try {
            int code = ChildProgram.run(program, variables, console);
            return code == 0 ? null : "exit status " + code;
        } catch (CliException e) {
            return e.getMessage();
        }
    }
}
