package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.OwnerMark;
import io.stele.backup.Series;
import io.stele.storage.file.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link OwnerMark} of one series as it was last read, and whether its holder still renews it. */
final class OwnerWatch {
    /** One renewal may have been under way when its writer was paused or killed. The next one needs a quorum. */
    static final int RENEWALS_AS_PROOF = 2;

    private static final Logger LOG = LoggerFactory.getLogger(OwnerWatch.class);

    private final Series series;
    private final NanoClock clock;
    private final EpochClock wallClock;
    private OwnerMark ownerMark;
    private long firstSeenNs;
    private boolean isUnreadable;
    private long renewalCount;
    private boolean hasLapsed;

    OwnerWatch(Series series, NanoClock clock, EpochClock wallClock) {
        this.series = series;
        this.clock = clock;
        this.wallClock = wallClock;
    }

    /** {@code listing}: made just before. */
    void refresh(Series.Listing listing) throws IOException {
        long beforeNs = clock.nanoTime();
        long beforeMs = wallClock.time();
        OwnerMark found = read(listing);
        if (found != null && !found.equals(ownerMark)) {
            boolean isRenewal = ownerMark != null && ownerMark.bootId() == found.bootId() && found.leaseMs() > 0;
            renewalCount = isRenewal ? renewalCount + 1 : 0;
            firstSeenNs = clock.nanoTime();
        }
        ownerMark = found;
        hasLapsed = ownerMark == null
                || ownerMark.leaseMs() == 0
                || beforeMs - ownerMark.timeMs() >= ownerMark.leaseMs()
                || TimeUnit.NANOSECONDS.toMillis(beforeNs - firstSeenNs) >= ownerMark.leaseMs();
    }

    private OwnerMark read(Series.Listing listing) throws IOException {
        try {
            OwnerMark found = OwnerMark.read(series);
            isUnreadable = false;
            return found;
        } catch (NoSuchFileException e) {
            if (listing.idleFiles().contains(series.ownerMarkPath())) {
                throw new IOException(
                        series.store().describe(series.ownerMarkPath()) + " is listed but does not exist", e);
            }
            isUnreadable = false;
        } catch (BackupException | UnsupportedVersionException e) {
            if (!isUnreadable) {
                LOG.warn("backup: cannot tell which member owns a series: {}", e.getMessage());
            }
            isUnreadable = true;
        }
        return null;
    }

    /** Null if the series has none, or if it {@link #isUnreadable}. */
    OwnerMark ownerMark() {
        return ownerMark;
    }

    /** Whether the file is damaged, or needs a key or a release that this member lacks. */
    boolean isUnreadable() {
        return isUnreadable;
    }

    /** How often this process has seen the present holder renew the owner mark. */
    long renewalCount() {
        return ownerMark == null ? 0 : renewalCount;
    }

    /** Whether the renewals show that the holder and this process have run at the same time. */
    boolean isRenewed() {
        return renewalCount() >= RENEWALS_AS_PROOF;
    }

    /** Whether the holder has stopped, or has not renewed the owner mark within its lease. */
    boolean hasLapsed() {
        return hasLapsed;
    }
}
