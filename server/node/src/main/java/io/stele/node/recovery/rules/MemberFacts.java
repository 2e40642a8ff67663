package io.stele.node.recovery.rules;

import java.util.List;

/**
 * What a running member adds to its timeline when it answers a query.
 *
 * @param hasRemovedSender whether it is a voter with an intact state that has applied the removal of the query's sender
 * @param incarnation the number on its disk
 * @param unlistedIds the running members of its timeline that its member list lacks
 * @param linkedIds the members with which it exchanges frames in both directions
 * @param space null from a member of release 0.10.0
 */
public record MemberFacts(
        boolean hasRemovedSender, long incarnation, List<Long> unlistedIds, List<Long> linkedIds, DiskSpace space) {
    /** What a file has in their place. */
    static final MemberFacts NONE = new MemberFacts(false, 0, List.of(), List.of(), new DiskSpace(0, 0));

    public MemberFacts {
        unlistedIds = List.copyOf(unlistedIds);
        linkedIds = List.copyOf(linkedIds);
    }
}
