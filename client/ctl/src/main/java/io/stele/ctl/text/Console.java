package io.stele.ctl.text;

import io.stele.protocol.Secrets;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;

/**
 * Standard input, output and error as byte streams. All printed text is an octet string: see {@link Octets}.
 *
 * <p>Output is buffered. It is flushed when a command ends, and before any write to standard error, so that the two
 * keep their order on a terminal.
 */
public final class Console {
    private static final int BUFFER_LENGTH = 64 * 1024;

    private final InputStream in;
    private final OutputStream out;
    private final OutputStream err;
    private final boolean isStandard;
    private final byte[] buffer = new byte[BUFFER_LENGTH];
    private int buffered;

    public Console(InputStream in, OutputStream out, OutputStream err) {
        this(in, out, err, false);
    }

    private Console(InputStream in, OutputStream out, OutputStream err, boolean isStandard) {
        this.isStandard = isStandard;
        this.in = in instanceof BufferedInputStream ? in : new BufferedInputStream(in);
        this.out = out;
        this.err = err;
    }

    /** The process's own standard streams. */
    public static Console standard() {
        return new Console(
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                true);
    }

    /** Whether this console prints to the process's standard output, which a child process can inherit. */
    boolean isStandard() {
        return isStandard;
    }

    void print(String octets) {
        int length = octets.length();
        for (int done = 0; done < length; ) {
            if (buffered == BUFFER_LENGTH) {
                drain();
            }
            int count = Math.min(length - done, BUFFER_LENGTH - buffered);
            copy(octets, done, count);
            done += count;
        }
    }

    public void println(String octets) {
        print(octets);
        print("\n");
    }

    void print(byte[] bytes) {
        if (bytes.length > BUFFER_LENGTH - buffered) {
            drain();
        }
        if (bytes.length > BUFFER_LENGTH) {
            write(out, bytes, bytes.length);
        } else {
            System.arraycopy(bytes, 0, buffer, buffered, bytes.length);
            buffered += bytes.length;
        }
    }

    public void flush() {
        drain();
        try {
            out.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    public void complain(String octets) {
        flush();
        byte[] line = Octets.bytes(Secrets.ofProcess().redact(octets) + "\n");
        write(err, line, line.length);
        try {
            err.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** The next line without its terminator, or null at the end of the input. */
    public String readLine() {
        ByteArrayOutputStream line = new ByteArrayOutputStream(80);
        try {
            int next = in.read();
            if (next < 0) {
                return null;
            }
            for (; next >= 0 && next != '\n'; next = in.read()) {
                line.write(next);
            }
        } catch (IOException e) {
            throw failure(e);
        }
        return Octets.of(line.toByteArray());
    }

    /** Reads a line without echoing it. */
    @SuppressWarnings("SystemConsoleNull") // a console without a terminal reads the same input
    public String readPassword(String prompt) {
        java.io.Console terminal = System.console();
        if (terminal == null) {
            print(prompt);
            flush();
            return readLine();
        }
        char[] password = terminal.readPassword("%s", Octets.text(prompt));
        return password == null ? null : Octets.utf8(new String(password));
    }

    /**
     * Keeps the prompt out of standard output, which may be piped. Java offers no console in that case, so {@code stty}
     * hides the input.
     */
    @SuppressWarnings("SystemConsoleNull")
    public String readLoginPassword(String prompt) {
        if (isStandard && System.console() != null) {
            return readPassword(prompt);
        }
        if (!isStandard || !stty("-echo")) {
            return readLine();
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stty("echo")));
        try {
            complain(prompt);
            return readLine();
        } finally {
            stty("echo");
        }
    }

    /** False if standard input is not a terminal, or there is no {@code stty}. */
    private static boolean stty(String setting) {
        try {
            return new ProcessBuilder("stty", setting)
                            .redirectInput(ProcessBuilder.Redirect.INHERIT)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }

    public String readAll() {
        try {
            return Octets.of(in.readAllBytes());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @SuppressWarnings("deprecation") // getBytes of the low byte of each char is exactly what an octet string needs
    private void copy(String octets, int from, int count) {
        octets.getBytes(from, from + count, buffer, buffered);
        buffered += count;
    }

    private void drain() {
        int length = buffered;
        buffered = 0;
        write(out, buffer, length);
    }

    private static void write(OutputStream stream, byte[] bytes, int length) {
        if (length > 0) {
            try {
                stream.write(bytes, 0, length);
            } catch (IOException e) {
                throw failure(e);
            }
        }
    }

    private static CliException failure(IOException e) {
        String reason = String.valueOf(e.getMessage());
        return reason.contains(brokenPipeText())
                ? new CliException(CliException.BROKEN_PIPE, "")
                : new CliException(CliException.IO, Octets.utf8(reason));
    }

    /** Java reports EPIPE only by the system's text, which may be translated. This provokes the error to learn it. */
    private static String brokenPipeText() {
        try {
            Pipe pipe = Pipe.open();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                pipe.source().close();
                sink.write(ByteBuffer.allocate(1));
            }
            return "Broken pipe";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
