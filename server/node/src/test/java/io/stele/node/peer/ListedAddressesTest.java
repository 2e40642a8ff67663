package io.stele.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new member must not learn the address of an original. Frames reach a moved member only at its new address. */
final class ListedAddressesTest implements SimPeerFaults {
    private static final String REFUSED = ApiError.NOT_AT_LISTED_URL.text();

    @AutoClose
    private SimCluster cluster;

    @AutoClose
    private SimCluster production;

    private final Set<Long> movedIds = new HashSet<>();

    @Override
    public boolean isConnected(long from, long to) {
        return !movedIds.contains(to)
                || cluster.members.stream()
                        .anyMatch(member -> member.node != null
                                && member.id() == from
                                && member.addresses.containsKey(to)
                                && member.addresses.get(to).host().startsWith("staging"));
    }

    @ParameterizedTest
    @EnumSource(names = {"ADD", "ADD_LEARNER", "ADD_AUTO_PROMOTED"})
    void shouldGrowACopyOnlyOnceItHasItsOwnUrl(MemberOperation addition) {
        Member copy = start(1);
        move(copy);
        assertEquals(REFUSED, copy.change(addition, 0, url("new")));
        assertEquals("ok", copy.putNow("k", "staging"));
        assertEquals("ok", copy.change(MemberOperation.UPDATE, copy.id(), url(copy.peerHost)));
        assertEquals("ok", copy.change(addition, 0, url("new")));
    }

    /** The members that were added to the copy would introduce themselves to that learner. */
    @Test
    void shouldNotGiveACopyItsOwnUrlWhileItListsALearnerOfItsOriginal() {
        Member copy = start(1);
        Member learner = addWithoutContact(copy, MemberOperation.ADD_LEARNER);
        learner.start();
        cluster.untilReady(learner);
        cluster.rounds(3_000);
        learner.kill();
        move(copy);
        String ownUrl = url(copy.peerHost);
        assertEquals(ApiError.LEARNER_NOT_MOVED.text(), copy.change(MemberOperation.UPDATE, copy.id(), ownUrl));
        assertEquals("ok", copy.change(MemberOperation.REMOVE, copy.idOf("new"), ""));
        assertEquals("ok", copy.change(MemberOperation.UPDATE, copy.id(), ownUrl));
    }

    @Test
    void shouldUpdateASoleVoterThatItsLearnerHasFollowed() {
        Member voter = start(1);
        Member learner = addWithoutContact(voter, MemberOperation.ADD_LEARNER);
        learner.start();
        cluster.untilReady(learner);
        cluster.rounds(3_000);
        move(voter);
        cluster.movedMembers = "m1=" + url(voter.peerHost);
        learner.restart();
        cluster.untilReady(learner);
        assertEquals("ok", voter.change(MemberOperation.UPDATE, voter.id(), url(voter.peerHost)));
    }

    @Test
    void shouldNotGrowACloneThatStillAdvertisesTheUrlOfItsOriginal() {
        Member copy = start(1);
        production = new SimCluster(1);
        Member original = production.leader();
        original.kill();
        original.host.restore(copy.host.image());
        original.start();
        production.untilReady(original);
        cluster.timelineQuery = production.timelineQuery;
        copy.restart();
        cluster.untilReady(copy);
        assertEquals(REFUSED, copy.change(MemberOperation.ADD, 0, url("new")));

        assertEquals("ok", original.putNow("k", "production"));
        assertEquals("ok", original.change(MemberOperation.ADD_LEARNER, 0, url("new")));
        original.kill();
        assertEquals(REFUSED, copy.change(MemberOperation.ADD, 0, url("new")));
    }

    /** After 'member update', the flag often keeps the old URL. */
    @Test
    void shouldGrowAMemberWhoseListedUrlLeadsToItWhateverItAdvertises() {
        Member member = start(1);
        cluster.timelineQuery = (urls, sender) ->
                CompletableFuture.completedFuture(urls.contains(url("name")) ? member.host.answerQuery(sender) : null);
        member.restart();
        cluster.untilReady(member);
        assertEquals("ok", member.change(MemberOperation.UPDATE, member.id(), url("name")));
        assertEquals("ok", member.change(MemberOperation.ADD, 0, url("new")));
    }

    @Test
    void shouldQueryASilentListedUrlEverMoreRarely() {
        Member member = start(1);
        int[] queryCount = {0};
        cluster.timelineQuery = (urls, sender) -> {
            queryCount[0]++;
            return CompletableFuture.completedFuture(null);
        };
        member.restart();
        cluster.rounds(40_000);
        assertEquals(5, queryCount[0]);
    }

    @ParameterizedTest
    @EnumSource(names = {"ADD", "ADD_LEARNER"})
    void shouldNotTakeInAMemberThatWasAddedBeforeTheCopy(MemberOperation addition) {
        Member copy = start(1);
        Member joining = addWithoutContact(copy, addition);
        move(copy);
        joining.start();
        cluster.rounds(6_000);
        assertEquals("m1", joining.addresses.get(copy.id()).host());
        assertFalse(joining.node.status().ready());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGrowWhileAMajorityRunsAtItsListedUrls(boolean movedLeads) {
        Member leader = start(3);
        Member moved = cluster.follower();
        move(moved);
        if (movedLeads) {
            assertEquals("ok", leader.moveLeader(moved.id()));
        }
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, url("new")));
        cluster.untilReady(cluster.join("new", cluster.leader().idOf("new")));
    }

    @Test
    void shouldNotGrowACopyOfAWholeClusterBeforeItsUrlsAreUpdated() {
        start(3);
        cluster.movedMembers = "m1=" + url("staging-m1") + ",m2=" + url("staging-m2") + ",m3=" + url("staging-m3");
        cluster.members.forEach(Member::stop);
        cluster.members.forEach(this::startInStaging);
        cluster.rounds(1_000);
        for (Member member : cluster.members.subList(0, 2)) {
            assertEquals(REFUSED, cluster.leader().change(MemberOperation.ADD_LEARNER, 0, url("new")));
            assertEquals(REFUSED, cluster.leader().change(MemberOperation.REPLACE, member.id(), url("new")));
            assertEquals("ok", member.change(MemberOperation.UPDATE, member.id(), url(member.peerHost)));
        }
    }

    /** A peer on an old disk may list the member where a forgotten copy of it runs. */
    @Test
    void shouldStopAsADuplicateOnlyWithoutAQuorumThatReachesIt() {
        Member member = start(3);
        List<Member> peers = cluster.others(member);
        member.duplicateReports.add(peers.get(0).id());
        cluster.rounds(100);
        assertFalse(member.node.status().duplicate());

        peers.get(1).kill();
        member.duplicateReports.add(peers.get(0).id());
        cluster.until("it stops", () -> member.node.status().duplicate());
    }

    private Member start(int count) {
        cluster = new SimCluster(count, this);
        assertEquals("ok", cluster.leader().putNow("k", "v"));
        cluster.rounds(100);
        return cluster.leader();
    }

    /** Returns the stopped host of the new member, which the leader has not met. */
    private Member addWithoutContact(Member leader, MemberOperation addition) {
        assertEquals("ok", leader.change(addition, 0, url("new")));
        Member joining = cluster.join("new", leader.idOf("new"));
        joining.kill();
        return joining;
    }

    private void move(Member member) {
        member.stop();
        startInStaging(member);
        cluster.rounds(3_000);
    }

    private void startInStaging(Member member) {
        movedIds.add(member.host.memberId());
        member.peerHost = "staging-" + member.name;
        member.start();
    }

    private static String url(String host) {
        return "http://" + host + ":2380";
    }
}
