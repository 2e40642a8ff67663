package io.stele.node.state;

import io.stele.node.log.FileGuard;
import io.stele.node.log.MemberMetadata;
import io.stele.node.platform.DiskPace;
import io.stele.node.platform.Wakeable;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.storage.file.StorageException;
import io.stele.storage.wal.Wal;
import java.util.function.IntSupplier;
import org.agrona.concurrent.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares WAL segments, so that the node thread never waits for zeros to reach the disk, and measures the free disk
 * space. It also saves the staged superblock and superseded timelines, and checks that the files still have their
 * names. It has its own thread because a checkpoint takes long, and a busy node needs segments meanwhile.
 */
public final class SpaceAgent implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceAgent.class);

    private final MemberMetadata metadata;
    private final TimelineFile timelineFile;
    private final Wal wal;
    private final SpaceGuard space;
    private final FileGuard files;
    private final IntSupplier step = this::step;
    private final DiskPace pace = new DiskPace();
    private Wakeable node = Wakeable.NEVER_ASLEEP;
    private Wakeable self = Wakeable.NEVER_ASLEEP;

    public SpaceAgent(MemberMetadata metadata, TimelineFile timelineFile, Wal wal, SpaceGuard space, FileGuard files) {
        this.files = files;
        this.timelineFile = timelineFile;
        this.metadata = metadata;
        this.wal = wal;
        this.space = space;
    }

    /** Sets how the node's thread and this agent's thread are woken; call before the threads start. */
    public void wakers(Wakeable ofNode, Wakeable ofSelf) {
        node = ofNode;
        self = ofSelf;
    }

    /** The agent rests only between the steps of filling a segment that is not needed soon. */
    public DiskPace pace() {
        return pace;
    }

    /** Node thread: there is work for this agent. */
    public void wake() {
        self.wake();
    }

    /** Any thread: whether there is work that the node thread would otherwise have to do itself. */
    public boolean isWanted() {
        return (wal.wantsWork() || metadata.hasStaged()) && !files.isLost();
    }

    @Override
    public int doWork() {
        files.poll();
        try {
            return files.runUnlessLost(step);
        } catch (StorageException e) {
            if (!files.isLost()) {
                throw e;
            }
            LOG.info("the first sign of deleted files was: {}", e.getMessage());
            files.save();
            return 1;
        }
    }

    private int step() {
        int workCount = timelineFile.saveStaged() ? 1 : 0;
        if (metadata.saveStaged()) {
            workCount++;
            node.wake();
        }
        workCount += wal.doWork();
        pace.speed(wal.isFillingAhead() ? DiskPace.Speed.GENTLE : DiskPace.Speed.URGENT);
        space.segmentRefused(wal.isSegmentRefused());
        if (space.measure() || workCount > 0) {
            node.wake();
        }

        return workCount;
    }

    @Override
    public String roleName() {
        return "stele-space";
    }
}
