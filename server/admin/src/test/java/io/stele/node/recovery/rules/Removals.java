package io.stele.node.recovery.rules;

import io.stele.storage.wal.WalSalvage;
import java.util.List;

/** The query that makes a member stop as removed, as {@code RemovalCheck} answers it and judges the answer. */
final class Removals {
    private final Flaw flaw;

    Removals(Flaw flaw) {
        this.flaw = flaw;
    }

    /** A member stops only if it was removed, and does stop once an intact voter has applied that. */
    void ask(World world, Host member, Host peer) {
        boolean hasRemoved = hasRemoved(peer, member);
        boolean stops = flaw == Flaw.STOPS_IF_A_LIST_LACKS_IT
                ? believesList(member, peer)
                : believesAnswer(member, peer, hasRemoved);
        world.require(
                stops ? !world.members().contains(member) : !hasRemoved || peer.forgot != 0,
                Property.ONLY_REMOVED_MEMBERS_STOP);
    }

    static boolean hasRemoved(Host peer, Host member) {
        return peer.members().isVoter(peer)
                && peer.disk.floorIndex != WalSalvage.UNKNOWN
                && !peer.lacks(member)
                && !peer.members().contains(member);
    }

    /** A sole voter on an old disk has committed the removal by itself, before any peer has answered it. */
    void askAfterStrayRemoval(World world, Host member, Host stray) {
        boolean canTell = member.disk.rememberedPeriod[stray.id] > stray.disk.period;
        world.require(!canTell || !believesAnswer(member, stray, true), Property.ONLY_REMOVED_MEMBERS_STOP);
    }

    private boolean believesAnswer(Host member, Host peer, boolean hasRemoved) {
        MemberFacts facts = new MemberFacts(hasRemoved, peer.disk.incarnation, List.of(), List.of(), null);
        return TimelineQueryRule.provesRemoval(
                Recoveries.timeline(member),
                peer.id + 1L,
                new TimelineReport(Recoveries.timeline(peer), SupersededTimelines.NONE, facts),
                flaw == Flaw.BELIEVES_THE_REMOVAL_OF_AN_OLD_DISK ? 0 : member.disk.remembered[peer.id]);
    }

    /** Release 0.8.0 believed a leader's list that lacked it, and a sole voter's if it had no other peer. */
    private static boolean believesList(Host member, Host peer) {
        return peer.leads
                && !peer.lists(member)
                && (!peer.isSoleVoter() || Integer.bitCount(member.members().all()) == 2);
    }
}
