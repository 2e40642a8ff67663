package io.stele.node.survivor;

import java.util.List;

/**
 * The command that makes a waiting cluster serve, if its missing members and disks cannot return.
 *
 * @param memberId the member on whose host the command runs
 * @param lostIds the members to name in {@code --lost}
 */
public record Remedy(Command command, long memberId, List<Long> lostIds) {
    /** The commands, in the order of preference. */
    public enum Command {
        /** That member has a newer member list, so only its own message can name the command. */
        ASK,
        CONTINUE,
        RECOVER,
        RESTORE
    }
}
