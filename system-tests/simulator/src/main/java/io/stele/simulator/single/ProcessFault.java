package io.stele.simulator.single;

import io.stele.simulator.Goal;

/** How a process of the single node ends, or which fault it meets first. */
enum ProcessFault implements Goal {
    /** A clean stop at a random step. */
    CLEAN_STOP,
    /** Power is cut between two steps. */
    POWER_CUT,
    /** The process is killed between two steps; the page cache survives. */
    KILL,
    /** Power is cut before, during or after a random disk call. */
    CRASH_AT_CALL,
    /** A random disk call fails with an I/O error. */
    ERROR_AT_CALL,
    /** A random disk call fails with ENOSPC. */
    NO_SPACE_AT_CALL,
    /** The disk fills up at a random step, and has space again some steps later or after the restart. */
    FULL_DISK
}
