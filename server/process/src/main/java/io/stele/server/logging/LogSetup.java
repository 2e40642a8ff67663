package io.stele.server.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.settings.ConfigException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.logging.Handler;
import org.slf4j.LoggerFactory;

/** Logging, on standard error at first, configured without files; logback finds this class by its service entry. */
public final class LogSetup extends ContextAwareBase implements Configurator {
    /** Lines queued for a slow log consumer; more are dropped. */
    private static final int WAITING_MAX = 4096;

    /** How long an exiting process waits for the queue to drain. */
    private static final int LAST_WORDS_MS = 500;

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (isEmbedded()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        var root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(appender(context, "default", false, null));
        context.getLogger("io.netty").setLevel(Level.WARN);
        // It only warns, with a stack trace, about connections that closed before they were served.
        context.getLogger("io.netty.bootstrap.ServerBootstrap").setLevel(Level.ERROR);
        // It warns in a container without a MAC address, which it wants only for channel IDs.
        context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        context.getLogger("net.openhft").setLevel(Level.WARN);
        // It quotes the proxy variables and the lines of a credentials file that it cannot parse.
        context.getLogger("software.amazon.awssdk").setLevel(Level.OFF);
        context.addTurboFilter(new ScratchLogFilter());
        takeOver(java.util.logging.Logger.getLogger(""));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** An application that embeds the server keeps its own logging. */
    private static boolean isEmbedded() {
        return LogSetup.class.getResource("/io/stele/testkit/EmbeddedStele.class") != null
                || LogSetup.class.getResource("/logback.xml") != null;
    }

    /** Redirects the JDK's own logging to this log. */
    private static void takeOver(java.util.logging.Logger root) {
        for (Handler handler : root.getHandlers()) {
            root.removeHandler(handler);
        }
        root.addHandler(new JdkLogHandler());
    }

    /**
     * Sends the log to {@code stderr}, {@code stdout} or files. In JSON mode, all other console output is converted to
     * JSON too.
     *
     * <p>A separate thread writes the log, so that a stalled terminal, pipe or journal does not block the node.
     * {@link #close} flushes the last lines.
     *
     * @param rotation null if files are not rotated
     */
    static void to(List<String> outputs, boolean isJson, LogRotation rotation) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        List<AsyncAppender> appenders = new ArrayList<>();
        for (String output : outputs) {
            appenders.add(withoutWaiting(context, appender(context, output, isJson, rotation), isJson));
        }
        var root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        appenders.forEach(root::addAppender);
        if (isJson) {
            System.setOut(LineLogger.stream("stdout"));
            System.setErr(LineLogger.stream("stderr"));
        }
    }

    private static AsyncAppender withoutWaiting(
            LoggerContext context, OutputStreamAppender<ILoggingEvent> slow, boolean namesCaller) {
        AsyncAppender appender = new AsyncAppender();
        appender.setContext(context);
        appender.setQueueSize(WAITING_MAX);
        appender.setDiscardingThreshold(0); // nothing is dropped before the queue is full
        appender.setNeverBlock(true);
        appender.setIncludeCallerData(namesCaller);
        appender.setMaxFlushTime(LAST_WORDS_MS);
        appender.addAppender(slow);
        appender.start();
        return appender;
    }

    /** Flushes and stops the log before the process exits. */
    public static void close() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }

    private static OutputStreamAppender<ILoggingEvent> appender(
            LoggerContext context, String output, boolean isJson, LogRotation rotation) {
        Encoder<ILoggingEvent> encoder = isJson ? new JsonLogEncoder() : lines();
        encoder.setContext(context);
        encoder.start();
        OutputStreamAppender<ILoggingEvent> appender = switch (output) {
            case "default", "stderr", "systemd/journal" -> // systemd reads it there
                console("System.err", FileDescriptor.err, isJson);
            case "stdout" -> console("System.out", FileDescriptor.out, isJson);
            default -> to(file(Path.of(output), rotation));
        };
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    /** JSON bypasses {@code System.out} and {@code System.err}, which are redirected into the log. */
    private static OutputStreamAppender<ILoggingEvent> console(String name, FileDescriptor descriptor, boolean isJson) {
        if (isJson) {
            return to(new FileOutputStream(descriptor));
        }
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setTarget(name);
        return console;
    }

    private static OutputStreamAppender<ILoggingEvent> to(OutputStream stream) {
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
        appender.setOutputStream(stream);
        return appender;
    }

    private static OutputStream file(Path path, LogRotation rotation) {
        try {
            boolean isDevice =
                    path.toString().startsWith("/dev/std") || (Files.exists(path) && !Files.isRegularFile(path));
            return rotation == null || isDevice
                    ? RotatingFile.append(path)
                    : new RotatingFile(
                            path,
                            rotation,
                            InstantSource.system(),
                            Executors.newSingleThreadExecutor(new DefaultThreadFactory("stele-log-backups", true)));
        } catch (IOException e) {
            throw new ConfigException("--log-outputs: cannot write " + path + ": " + e);
        }
    }

    private static Encoder<ILoggingEvent> lines() {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setLayout(new ConsoleLogLayout());
        return encoder;
    }

    /** Sets the least severe level that our own code logs. */
    public static void level(String level) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.getLogger("io.stele").setLevel(Level.toLevel(level));
    }
}
