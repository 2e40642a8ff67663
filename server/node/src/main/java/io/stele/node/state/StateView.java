package io.stele.node.state;

import io.stele.machine.MachineView;
import io.stele.machine.kv.HistoryHash;
import io.stele.node.platform.Durations;
import io.stele.storage.page.ReadView;

/** The read side of the {@link StateStore}. */
public interface StateView {
    /** The replicated state. A snapshot install replaces it, so callers do not keep it. */
    MachineView machine();

    /** Whether the state has diverged or is unreadable, and waits for a snapshot; any thread. */
    boolean isFenced();

    /** The operator's text for a member that a recovery has declared lost; null for any other. Any thread. */
    String lostReason();

    /** Whether this member is the reason that it does not serve, so that clients should try another. */
    default boolean isFencedOrLost() {
        return isFenced() || lostReason() != null;
    }

    /** Whether the members' states differ and no majority agrees; any thread. */
    boolean isClusterCorrupt();

    /** Whether the free disk space is below the reserve; any thread. */
    boolean isDiskFull();

    /** Whether data files were deleted or replaced, so that nothing more becomes durable here; any thread. */
    boolean areFilesLost();

    /** The operator's text for that; null if it has not happened. */
    String lostFilesProblem();

    /** Whether the disk is full and pinned views keep a significant amount of space from being reused. */
    boolean arePinnedPagesNeeded();

    /** Whether the free disk space is below twice the reserve; any thread. */
    boolean isDiskLow();

    /** Whether pinned views keep a significant amount of space from being reused. */
    boolean areManyPagesPinned();

    /** Bytes of the page file. */
    long fileLength();

    /** Bytes of the page file that hold data, without compacted versions that are still stored. */
    long spaceUsed();

    /** Bytes of the page file that a snapshot of this state would copy, with their part of the pages. */
    long snapshotBytes();

    /** The free disk space that this member needs to receive a snapshot of that size beside its own state. */
    long freeBytesToReceive(long snapshotBytes);

    /** Bytes that the page store can still allocate. */
    long spaceObtainable();

    /** Pins the current pages until the view is closed. */
    ReadView pin();

    /** Begins a hash of the history up to a revision. */
    HistoryHash historyHash(long revision);

    /** Whether clients may be served from this state. */
    default boolean serves() {
        return !isFencedOrLost() && !isClusterCorrupt();
    }

    /** Free bytes on the data disk, or on a separate disk of the WAL if that is low and has fewer. */
    long diskFreeBytes();

    /** Free bytes on the data disk alone. */
    long dataFreeBytes();

    /** The time of each write and sync of the page file. */
    Durations commitDurations();

    StorageFigures storageFigures();

    /** Bytes that the background scrub has verified since the start. */
    long scrubbedBytes();

    /** Passes that the background scrub has completed since the start. */
    long scrubPassCount();
}
