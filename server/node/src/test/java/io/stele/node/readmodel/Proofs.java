package io.stele.node.readmodel;

import io.stele.consensus.RaftStatus;
import io.stele.consensus.quorum.Quorum;
import io.stele.membership.Membership;
import io.stele.protocol.ReadConfirmation;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Lists the combinations of views on which the product's rules let a read stand. A flaw falsifies their input. */
final class Proofs {
    /** A quorum of the largest scenario. */
    private static final int ANSWERS_MAX = 3;

    /** A read that may see no more than {@code readIndex} entries stands on the views with these numbers. */
    record Proof(int readIndex, List<Integer> views) {}

    private record Answer(long id, long timelineId, long term, boolean confirms, UnsafeBuffer voters) {}

    private final Scenario scenario;
    private final Flaw flaw;
    private final List<View> views;
    private final List<Answer> answers;
    private final List<Proof> proofs = new ArrayList<>();

    private Proofs(Scenario scenario, Flaw flaw, List<View> views) {
        this.scenario = scenario;
        this.flaw = flaw;
        this.views = views;
        answers = views.stream().map(this::answer).toList();
    }

    /**
     * The Java client reads behind the first of two probes. Any member may be at the other end of its connection and
     * answer both, and any further answers may be to the second.
     */
    static List<Proof> ofClients(Scenario scenario, Flaw flaw, List<View> views) {
        Proofs all = new Proofs(scenario, flaw, views);
        for (int first = 0; first < views.size(); first++) {
            for (int second = 0; second < views.size(); second++) {
                if (views.get(first).id() == views.get(second).id()) {
                    all.confirm(new ArrayList<>(List.of(first, second)));
                }
            }
        }
        return all.proofs;
    }

    /** Adds further answers until the rule has a verdict. */
    private void confirm(List<Integer> shown) {
        ReadConfirmation confirmation = new ReadConfirmation();
        for (int i = 0; i < shown.size(); i++) {
            Answer answer = answers.get(shown.get(i));
            long id = flaw == Flaw.MEMBER_COUNTS_TWICE ? Math.max(1, i) : answer.id;
            if (i < 2) {
                // The flaw lets a later answer stand for the one that the read has followed.
                Answer taken = flaw == Flaw.LATER_ANSWER_SUFFICES ? answers.get(shown.get(1)) : answer;
                confirmation.onLeader(i + 1L, id, taken.timelineId, taken.term, taken.confirms, taken.voters);
            } else {
                confirmation.onMember(2, id, answer.timelineId, answer.term, answer.confirms);
            }
        }
        ReadConfirmation.Verdict verdict = confirmation.verdict(1);
        if (verdict == ReadConfirmation.Verdict.STANDS) {
            View reader = views.get(shown.get(0));
            proofs.add(new Proof(reader.hasOtherData() ? 0 : reader.commit(), List.copyOf(shown)));
        } else if (verdict == ReadConfirmation.Verdict.OPEN && shown.size() <= ANSWERS_MAX) {
            for (int view = shown.size() == 2 ? 0 : shown.get(shown.size() - 1); view < views.size(); view++) {
                shown.add(view);
                confirm(shown);
                shown.remove(shown.size() - 1);
            }
        }
    }

    /** A follower's request reaches only a leader of its own term and timeline ID. */
    static List<Proof> ofFollowers(Scenario scenario, Flaw flaw, List<View> views) {
        List<Proof> proofs = new ArrayList<>();
        for (View leader : views) {
            Membership voters = scenario.configurations.get(leader.configuration());
            boolean isReady = flaw == Flaw.NEW_LEADER_SKIPS_ROUND ? leader.leads() : leader.hasCommittedInTerm();
            for (View follower : views) {
                if (isReady
                        && follower.status() == Member.Status.FOLLOWER
                        && follower.term() == leader.term()
                        && follower.id() != leader.id()
                        && (flaw == Flaw.ANY_FOLLOWER_SKIPS_ROUND
                                || Quorum.isPair(voters, leader.id(), follower.id()))) {
                    int readIndex = Math.max(leader.commit(), follower.commit());
                    proofs.add(new Proof(readIndex, List.of(views.indexOf(follower), views.indexOf(leader))));
                }
            }
        }
        return proofs;
    }

    private Answer answer(View view) {
        RaftStatus raft = view.raft(scenario);
        Membership membership = voters(view, raft);
        long[] ids = membership == null ? new long[0] : membership.voters();
        UnsafeBuffer voters = new UnsafeBuffer(new byte[ids.length * Long.BYTES]);
        for (int i = 0; i < ids.length; i++) {
            voters.putLong(i * Long.BYTES, ids[i], ByteOrder.LITTLE_ENDIAN);
        }
        boolean isRemoved = membership != null && !membership.isVoter(view.id());
        return new Answer(
                flaw == Flaw.REMOVED_LEADER_COUNTS && isRemoved ? ids[0] : view.id(),
                flaw == Flaw.ANY_TIMELINE_ID_COUNTS ? 1 : view.timelineId(),
                flaw == Flaw.ANY_TERM_COUNTS ? 1 : view.term(),
                confirms(view, raft),
                voters);
    }

    private boolean confirms(View view, RaftStatus raft) {
        if (flaw == Flaw.LEADER_NEED_NOT_HAVE_COMMITTED) {
            return view.hasLeader();
        }
        return flaw == Flaw.STORED_TERM_COUNTS ? view.isCommitOfTerm() : raft.confirmsReads();
    }

    private Membership voters(View view, RaftStatus raft) {
        if (flaw == null || !view.leads()) {
            return raft.readVoters();
        }
        if (!view.hasCommittedInTerm()) {
            return flaw == Flaw.LEADER_NEED_NOT_HAVE_COMMITTED ? raft.membership() : raft.readVoters();
        }
        return switch (flaw) {
            case LEADER_ALONE_SUFFICES -> Membership.ofVoters(view.id());
            case EARLIER_VOTERS_COUNT -> scenario.configurations.get(0);
            case INCOMING_VOTERS_SUFFICE -> raft.membership();
            default -> raft.readVoters();
        };
    }
}
