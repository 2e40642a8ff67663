package io.stele.perf.dev.fencing;

import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Controls a {@link LockHolder} in a child process. */
final class HolderProcess implements AutoCloseable {
    private static final long LINE_MAX_SECONDS = 120;
    private static final String END = "";

    private final Process process;
    private final BufferedWriter in;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    private HolderProcess(Process process) {
        this.process = process;
        in = new BufferedWriter(new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8));
        Thread reader = new Thread(this::read, "lock-holder");
        reader.setDaemon(true);
        reader.start();
    }

    static HolderProcess start(List<String> arguments) throws IOException {
        return new HolderProcess(Program.java(LockHolder.class.getName())
                .builder(arguments)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    private void read() {
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                lines.add(line);
            }
        } catch (IOException e) {
            // The holder was killed. The end marker makes a waiting caller fail.
        }
        lines.add(END);
    }

    /** Returns the words of the holder's next line, which must begin with {@code first}. */
    String[] next(String first) throws InterruptedException {
        String line = lines.poll(LINE_MAX_SECONDS, TimeUnit.SECONDS);
        if (line == null || !line.startsWith(first + " ")) {
            throw new BenchException("expected the lock holder to print '" + first + "' but got "
                    + (line == null ? "nothing" : line.equals(END) ? "nothing more" : "'" + line + "'"));
        }
        return line.split(" ");
    }

    void pause(boolean on) throws IOException, InterruptedException {
        Program.pause(process, on);
    }

    /** The line stays in the pipe while the holder is paused. */
    void say(String word) throws IOException {
        in.write(word + "\n");
        in.flush();
    }

    /** SIGKILL, which also ends a paused process. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
