package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.stele.node.SimCluster.Member;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** An idle node sleeps for up to a heartbeat interval. That time counts against its disk, and is no pause. */
final class SleepTest {
    private static final Pattern FSYNC_WAIT = Pattern.compile("a WAL fsync has not returned for (\\d+) ms");

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.stele.node");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final SimCluster cluster = new SimCluster(1);
    private final Member member = cluster.leader();

    @BeforeEach
    void captureLog() {
        logger.setLevel(Level.WARN);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void close() {
        logger.detachAppender(log);
        logger.setLevel(null);
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 100, 300, 2000})
    void shouldCountSleepAsAWaitForTheDisk(int heartbeatMs) {
        hangTheDisk(heartbeatMs);
        long beganNs = cluster.nowNs;
        cluster.until("a warning", () -> !lines("has not returned").isEmpty());
        assertEquals(millisSince(beganNs), loggedWaitMs(), 2.0);
        assertEquals(List.of(), lines("process pause"));
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 2000})
    void shouldNotCountAPauseAsAWaitForTheDisk(int heartbeatMs) {
        hangTheDisk(heartbeatMs);
        member.pausedUntilNs = cluster.nowNs + TimeUnit.SECONDS.toNanos(5);
        cluster.rounds(5000);
        long beganNs = cluster.nowNs;
        cluster.until("a warning", () -> !lines("has not returned").isEmpty());
        assertEquals(millisSince(beganNs), loggedWaitMs(), 2.0);
        assertEquals(1, lines("process pause").size());
    }

    private void hangTheDisk(int heartbeatMs) {
        cluster.electionTimeoutMs = 5 * heartbeatMs;
        member.restart();
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        member.pauseFsync(TimeUnit.MINUTES.toNanos(1));
        member.put(1, "a", "2");
        cluster.round();
        member.sleepsAsPlanned = true;
    }

    private double millisSince(long beganNs) {
        return (cluster.nowNs - beganNs) / 1e6;
    }

    private double loggedWaitMs() {
        Matcher wait = FSYNC_WAIT.matcher(lines("has not returned").get(0));
        assertTrue(wait.find());
        return Double.parseDouble(wait.group(1));
    }

    private List<String> lines(String text) {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(text))
                .toList();
    }
}
