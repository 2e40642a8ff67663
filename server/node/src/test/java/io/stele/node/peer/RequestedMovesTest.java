package io.stele.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Any number of members restart at new addresses. Two rules hold: members that could be copies make no quorum by
 * themselves, and the cluster returns, whole, once the operator has named the addresses at any one member.
 */
final class RequestedMovesTest implements SimPeerFaults {
    @AutoClose
    private SimCluster cluster;

    private final Map<Long, Member> byId = new HashMap<>();

    /** A frame arrives only if its sender has the receiver's present address. */
    @Override
    public boolean isConnected(long from, long to) {
        Member sender = byId.get(from);
        return sender == null || sender.addresses.get(to).host().equals(byId.get(to).peerHost);
    }

    @Override
    public long delayNs(long from, long to, StreamKind streamKind, int length) {
        return 0;
    }

    @ParameterizedTest(name = "{1} of {0} moved, {2} down, seed {3}")
    @CsvSource({
        "2,2,0,1",
        "3,2,0,2",
        "3,2,0,3",
        "3,2,0,4",
        "3,3,0,5",
        "3,3,0,6",
        "3,1,1,7",
        "3,1,1,8",
        "3,2,1,9",
        "5,3,0,10",
        "5,4,0,11",
        "5,5,0,12",
        "5,2,1,13",
        "5,3,2,14"
    })
    @Tag("slow")
    void shouldRegainTheQuorumOnlyByTheOperatorsUpdates(int count, int movedCount, int downCount, long seed) {
        Random random = new Random(seed);
        List<Member> shuffled = start(count, random);
        List<Member> running = shuffled.subList(0, count - downCount);
        List<Member> moved = shuffled.subList(0, movedCount);
        shuffled.subList(running.size(), count).forEach(Member::kill);
        move(moved);

        cluster.rounds(3_000);
        assertTrue(running.stream().noneMatch(Member::isLeader), "the originals could have a quorum too");

        Member asked = running.get(random.nextInt(running.size()));
        List<Member> failed = moved.stream()
                .filter(member -> !update(asked, member).equals("ok"))
                .toList();
        failed.forEach(member -> assertEquals("ok", update(asked, member)));

        assertEquals("ok", asked.putNow("b", "2"));
        cluster.until(
                "all have the write",
                () -> running.stream().allMatch(member -> member.machine().keyCount() == 2));
        for (Member member : moved) {
            assertEquals(
                    List.of(url(member)),
                    asked.machine().members().member(member.id()).peerUrls());
        }
    }

    /** Logging in with a password needs a quorum, so the flag must do without a request. */
    @ParameterizedTest
    @CsvSource({"3,2", "3,3", "5,4"})
    void shouldRegainTheQuorumByTheFlagOfOneMember(int count, int movedCount) {
        List<Member> members = start(count, new Random(count + movedCount));
        List<Member> moved = members.subList(0, movedCount);
        move(moved);
        cluster.until("the quorum is lost", () -> members.stream().noneMatch(Member::isLeader));

        cluster.movedMembers =
                moved.stream().map(member -> member.name + "=" + url(member)).collect(Collectors.joining(","));
        members.get(0).restart();

        assertEquals("ok", cluster.leader().putNow("b", "2"));
        cluster.until(
                "all have the write",
                () -> members.stream().allMatch(member -> member.machine().keyCount() == 2));
    }

    @Test
    void shouldNotVouchForAMemberAtAnotherAddressThanTheOperatorNamed() {
        List<Member> members = start(3, new Random(1));
        move(members.subList(0, 2));

        members.get(2).change(MemberOperation.UPDATE, members.get(0).id(), "http://mistyped:2380");
        assertTrue(members.stream().noneMatch(Member::isLeader));

        assertEquals("ok", update(members.get(2), members.get(0)));
    }

    @Test
    void shouldForgetARequestThatWasNeverCommitted() {
        RequestedMoves moves = new RequestedMoves();
        moves.add(1, List.of("http://a:2380"), 0);
        assertEquals(
                1,
                moves.pending((id, urls) -> false, RequestedMoves.LIFETIME_NS - 1)
                        .size());
        assertEquals(List.of(), moves.pending((id, urls) -> false, RequestedMoves.LIFETIME_NS));
    }

    private List<Member> start(int count, Random random) {
        cluster = new SimCluster(count, this);
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        cluster.rounds(100);
        cluster.members.forEach(member -> byId.put(member.id(), member));
        List<Member> shuffled = new ArrayList<>(cluster.members);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }

    private static void move(List<Member> members) {
        members.forEach(Member::stop);
        members.forEach(member -> member.peerHost = "new-" + member.name);
        members.forEach(Member::start);
    }

    private static String update(Member asked, Member moved) {
        return asked.change(MemberOperation.UPDATE, moved.id(), url(moved));
    }

    private static String url(Member member) {
        return "http://" + member.peerHost + ":2380";
    }
}
