package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.Host;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.server.Server;
import io.stele.server.config.ConfigText;
import io.stele.server.config.LaunchSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;
import picocli.CommandLine;

/** A host whose member runs in the test's JVM. For the commands, it takes the place of systemd. */
final class ServedHost implements SystemdUnit.Programs, AutoCloseable {
    /** The member passes its trial with this setting, and then fails to start. */
    static final String FATAL_PRIORITY = "13";

    static final int KILLED = -1;

    /** Ends a command as a power cut would, without its going back. */
    static final class Kill extends Error {
        private static final long serialVersionUID = 1;
    }

    record Result(int exitCode, String output) {}

    private final Path directory;
    private final StringBuilder history;
    private RunningHost running;
    private Server server;
    private Map<String, String> startedWith;
    private boolean allowsStop = true;
    private int stepsLeft = -1;
    private Runnable fault;

    ServedHost(Path directory, StringBuilder history) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.history = history;
    }

    Path file() {
        return directory.resolve("stele.yaml");
    }

    Map<String, String> settings() {
        return ConfigText.read(file()).values();
    }

    Host host() {
        return HostFile.hostOf(HostFile.parse(
                List.of("--config-file=" + file()), ConfigText.read(file()).defaults()));
    }

    /** Null unless the member runs. */
    Map<String, String> startedWith() {
        return server == null ? null : startedWith;
    }

    void allowStop(boolean value) {
        allowsStop = value;
    }

    /** For the next command. A step is a line of its output, or a call of systemctl. */
    void atStep(int step, Runnable injected) {
        stepsLeft = step;
        fault = injected;
    }

    Result stele(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.add(1, "--config-file=" + file());
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output) {
            @Override
            public void println(String line) {
                super.println(line);
                onStep();
            }
        };
        CommandLine line = Main.commandLine(arguments).setOut(out).setErr(new PrintWriter(output));
        standIn(line.getSubcommands().get(command[0]).getCommandSpec());
        history.append("\n")
                .append(directory.getFileName())
                .append("$ ")
                .append(List.of(command))
                .append('\n');
        try {
            return new Result(Main.run(line, arguments.toArray(String[]::new)), output.toString());
        } catch (Kill e) {
            return new Result(KILLED, output.append("(killed)").toString());
        } finally {
            stepsLeft = -1;
            history.append(output);
        }
    }

    /** As the unit does. */
    void boot() throws IOException {
        close();
        assertEquals(0, stele("configure", "--before-start").exitCode(), history::toString);
        start();
    }

    @Override
    public String run(List<String> command) throws IOException {
        onStep();
        String verb = command.get(1);
        if (verb.matches("stop|restart")) {
            assertTrue(allowsStop, () -> "the command stops the member, after " + history);
            close();
        }
        if (verb.matches("start|restart") && server == null) {
            start();
        }
        return verb.equals("show")
                ? "UnitFileState=enabled\nActiveState=" + (server == null ? "failed" : "active")
                : "";
    }

    /** Returns when the member serves, or has failed. */
    void start() throws IOException {
        Host host = host();
        if (host.flag("leader-priority").equals(FATAL_PRIORITY)) {
            return;
        }
        startedWith = settings();
        running = new RunningHost(host);
        try {
            String members = new HostLifecycle(host).awaitStart();
            server = Main.launch(
                    HostFile.changed(host, Map.of("initial-cluster", members)).config(), new LaunchSettings());
            running.onLaunched(server.node());
        } catch (RuntimeException e) {
            history.append("\nthe member has failed: ").append(e).append('\n');
            close();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {

        CloseHelper.closeAll(running, server);
        running = null;
        server = null;
    }

    private void standIn(CommandLine.Model.CommandSpec spec) {
        if (spec.userObject() instanceof UnitOptions unit) {
            unit.standIn(this);
        }
        spec.mixins().values().forEach(this::standIn);
    }

    private void onStep() {
        if (stepsLeft-- == 0) {
            fault.run();
        }
    }
}
