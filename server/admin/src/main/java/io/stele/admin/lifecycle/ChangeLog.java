package io.stele.admin.lifecycle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Logs the reason of a repeated decision only when it changes. */
public final class ChangeLog {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);

    private String last = "";

    public void log(Level level, String line) {
        if (!line.equals(last)) {
            last = line;
            LOG.atLevel(level).log("{}", line);
        }
    }
}
