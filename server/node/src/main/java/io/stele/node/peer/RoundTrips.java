package io.stele.node.peer;

import io.stele.node.platform.Durations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the round-trip time of the leader's heartbeats to each member. Replies echo the heartbeat's round, so this
 * needs no extra messages and works only on the leader.
 */
public final class RoundTrips {
    /** Rounds that a reply can still be matched with; more are in flight only if a member is very slow. */
    private static final int ROUNDS = 64;

    /** One member's round-trip times, in nanoseconds. */
    public record Member(long memberId, Durations durations) {}

    private final long[] rounds = new long[ROUNDS];
    private final long[] sentNs = new long[ROUNDS];
    private final List<Member> members = new ArrayList<>();
    private long term;

    /** A round's heartbeat leaves for one of the members. */
    public void onSent(long leaderTerm, long round, long nowNs) {
        if (leaderTerm != term) {
            term = leaderTerm;
            Arrays.fill(rounds, 0);
        }
        int at = (int) (round % ROUNDS);
        if (rounds[at] != round) {
            rounds[at] = round;
            sentNs[at] = nowNs;
        }
    }

    /** A member has answered the heartbeat of that round. */
    public void onReply(long memberId, long replyTerm, long round, long nowNs) {
        int at = (int) (round % ROUNDS);
        if (replyTerm == term && round > 0 && rounds[at] == round) {
            of(memberId).record(nowNs - sentNs[at]);
        }
    }

    /** The members that have replied since this one started, including removed ones. */
    public List<Member> members() {
        return members;
    }

    private Durations of(long memberId) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).memberId() == memberId) {
                return members.get(i).durations();
            }
        }
        Durations made = Durations.ofNetwork();
        members.add(new Member(memberId, made));
        return made;
    }
}
