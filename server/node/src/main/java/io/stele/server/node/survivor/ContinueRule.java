package io.stele.server.node.survivor;

import io.stele.membership.Membership;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Decides whether vote floors leave a cluster without a leader, and from which member an operator may continue it.
 *
 * @param unlistedIds members outside that membership, which were added later and may have the missing writes
 * @param reports of those members that have answered, of which there must be one
 */
public record ContinueRule(Membership membership, List<Long> unlistedIds, List<MemberReport> reports) {
    /** Why the cluster has no leader. The first that applies counts. */
    public enum Finding {
        /** It has one. */
        HAS_LEADER,
        /** Not because of a known vote floor: no report has one, or a quorum can elect a leader all the same. */
        NOT_BLOCKED,
        /** A member that does not answer may have the missing writes. */
        SILENT,
        /** Only a learner or a fenced member has the newest log. */
        NEWEST_CANNOT_LEAD,
        /** No member can prove that it has all acknowledged writes. */
        BLOCKED
    }

    /** In an order that makes all members name the same one of equal logs. */
    public ContinueRule {
        reports = reports.stream()
                .sorted(Comparator.comparing((MemberReport report) -> !report.mayLead())
                        .thenComparing(MemberReport::hasLostEntries)
                        .thenComparingLong(MemberReport::memberId))
                .toList();
    }

    /** All members that have to answer. */
    public LongStream memberIds() {
        return LongStream.concat(
                Arrays.stream(membership.memberIds()), unlistedIds.stream().mapToLong(Long::longValue));
    }

    public Finding finding() {
        if (reports.stream().anyMatch(MemberReport::hasLeader)) {
            return Finding.HAS_LEADER;
        }
        if (reports.stream().noneMatch(MemberReport::hasLostEntries)
                || reports.stream().anyMatch(this::isElectable)) {
            return Finding.NOT_BLOCKED;
        }
        if (silentIds().findAny().isPresent()) {
            return Finding.SILENT;
        }
        return newest().mayLead() ? Finding.BLOCKED : Finding.NEWEST_CANNOT_LEAD;
    }

    public MemberReport newest() {
        return LogEnd.newest(reports, MemberReport::log);
    }

    public boolean permits(long memberId) {
        return finding() == Finding.BLOCKED
                && reports.stream()
                        .anyMatch(report -> report.memberId() == memberId
                                && report.mayLead()
                                && report.log().equals(newest().log()));
    }

    /** A term in which no member has voted. A log that ends in it satisfies every vote floor. */
    public long freeTerm() {
        return 1
                + reports.stream()
                        .mapToLong(
                                report -> Math.max(report.term(), report.floor().term()))
                        .max()
                        .orElseThrow();
    }

    /** Whether the cluster waits because of vote floors. */
    public boolean awaitsLostWrites() {
        return finding() != Finding.HAS_LEADER && finding() != Finding.NOT_BLOCKED;
    }

    /** The finding, the newest member and the operator's next step, in one line. */
    public String explain(LongFunction<String> names) {
        String newest = names.apply(newest().memberId()) + " has the newest log (" + newest().log() + ")";
        String cause = "writes may be missing: a rollback, an emptied disk or a damaged WAL was detected on "
                + join(reports.stream().filter(MemberReport::hasLostEntries).mapToLong(MemberReport::memberId), names)
                + "; ";
        String silence = explainSilence(names) + "; of the others, " + newest;
        boolean isUncertain =
                silentIds().findAny().isPresent() && reports.stream().noneMatch(this::isElectable);
        return switch (finding()) {
            case HAS_LEADER -> "the cluster has a leader";
            case NOT_BLOCKED ->
                isUncertain ? silence : "no lost data prevents an election; of the members that answer, " + newest;
            case SILENT -> cause + silence;
            case NEWEST_CANNOT_LEAD ->
                cause + newest + ", but is a learner or has a damaged state; see docs/recovery.md";
            case BLOCKED ->
                cause + newest + "; bring back the current disks, or run 'stele continue' on that member's host";
        };
    }

    private String explainSilence(LongFunction<String> names) {
        String listed = join(silentIds().filter(membership::contains), names);
        return listed.isEmpty()
                ? "member " + join(silentIds(), names)
                        + " was added later and may have newer data, but cannot be asked (see docs/recovery.md)"
                : "no answer from " + listed + ", which must run and offer feature level 5";
    }

    private boolean isElectable(MemberReport candidate) {
        return candidate.mayLead()
                && !candidate.hasLostEntries()
                && hasMajority(candidate, membership.voters())
                && (!membership.isJoint() || hasMajority(candidate, membership.outgoingVoters()));
    }

    private boolean hasMajority(MemberReport candidate, long[] voters) {
        long voteCount = Arrays.stream(voters)
                .filter(id ->
                        reports.stream().anyMatch(voter -> voter.memberId() == id && voter.wouldVoteFor(candidate)))
                .count();
        return voteCount > voters.length / 2;
    }

    private LongStream silentIds() {
        return memberIds().filter(id -> reports.stream().noneMatch(report -> report.memberId() == id));
    }

    private static String join(LongStream memberIds, LongFunction<String> names) {
        return memberIds.mapToObj(names).sorted().collect(Collectors.joining(", "));
    }
}
