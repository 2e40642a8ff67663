package io.stele.protocol;

import java.util.EnumMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/** Logs that a {@link Limit} was reached, at most once in 10 s for each limit. Thread-safe. */
public final class LimitLog {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final Consumer<String> log;
    private final NanoClock clock;
    private final EnumMap<Limit, Tally> tallies = new EnumMap<>(Limit.class);

    private static final class Tally {
        long loggedNs;
        long unloggedCount;
    }

    public LimitLog(Consumer<String> log, NanoClock clock) {
        this.log = log;
        this.clock = clock;
    }

    public void onReached(Limit limit) {
        onReached(limit, "");
    }

    /** {@code detail} names the client and the cause. It may contain a client's text. */
    public synchronized void onReached(Limit limit, String detail) {
        long nowNs = clock.nanoTime();
        Tally tally = tallies.get(limit);
        if (tally == null) {
            tally = new Tally();
            tallies.put(limit, tally);
        } else if (nowNs - tally.loggedNs < INTERVAL_NS) {
            tally.unloggedCount++;
            return;
        }
        String earlier = tally.unloggedCount == 0 ? "" : " (" + tally.unloggedCount + " more since the last report)";
        tally.loggedNs = nowNs;
        tally.unloggedCount = 0;
        String suffix = (detail.isEmpty() ? "" : "; " + PrintableText.of(detail)) + earlier;
        log.accept("refused or ended a request at the limit " + limit.label() + ": " + limit.description() + suffix);
    }
}
