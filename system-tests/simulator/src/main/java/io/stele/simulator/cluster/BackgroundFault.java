package io.stele.simulator.cluster;

import io.stele.simulator.Goal;

/** The faults that occur at a rate throughout the fault phase, and not at a turn of the {@link Nemesis}. */
enum BackgroundFault implements Goal {
    FRAME_LOST,
    FRAME_REPEATED,
    FRAME_CORRUPTED,
    FRAME_JITTER,
    PEER_BACK_PRESSURE,
    FALSE_PORT_UNREACHABLE,
    CLOCK_DRIFT,
    SLOW_CYCLE,
    PAGE_EVICTION,
    PAGE_READ_ERROR,
    BACKUP_CALL_ERROR,
    BACKUP_DIRECTORY_MISSING,
    BACKUP_DIRECTORY_FULL,
    BACKUP_DIRECTORY_HANGS
}
