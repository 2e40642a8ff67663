package io.stele.node.state;

import io.stele.node.log.FileGuard;
import io.stele.node.platform.DiskPace;
import io.stele.node.platform.Durations;
import io.stele.node.platform.Wakeable;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.checkpoint.Checkpoint;
import io.stele.storage.wal.Wal;
import java.util.function.IntSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Writes checkpoints in the background, one range at a time. Its idle strategy rests between them as the
 * {@link DiskPace} requires.
 *
 * <p>One checkpoint is under way at a time. The node's agent hands it over with {@link #submit} and takes it back when
 * it is durable, with {@link #pollDone}.
 */
public final class CheckpointAgent implements Agent {
    private final Wal wal;
    private final FileGuard files;
    private final NanoClock clock;
    private final IntSupplier step = this::step;
    private final DiskPace pace = new DiskPace();
    private final Durations steps = Durations.ofDisk();
    private final OneToOneConcurrentArrayQueue<Runnable> retired = new OneToOneConcurrentArrayQueue<>(64);
    private Wakeable node = Wakeable.NEVER_ASLEEP;
    private Wakeable self = Wakeable.NEVER_ASLEEP;
    private volatile Checkpoint submitted;
    private volatile Checkpoint done;
    private volatile StorageException damage;
    private volatile Checkpoint incomingSubmitted;
    /** Written by this agent: the last checkpoint of an incoming snapshot that ended, and its failure. */
    private volatile Checkpoint incomingEnded;

    private StorageException incomingFailure;

    public CheckpointAgent(Wal wal, FileGuard files, NanoClock clock) {
        this.files = files;
        this.clock = clock;
        this.wal = wal;
    }

    /** Sets how the node's thread and this agent's thread are woken; call before the threads start. */
    public void wakers(Wakeable ofNode, Wakeable ofSelf) {
        node = ofNode;
        self = ofSelf;
    }

    public DiskPace pace() {
        return pace;
    }

    /** Node thread: there is work for this agent. */
    public void wake() {
        self.wake();
    }

    /** Node thread: whether a checkpoint is being written, or its result has not been polled yet. */
    public boolean isBusy() {
        return submitted != null || done != null || damage != null;
    }

    /** Node thread: abandons the incoming snapshot, whose store is then closed with {@link #retire}. */
    public void forgetIncoming() {
        incomingSubmitted = null;
    }

    /** Node thread: submits a checkpoint of the incoming snapshot. */
    public void submitIncoming(Checkpoint checkpoint) {
        incomingSubmitted = checkpoint;
    }

    /** Node thread: whether that checkpoint is durable or has failed for lack of space. */
    public boolean hasEnded(Checkpoint ofIncoming) {
        return incomingEnded == ofIncoming;
    }

    /** Node thread: whether a checkpoint of an incoming snapshot is being written. */
    public boolean isSavingIncoming() {
        Checkpoint received = incomingSubmitted;
        return received != null && received != incomingEnded;
    }

    /** Node thread: why the last incoming checkpoint failed, or null. The snapshot can then simply be discarded. */
    public StorageException incomingFailure() {
        return incomingFailure;
    }

    /** Node thread: queues a task for this agent's thread, so that it cannot overlap with work on the same store. */
    public void retire(Runnable task) {
        if (!retired.offer(task)) {
            throw new IllegalStateException("the queue of discarded snapshots is full");
        }
    }

    /** Node thread. */
    public void submit(Checkpoint checkpoint) {
        assert !isBusy() : "one checkpoint at a time";
        submitted = checkpoint;
    }

    /** Node thread: the progress of the checkpoint that is being written; 1 if there is none. */
    public double progress() {
        Checkpoint checkpoint = submitted;
        return checkpoint == null ? 1 : checkpoint.progress();
    }

    /** Runs the queued tasks, after this agent's thread has stopped. */
    public void finishRetired() {
        retired.drain(Runnable::run);
    }

    /** Node thread: the checkpoint that has become durable, or null. Throws if it has met a damaged page. */
    public Checkpoint pollDone() {
        StorageException met = damage;
        if (met != null) {
            damage = null;
            throw met;
        }
        Checkpoint checkpoint = done;
        if (checkpoint != null) {
            done = null;
        }
        return checkpoint;
    }

    /** The time of each write and sync of the page file, without the pauses between them. */
    public Durations stepDurations() {
        return steps;
    }

    @Override
    public int doWork() {
        return files.runUnlessLost(step);
    }

    private int step() {
        int workCount = workOnIncoming() + retired.drain(Runnable::run);
        Checkpoint checkpoint = submitted;
        if (checkpoint == null) {
            return workCount;
        }
        try {
            long beganNs = clock.nanoTime();
            boolean isUrgent = pace.speed() == DiskPace.Speed.URGENT;
            boolean hasMore = isUrgent ? checkpoint.step() : checkpoint.shortStep();
            steps.record(clock.nanoTime() - beganNs);
            if (hasMore) {
                if (pace.speed() == DiskPace.Speed.URGENT) {
                    node.wake();
                }
                return workCount + 1;
            }
            wal.syncHeaders();
            done = checkpoint;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT) {
                throw e;
            }
            damage = e; // the node decides whether peers can repair the page
        }
        submitted = null;
        node.wake();
        return workCount + 1;
    }

    private int workOnIncoming() {
        Checkpoint received = incomingSubmitted;
        if (received == null || received == incomingEnded) {
            return 0;
        }
        StorageException failure = null;
        try {
            if (received.step()) {
                return 1;
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.NO_SPACE) {
                throw e;
            }
            failure = e;
        }
        incomingFailure = failure; // published by the next write, after which the store may be closed
        incomingEnded = received;
        node.wake();
        return 1;
    }

    @Override
    public String roleName() {
        return "stele-checkpoint";
    }
}
