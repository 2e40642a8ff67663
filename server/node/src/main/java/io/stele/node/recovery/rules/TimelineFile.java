package io.stele.node.recovery.rules;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data directory's {@link SupersededTimelines}. The file exists only after a recovery, and older releases ignore it.
 */
public final class TimelineFile {
    public static final String NAME = "lineage";

    /** While a recovery changes the timeline ID and the state: the former timeline, and the members that it keeps. */
    public static final String RECOVERY = NAME + ".recovery";

    /** Until a kept member has set its data aside: the report of a member of the new timeline. */
    public static final String SUCCESSOR = NAME + ".successor";

    private static final Logger LOG = LoggerFactory.getLogger(TimelineFile.class);
    private static final String NEW_NAME = NAME + ".new";

    private final FileStore files;
    private final AtomicReference<TimelineReport> staged = new AtomicReference<>();
    private boolean isWaitingForSpace;

    public TimelineFile(FileStore files) {
        this.files = files;
    }

    /** Damage does not keep a member from starting: its queries bring the records back. */
    public SupersededTimelines read() {
        TimelineReport report = read(files, NAME);
        return report == null ? SupersededTimelines.NONE : report.timelines();
    }

    /** Null if the file is missing or damaged. */
    public static TimelineReport read(FileStore files, String name) {
        if (!files.exists(name)) {
            return null;
        }
        try (StoredFile file = files.open(name)) {
            byte[] bytes = new byte[(int) Math.min(file.length(), TimelineReportDescriptor.LENGTH_MAX)];
            if (!file.readFully(0, ByteBuffer.wrap(bytes))) {
                throw new IllegalArgumentException("the disk cannot read it");
            }
            return TimelineReportDescriptor.decode(bytes);
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "ignoring the damaged file '{}': {}; only its peers can now tell this member of earlier recoveries",
                    name,
                    e.getMessage());
            return null;
        }
    }

    /** Atomic, and durable when it returns. */
    public void save(TimelineReport report) {
        if (!report.timelines().equals(SupersededTimelines.NONE) || files.exists(NAME)) {
            save(files, NAME, report);
        }
    }

    /** Likewise, under any name. */
    public static void save(FileStore files, String name, TimelineReport report) {
        if (files.exists(NEW_NAME)) {
            files.delete(NEW_NAME);
        }
        byte[] bytes = TimelineReportDescriptor.encode(report);
        try (StoredFile file = files.create(NEW_NAME, bytes.length)) {
            file.write(0, ByteBuffer.wrap(bytes));
            file.sync();
        }
        files.rename(NEW_NAME, name);
    }

    /** For the node thread, which must not wait for the disk. */
    public void stage(TimelineReport report) {
        staged.set(report);
    }

    /** For one other thread. False if nothing is staged, or if it stays staged because the disk is full. */
    public boolean saveStaged() {
        TimelineReport report = staged.get();
        if (report == null) {
            return false;
        }
        try {
            save(report);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.NO_SPACE) {
                throw e;
            }
            if (!isWaitingForSpace) {
                LOG.warn("cannot save the file '{}' until the disk has space: {}", NAME, e.getMessage());
            }
            isWaitingForSpace = true;
            return false;
        }
        isWaitingForSpace = false;
        staged.compareAndSet(report, null);
        return true;
    }
}
