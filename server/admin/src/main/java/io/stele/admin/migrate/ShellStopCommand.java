package io.stele.admin.migrate;

import io.stele.transport.source.KeySourceException;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code --stop-command}, which {@code sh} runs. */
final class ShellStopCommand implements StopCommand {
    /** The first word of a command line, if the shell takes it literally. */
    private static final Pattern PROGRAM = Pattern.compile("\\s*([\\w./-]+)(?:[\\s;]|$)");

    /** Some shells' {@code command -v} accepts any path that exists. */
    private static final String FINDS_PROGRAM =
            "case $1 in */*) [ -f \"$1\" ] && [ -x \"$1\" ] ;; *) command -v -- \"$1\" >/dev/null ;; esac";

    private final String command;
    private Process process;

    /** {@code command} may be null. */
    ShellStopCommand(String command) {
        this.command = command;
    }

    /** A typing error would show only after the point of no return. */
    @Override
    public void check() throws IOException, InterruptedException {
        if (command == null) {
            return;
        }
        if (command.isBlank() || spawn("sh", "-n", "-c", command).waitFor() != 0) {
            throw new KeySourceException("--stop-command is not a valid shell command");
        }
        Matcher program = PROGRAM.matcher(command);
        if (program.lookingAt()
                && spawn("sh", "-c", FINDS_PROGRAM, "sh", program.group(1)).waitFor() != 0) {
            throw new KeySourceException(
                    "--stop-command: '" + program.group(1) + "' is not a program; check its path and its mode");
        }
    }

    @Override
    public boolean start() throws IOException {
        if (command != null) {
            process = spawn("sh", "-c", command);
        }
        return command != null;
    }

    private static Process spawn(String... arguments) throws IOException {
        return new ProcessBuilder(arguments).inheritIO().start();
    }

    @Override
    public Progress progress() {
        if (process == null) {
            return Progress.NONE;
        }
        return process.isAlive() ? Progress.RUNNING : Progress.ended(process.exitValue());
    }
}
