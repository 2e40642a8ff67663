package io.stele.admin.pod;

import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineQueryRule;
import io.stele.node.recovery.rules.TimelineReport;
import java.io.IOException;
import java.util.function.LongUnaryOperator;

/**
 * Checks that a volume's member has lost its place, before its pod makes way for the member that a quorum has added
 * there. That addition alone is no proof: a sole voter on an old image is a quorum too, and adds the pods that it
 * lacks.
 */
final class Replacement {
    private Replacement() {}

    /**
     * Whether the quorum has another timeline, which only an operator's recovery or restore begins, or has removed the
     * member. A provisional member has no write to lose.
     *
     * @param remembered the highest incarnation number that the member has seen of a peer
     */
    static boolean isProven(Surveyor surveyor, Survey survey, MemberTimeline own, LongUnaryOperator remembered)
            throws IOException {
        if (own.timelineId().isProvisional() || !TimelineQueryRule.mayShareTimeline(own, timeline(survey.quorum()))) {
            return true;
        }
        for (int pod = 0; pod < survey.pods().size(); pod++) {
            if (survey.pod(pod).state() == PodStatus.State.QUORUM
                    && survey.pod(pod).listedAt(pod).isVoter()) {
                TimelineReport answer = surveyor.query(pod, own);
                if (TimelineQueryRule.hasRemoved(
                        own, answer, remembered.applyAsLong(answer.member().memberId()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Of a pod whose member has answered. */
    static MemberTimeline timeline(PodStatus pod) {
        return MemberTimeline.of(pod.clusterId(), pod.survivor().timelineId(), pod.memberId());
    }
}
