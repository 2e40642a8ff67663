package io.stele.gateway.node;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.MemberProblem;
import io.stele.protocol.codec.StatusReplyDecoder;

/**
 * What the health checks need from a member's status. They decide by the codes, and only pass the texts on.
 *
 * @param isLearner false for a read replica
 * @param problemText describes the problem; empty if there is none
 * @param lostWritesText says why the cluster waits for an operator; empty if it does not
 */
public record MemberHealth(
        boolean hasLeader,
        boolean isLearner,
        boolean hasNoSpace,
        boolean isCorrupt,
        MemberProblem problem,
        String problemText,
        String lostWritesText) {
    /** The node has refused to report its status. */
    public static final MemberHealth UNKNOWN = new MemberHealth(false, false, false, false, MemberProblem.NONE, "", "");

    public static MemberHealth read(MessageSequence reply) {
        StatusReplyDecoder status = StatusReader.decoder(reply);
        status.skipServerVersion();
        status.skipStorageVersion();
        String[] lines = status.errors().split("\n", -1);
        return new MemberHealth(
                status.leaderId() != 0,
                isOrdinaryLearner(status),
                status.noSpace() != 0,
                status.corrupt() != 0,
                status.problem(),
                line(lines, status.problemLine()),
                line(lines, status.lostWritesLine()));
    }

    public static boolean isOrdinaryLearner(StatusReplyDecoder status) {
        return status.flags().learner() && status.replica() != 1;
    }

    private static String line(String[] lines, int number) {
        return number == 0 ? "" : lines[number - 1];
    }

    /** Whether the member's state is no longer updated. A member that is merely slow makes progress. */
    public boolean isDiskStalled() {
        return problem == MemberProblem.DISK_STALLED || problem == MemberProblem.DISK_HUNG;
    }
}
