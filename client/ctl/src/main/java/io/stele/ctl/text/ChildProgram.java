package io.stele.ctl.text;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Runs the user's program for {@code lock} and {@code watch}. It gets no input, and shares stelectl's output. */
public final class ChildProgram {
    private static final int BUFFER_LENGTH = 8192;

    /** Marks the caller's values of the variables that {@code bin/.launch.sh} has changed for this JVM. */
    private static final String CALLER_PREFIX = "STELE_CALLER_";

    private ChildProgram() {}

    /** Runs the program and returns its exit code. Processes that it has started may keep running. */
    public static int run(List<String> words, Map<String, String> variables, Console console) {
        List<String> command = new ArrayList<>();
        words.forEach(word -> command.add(Octets.text(word)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        restoreCallersVariables(builder.environment());
        variables.forEach((name, value) -> builder.environment().put(name, Octets.text(value)));
        console.flush();
        try {
            if (console.isStandard()) {
                // Inherit the output: a pipe would stay open until the program's last background process has ended.
                return builder.redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .start()
                        .waitFor();
            }
            Process process = builder.start();
            copy(process.getInputStream(), console);
            return process.waitFor();
        } catch (IOException e) {
            throw new CliException(CliException.ERROR, explain(words.get(0), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException(CliException.ERROR, "interrupted");
        }
    }

    /** In etcdctl's words, where the cause is the program's file. */
    private static String explain(String program, IOException failure) {
        File file = new File(Octets.text(program));
        boolean isPath = program.contains("/");
        if (!isPath && !isOnPath(file.getPath())) {
            return "exec: " + GoQuote.quote(program) + ": executable file not found in $PATH";
        }
        if (isPath && !canRun(file)) {
            return "fork/exec " + program + (file.exists() ? ": permission denied" : ": no such file or directory");
        }
        return Octets.utf8(failure.getMessage());
    }

    private static boolean isOnPath(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> canRun(new File(directory, program)));
    }

    private static boolean canRun(File file) {
        return file.isFile() && file.canExecute();
    }

    private static void restoreCallersVariables(Map<String, String> environment) {
        for (String kept : List.copyOf(environment.keySet())) {
            if (kept.startsWith(CALLER_PREFIX)) {
                String name = kept.substring(CALLER_PREFIX.length());
                String value = environment.remove(kept);
                if (value.isEmpty()) {
                    environment.remove(name);
                } else {
                    environment.put(name, value.substring("=".length()));
                }
            }
        }
    }

    private static void copy(InputStream from, Console console) throws IOException {
        byte[] buffer = new byte[BUFFER_LENGTH];
        for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
            console.print(Arrays.copyOf(buffer, count));
            console.flush();
        }
    }
}
