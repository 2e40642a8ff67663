package io.stele.node.recovery.rules;

import java.util.EnumSet;

/** The kinds of steps that a scenario limits. */
enum Fault {
    /** A restart, with or without a checkpoint. One that no handshake follows is a failed start. */
    CRASH,
    CUT_WAL,
    EMPTY_DISK,
    /** Two disks are emptied at once. */
    BOOTSTRAP_AGAIN,
    /** Taking an image, and returning to it, each count. */
    IMAGE,
    /** One disk is emptied, and another returns to its image. */
    TWO_AGES,
    /** A message overtakes a handshake, or arrives from an earlier timeline. */
    LATE_MESSAGE,
    /** A copy of a member runs at another address. */
    COPY,
    /** {@code stele recover} or {@code stele restore}. */
    RECOVERY,
    /** A member returns to the image that it has from the scenario's start. */
    REVERT,
    /** A leader's messages overtake the first answer to a new process. */
    OVERTAKEN_ANSWER;

    /** All but those that need a start of their own. */
    static Fault[] general() {
        return EnumSet.range(CRASH, RECOVERY).toArray(Fault[]::new);
    }
}
