package io.stele.server.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConsoleLogLayoutTest {
    @ParameterizedTest
    @ValueSource(strings = {"DEBUG", "INFO", "WARN", "ERROR"})
    void shouldWriteTheLinesOfEarlierReleases(String level) {
        LoggerContext context = new LoggerContext();
        PatternLayout released = new PatternLayout();
        released.setContext(context);
        released.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %msg%n%ex{short}");
        released.start();

        for (Throwable cause : new Throwable[] {null, new IllegalStateException("outer", new IOException("inner"))}) {
            LoggingEvent event = new LoggingEvent(
                    "", context.getLogger("test"), Level.toLevel(level), "key {}", cause, new Object[] {"%n"});
            assertEquals(released.doLayout(event), new ConsoleLogLayout().doLayout(event));
        }
    }
}
