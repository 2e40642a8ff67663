package io.stele.node.recovery.rules;

import java.util.function.LongPredicate;

/** The first host as a copy at another address, and the members that are added to it. The real rule decides. */
final class Copies {
    private final Flaw flaw;

    Copies(Flaw flaw) {
        this.flaw = flaw;
    }

    /** Whether the leader accepts an addition. */
    boolean admitsMembers(World world, Host leader) {
        LongPredicate isElsewhere = id -> id == 1 && listsOriginal(world, leader);
        return flaw == Flaw.COPY_GROWS
                || JoinRule.admitsMembers(leader.members().membership().voters(), isElsewhere, id -> true);
    }

    /** Whether a member's frames can reach its peer. As in {@code AddressChange}, a sole voter announces nothing. */
    boolean reaches(World world, Host member, Host peer) {
        if (peer.id != 0 || !listsOriginal(world, member)) {
            return true;
        }
        boolean hasStarted = peer.disk.remembered[member.id] != 0 || flaw == Flaw.COPY_ANNOUNCES_TO_NEW_MEMBERS;
        return !peer.isSoleVoter() && JoinRule.announcesTo(hasStarted, admitsMembers(world, peer));
    }

    /** A member without a state has the list that the entry of its addition has made. */
    static boolean listsOriginal(World world, Host member) {
        if (world.original == null) {
            return false;
        }
        if (member.hasState()) {
            return !member.members().isUpdated();
        }
        return world.commits.stream()
                .map(commit -> commit.entry().change())
                .anyMatch(change -> change != null && change.contains(member) && !change.isUpdated());
    }

    /** The member looks for the copy at its listed URL. It finds the original there, as another process. */
    static void findOriginal(World world, Host member, Handshakes handshakes) {
        World scratch = world.copy();
        Host original = world.original.copy();
        Host visitor = scratch.hosts[member.id];
        scratch.hosts[0] = original;
        scratch.original = null;
        visitor.disk.rememberedProcesses &= ~original.bit();
        boolean stopsLeading = original.leads
                && original.lacks(visitor)
                && visitor.timelineId().matches(original.timelineId());
        handshakes.meet(scratch, original, visitor);
        world.require(
                !stopsLeading && !original.disk.hasFloor() && original.term() == world.original.term(),
                Property.COPY_LEAVES_ORIGINAL_ALONE);
    }
}
