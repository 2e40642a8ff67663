package io.stele.simulator.cluster;

import io.stele.machine.cluster.MemberTable;
import io.stele.simulator.Violation;
import java.util.List;
import org.agrona.collections.LongHashSet;

/** A member wants to stop as removed only after some member has applied its removal. */
final class StopCheck {
    private final LongHashSet removedIds = new LongHashSet();

    /** Call after each duty cycle of a member. */
    void check(SimMember member, List<SimMember> all, boolean hasApplied) {
        MemberTable table = member.node().machine().members();
        boolean stops = member.node().status().removed();
        for (int i = 0; (hasApplied || stops) && i < all.size(); i++) {
            if (table.wasRemoved(all.get(i).memberId())) {
                removedIds.add(all.get(i).memberId());
            }
        }
        if (stops && !removedIds.contains(member.memberId())) {
            throw new Violation("removal", member + " stops as removed, although no member has applied its removal");
        }
    }
}
