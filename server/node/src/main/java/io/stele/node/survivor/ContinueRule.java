package io.stele.node.survivor;

import io.stele.membership.Membership;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides whether vote floors leave a cluster without a leader, from which member an operator may continue it, and
 * which command helps otherwise.
 *
 * @param replicaIds the read replicas of that membership. Their logs count, but no command waits for their reports.
 * @param unlistedIds members outside that membership, which were added later and may have the missing writes
 * @param reports of those members that have answered, of which there must be one
 */
public record ContinueRule(
        Membership membership, List<Long> replicaIds, List<Long> unlistedIds, List<MemberReport> reports) {
    /** Why the cluster has no leader. The first that applies counts. */
    public enum Finding {
        /** It has one. */
        HAS_LEADER,
        /** Not because of a known vote floor: no report has one, or a quorum can elect a leader all the same. */
        NOT_BLOCKED,
        /** A member that does not answer may have the missing writes. */
        SILENT,
        /**
         * Only a learner or a fenced member has the newest log, all logs count as empty, or an election needs the vote
         * of a sole voter that counts as rolled back.
         */
        NEWEST_CANNOT_LEAD,
        /** No member can prove that it has all acknowledged writes. */
        BLOCKED
    }

    /** In an order that makes all members name the same one of equal logs. */
    public ContinueRule {
        reports = reports.stream()
                .sorted(Comparator.comparing((MemberReport report) -> !report.mayLead())
                        .thenComparing(report -> !report.mayRecover())
                        .thenComparing(MemberReport::hasLostEntries)
                        .thenComparingLong(MemberReport::memberId))
                .toList();
    }

    /** For a cluster without read replicas. */
    public ContinueRule(Membership membership, List<Long> unlistedIds, List<MemberReport> reports) {
        this(membership, List.of(), unlistedIds, reports);
    }

    /** Whether every member has answered that has to. */
    public boolean isComplete() {
        return awaitedIds().findAny().isEmpty();
    }

    /** All members that are asked. */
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
        if (!isComplete()) {
            return Finding.SILENT;
        }
        return newest().mayLead() && hasQuorum(voter -> !voter.isForked())
                ? Finding.BLOCKED
                : Finding.NEWEST_CANNOT_LEAD;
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

    /**
     * Null if the cluster needs no command, has no data yet, or has a running member that cannot be asked. A recovery
     * begins from the newest intact data, and gives up the silent members and those with a newer log. It also names
     * those with an outdated member list, by which the command would expect an election.
     */
    public Remedy remedy() {
        boolean hasData = reports.stream()
                .anyMatch(report -> report.hasLostEntries() || !report.log().equals(LogEnd.EMPTY));
        if (!hasData || finding() == Finding.HAS_LEADER) {
            return null;
        }
        List<MemberReport> intact =
                reports.stream().filter(MemberReport::mayRecover).toList();
        MemberReport chosen = intact.isEmpty() ? newest() : LogEnd.newest(intact, MemberReport::log);
        if (chosen.mayRecover() && chosen.listsOtherMembers(MemberReport.hashOf(membership))) {
            return new Remedy(Remedy.Command.ASK, chosen.memberId(), List.of());
        }
        if (finding() == Finding.BLOCKED) {
            return new Remedy(Remedy.Command.CONTINUE, newest().memberId(), List.of());
        }
        if (reports.stream().anyMatch(this::isElectable) || !silentIds().allMatch(membership::contains)) {
            return null;
        }
        if (intact.isEmpty()) {
            return new Remedy(
                    Remedy.Command.RESTORE,
                    chosen.memberId(),
                    silentIds().boxed().toList());
        }
        LongStream otherIds = reports.stream()
                .filter(report ->
                        report.log().isNewerThan(chosen.log()) || report.listsOtherMembers(chosen.membersHash()))
                .mapToLong(MemberReport::memberId);
        return new Remedy(
                Remedy.Command.RECOVER,
                chosen.memberId(),
                LongStream.concat(silentIds(), otherIds).boxed().toList());
    }

    /**
     * The finding, the newest member and the operator's next step, in one line.
     *
     * @param names a member as log lines describe it
     * @param arguments a member as {@code --lost} takes it
     */
    public String explain(LongFunction<String> names, LongFunction<String> arguments) {
        Remedy remedy = remedy();
        return explainFinding(names) + (remedy == null ? "" : "; " + explain(remedy, names, arguments));
    }

    private String explainFinding(LongFunction<String> names) {
        String newest = newest().isForked()
                ? names.apply(newest().memberId()) + " has a disk from before other members were added"
                : names.apply(newest().memberId()) + " has the newest log (" + newest().log() + ")";
        String cause = "writes may be missing: a rollback, an emptied disk or a damaged WAL was detected on "
                + join(reports.stream().filter(MemberReport::hasLostEntries).mapToLong(MemberReport::memberId), names)
                + "; ";
        String silence = explainSilence(names) + "; of the others, " + newest;
        boolean isUncertain = !isComplete() && reports.stream().noneMatch(this::isElectable);
        return switch (finding()) {
            case HAS_LEADER -> "the cluster has a leader";
            case NOT_BLOCKED ->
                isUncertain
                        ? silence
                        : remedy() == null
                                ? "no lost data prevents an election; of the members that answer, " + newest
                                : "no voter with an intact state can win an election; " + newest;
            case SILENT -> cause + silence;
            case NEWEST_CANNOT_LEAD -> cause + newest + explainObstacle(names);
            case BLOCKED ->
                cause
                        + newest
                        + (silentIds().findAny().isEmpty()
                                ? ""
                                : "; these replicas do not answer, and may have later writes: "
                                        + join(silentIds(), names));
        };
    }

    private String explainObstacle(LongFunction<String> names) {
        if (newest().mayLead()) {
            return ", but needs the vote of "
                    + join(reports.stream().filter(MemberReport::isForked).mapToLong(MemberReport::memberId), names)
                    + ", whose log asks for a command first";
        }
        return newest().isForked() ? "" : ", but is a learner or has a damaged state";
    }

    /**
     * What a sole voter that counts as rolled back says instead, whatever the others report.
     *
     * @param others all members that it lists or hears, as {@code --lost} takes them
     */
    public static String explainFork(Stream<String> others) {
        return "writes may be missing: this member is the only voter on its disk, but its cluster has gone on from"
                + " another disk, so it keeps its data and serves no requests. If this disk is an old image, run"
                + " 'stele continue --set-aside' here, which keeps this data in a file and takes the others'. If the"
                + " others grew from a clone of this host, run 'stele recover" + lostFlag(others) + "' here, which"
                + " serves this data again (if you start the member with flags, restart it with"
                + " --force-new-cluster instead)";
    }

    private static String lostFlag(Stream<String> members) {
        String list = members.sorted().collect(Collectors.joining(","));
        return list.isEmpty() ? "" : " --lost " + list;
    }

    private String explain(Remedy remedy, LongFunction<String> names, LongFunction<String> arguments) {
        String lost = lostFlag(remedy.lostIds().stream().map(arguments::apply));
        String host = "' on the host of " + names.apply(remedy.memberId());
        String otherwise = "bring back the missing members and their current disks, or give up their writes: run";
        return switch (remedy.command()) {
            case ASK -> "this member's list is out of date, so follow the log of " + names.apply(remedy.memberId());
            case CONTINUE -> "bring back the current disks, or run 'stele continue' on that member's host";
            case RECOVER -> otherwise + " 'stele recover" + lost + host;
            case RESTORE -> otherwise + " 'stele restore" + lost + host + ", as no member that answers has intact data";
        };
    }

    private String explainSilence(LongFunction<String> names) {
        String listed = join(awaitedIds().filter(membership::contains), names);
        return listed.isEmpty()
                ? "member " + join(awaitedIds(), names)
                        + " was added later and may have newer data, but cannot be asked (see docs/recovery.md)"
                : "no answer from " + listed + ", which must run and offer feature level 5";
    }

    private boolean isElectable(MemberReport candidate) {
        return candidate.mayLead() && !candidate.hasLostEntries() && hasQuorum(voter -> voter.wouldVoteFor(candidate));
    }

    private boolean hasQuorum(Predicate<MemberReport> votes) {
        return hasMajority(votes, membership.voters())
                && (!membership.isJoint() || hasMajority(votes, membership.outgoingVoters()));
    }

    private boolean hasMajority(Predicate<MemberReport> votes, long[] voters) {
        long voteCount = Arrays.stream(voters)
                .filter(id -> reports.stream().anyMatch(voter -> voter.memberId() == id && votes.test(voter)))
                .count();
        return voteCount > voters.length / 2;
    }

    private LongStream awaitedIds() {
        return silentIds().filter(id -> !replicaIds.contains(id));
    }

    private LongStream silentIds() {
        return memberIds().filter(id -> reports.stream().noneMatch(report -> report.memberId() == id));
    }

    private static String join(LongStream memberIds, LongFunction<String> names) {
        return memberIds.mapToObj(names).sorted().collect(Collectors.joining(", "));
    }
}
