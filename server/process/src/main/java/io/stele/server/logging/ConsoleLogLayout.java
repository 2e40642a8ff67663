package io.stele.server.logging;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.util.CachingDateFormatter;
import io.stele.protocol.Secrets;
import java.util.List;

/** Time, level and message. Logback's pattern layout would load all its converters at each start. */
final class ConsoleLogLayout extends LayoutBase<ILoggingEvent> {
    private static final int LEVEL_WIDTH = 6;

    private final ThrowableProxyConverter exceptions = new ThrowableProxyConverter();
    private final Secrets secrets = Secrets.ofProcess();

    /** Loaded with the first line, which most commands never write. */
    private static final class Time {
        static final CachingDateFormatter FORMAT = new CachingDateFormatter("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    }

    ConsoleLogLayout() {
        exceptions.setOptionList(List.of("short"));
        exceptions.start();
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String level = event.getLevel().toString();
        return Time.FORMAT.format(event.getTimeStamp())
                + ' '
                + level
                + " ".repeat(LEVEL_WIDTH - level.length())
                + secrets.redact(String.valueOf(event.getFormattedMessage()))
                + System.lineSeparator()
                + (event.getThrowableProxy() == null ? "" : secrets.redact(exceptions.convert(event)));
    }
}
