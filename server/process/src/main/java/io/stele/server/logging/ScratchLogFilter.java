package io.stele.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.stele.server.warmup.WarmUp;
import org.slf4j.Marker;

/** Drops the log lines of the warm-up's scratch members. */
final class ScratchLogFilter extends TurboFilter {
    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
        return WarmUp.isScratchThread() ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
