package io.stele.ctl.command;

import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state that the commands of one run share: the context, the global flag values, and the connections, which open on
 * first use. A run is one command, or all commands of a shell.
 */
public final class CommandRunner implements AutoCloseable {
    private final CliContext context;
    private final Map<String, String> globals;
    private final Map<List<Object>, Connection> connections = new HashMap<>();
    private final Map<String, String> passwords = new HashMap<>();
    private LineSource lines;
    private boolean shell;

    /** {@code globals}: flag values from the environment and from the shell's own command line. */
    public CommandRunner(CliContext context, Map<String, String> globals) {
        this.context = context;
        this.globals = globals;
        this.lines = prompt -> context.console().readLine();
    }

    /** Runs one command, and turns a failure into a line on standard error and an exit code. */
    public int run(CommandLine line) {
        try {
            int exitCode = execute(line);
            console().flush();
            return exitCode;
        } catch (CliException e) {
            return report(console(), e);
        } catch (RuntimeException e) {
            return report(
                    console(), new CliException(CliException.ERROR, "internal error: " + Octets.utf8(e.toString())));
        }
    }

    private int execute(CommandLine line) {
        Command command = line.command();
        if (line.helpWanted() || command.action() == null) {
            Help.print(console(), command);
            return 0;
        }
        return command.action().run(new Invocation(this, line));
    }

    public static int report(Console console, CliException e) {
        if (e.exitCode() != CliException.BROKEN_PIPE) {
            console.complain("Error: " + e.getMessage());
        }
        return e.exitCode();
    }

    public void enterShell(LineSource source) {
        lines = source;
        shell = true;
    }

    public boolean inShell() {
        return shell;
    }

    public Console console() {
        return context.console();
    }

    public CliContext context() {
        return context;
    }

    public LineSource lines() {
        return lines;
    }

    String global(String flag) {
        return globals.get(flag);
    }

    /** Prompts once per run, however many connections need the password. */
    String password(String prompt, String user) {
        String password =
                passwords.computeIfAbsent(prompt + user, key -> console().readLoginPassword(prompt));
        if (password == null) {
            throw Invocation.badArguments("failed to ask password: EOF");
        }
        return password;
    }

    Connection connection(
            List<String> endpoints, Security security, long dialTimeoutNs, long commandTimeoutNs, boolean isNumbered) {
        List<Object> name = List.of(endpoints, security.asKey(), dialTimeoutNs, commandTimeoutNs, isNumbered);
        Connection connection = connections.get(name);
        if (connection == null) {
            connection = context.connector().connect(endpoints, security, dialTimeoutNs, commandTimeoutNs, isNumbered);
            connections.put(name, connection);
        }
        return connection;
    }

    @Override
    public void close() {
        new ArrayList<>(connections.values()).forEach(Connection::close);
        connections.clear();
    }
}
