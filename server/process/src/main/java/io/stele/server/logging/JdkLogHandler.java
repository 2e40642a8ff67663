package io.stele.server.logging;

import java.text.MessageFormat;
import java.util.Locale;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards warnings and errors from the JDK's logging to the server's log. */
final class JdkLogHandler extends Handler {
    JdkLogHandler() {
        setLevel(Level.WARNING);
    }

    @Override
    public void publish(LogRecord line) {
        if (!isLoggable(line)) {
            return;
        }
        String name = line.getLoggerName() == null ? "jdk" : line.getLoggerName();
        Logger log = LoggerFactory.getLogger(name);
        String text = line.getMessage();
        if (line.getParameters() != null && line.getParameters().length > 0) {
            text = new MessageFormat(text, Locale.ROOT).format(line.getParameters());
        }
        if (line.getLevel().intValue() >= Level.SEVERE.intValue()) {
            log.error(text, line.getThrown());
        } else {
            log.warn(text, line.getThrown());
        }
    }

    @Override
    public void flush() {
        // nothing is buffered
    }

    @Override
    public void close() {
        // no resources to release
    }
}
