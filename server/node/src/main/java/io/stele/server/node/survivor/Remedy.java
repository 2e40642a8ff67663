package io.stele.server.node.survivor;

import java.util.List;

/**
 * The command that makes a waiting cluster serve, if its missing members and disks cannot return.
 *
 * @param memberId the member on whose host the command runs
 * @param lostIds the members to name in {@code --lost}
 */
public record Remedy(Command command, long memberId, List<Long> lostIds) {
    /** In the order of preference. */
    public enum Command {
        CONTINUE,
        RECOVER,
        RESTORE
    }
}
