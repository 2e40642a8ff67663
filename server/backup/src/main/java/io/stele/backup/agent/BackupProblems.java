package io.stele.backup.agent;

import io.stele.backup.IoFailures;
import io.stele.backup.UnavailableException;
import io.stele.protocol.Secrets;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The failures that have not been followed by a success. Publishes them, and logs them at a limited rate. */
final class BackupProblems {
    private static final Logger LOG = LoggerFactory.getLogger(BackupProblems.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /** What can fail, and recover, independently. */
    enum Activity {
        LOG,
        OWNER_MARK,
        SNAPSHOT,
        VERIFICATION,
        RETENTION
    }

    private final String destination;
    private final BackupProgress progress;
    private final Map<Activity, String> problems = new EnumMap<>(Activity.class);
    private boolean isLogged;
    private long nextLogNs;

    BackupProblems(String destination, BackupProgress progress, long nowNs) {
        this.destination = destination;
        this.progress = progress;
        nextLogNs = nowNs;
    }

    void onFailure(Activity activity, Exception failure, long nowNs) {
        String problem = Secrets.ofProcess().redact(IoFailures.describe(failure)); // the status page shows it
        problems.put(activity, problem);
        progress.errorCount.incrementAndGet();
        publish();
        if (nowNs - nextLogNs >= 0) {
            nextLogNs = nowNs + LOG_INTERVAL_NS;
            isLogged = true;
            LOG.atWarn()
                    .setCause(
                            failure instanceof IOException || failure instanceof UnavailableException ? null : failure)
                    .log("backup to {} failed: {}; the member keeps serving and retries", destination, problem);
        }
    }

    void onSuccess(Activity activity) {
        if (problems.remove(activity) == null) {
            return;
        }
        publish();
        if (problems.isEmpty() && isLogged) {
            isLogged = false;
            LOG.info("backup to {} works again", destination);
        }
    }

    private void publish() {
        progress.problem =
                problems.isEmpty() ? null : problems.values().iterator().next();
    }
}
