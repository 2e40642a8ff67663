package io.stele.storage.file.sim;

/** The faults that a {@link FaultPlan} can inject into one disk call. */
public enum DiskFault {
    /** No fault. */
    NONE,
    /** The machine stops before the call has had any effect. */
    CRASH_BEFORE,
    /** The machine crashes during the call, which takes effect partly, fully or not at all. */
    CRASH_INSIDE,
    /** The machine crashes after the call has taken effect, before it returns. */
    CRASH_AFTER,
    /**
     * The call fails with an input/output error. A sync that fails has written some sectors and forgets the rest: the
     * next one reports success without them, as Linux does.
     */
    EIO,
    /** The call fails because the disk is full, and has no effect. */
    NO_SPACE,
    /** A sync reports success but makes nothing durable. Other calls are unaffected. */
    LOST_SYNC
}
