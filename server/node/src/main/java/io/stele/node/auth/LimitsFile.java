package io.stele.node.auth;

import io.stele.settings.UserLimits;
import io.stele.transport.tls.ReloadListener;
import io.stele.transport.tls.WatchedFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows {@code --user-limits-file}. A version that cannot be used is logged, and the previous one stays in force. */
public final class LimitsFile implements ReloadListener {
    private static final Logger LOG = LoggerFactory.getLogger(LimitsFile.class);
    private static final long RELOAD_NS = TimeUnit.SECONDS.toNanos(1);

    private final AuthWorkers workers;
    /** Null without a file. */
    private final WatchedFiles<UserLimits> file;

    private long reloadedNs;
    private boolean isReloading;

    public LimitsFile(Path path, AuthWorkers workers, long nowNs) {
        this.workers = workers;
        file = path == null ? null : new WatchedFiles<>(List.of(path), () -> UserLimits.read(path), this);
        reloadedNs = nowNs;
    }

    /** The same instance until the file changes. */
    public UserLimits limits() {
        return file == null ? UserLimits.NONE : file.value();
    }

    public void onTick(long nowNs) {
        if (file != null && !isReloading && nowNs - reloadedNs >= RELOAD_NS) {
            isReloading = true;
            reloadedNs = nowNs;
            workers.runSignatureWork(file::reload, isReplaced -> isReloading = false);
        }
    }

    @Override
    public void onRejected(List<Path> files, String cause) {
        LOG.warn("keeping the previous limits per user: {}", cause);
    }

    @Override
    public void onReloaded(List<Path> files) {
        LOG.info("reloaded the limits per user from {}", files.get(0));
    }
}
