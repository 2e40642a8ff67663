package io.stele.admin.lifecycle;

import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.StopRule;
import io.stele.admin.lifecycle.rules.Survey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Waits until {@link StopRule} lets a host's member stop. */
public final class HostStop {
    /** How long a wait lasts in which nothing changes. The restart of another member has to fit into it. */
    public static final Duration PATIENCE = Duration.ofSeconds(90);

    /** Ends a wait whatever happens in it. */
    public static final Duration WAIT_MAX = Duration.ofMinutes(15);

    private static final int SELF = 0;

    /** Longer than an election. A cluster that has no quorum for this long has none to lose. */
    private static final long LEADERLESS_NS = TimeUnit.SECONDS.toNanos(10);

    /** What the caller does if the wait fails. */
    public enum Fallback {
        /** It only reports that. */
        REPORT(Long.MAX_VALUE),
        /** It refuses its work, and should say so early. The host's list of the members lags by a second. */
        REFUSE(2),
        /** It stops the member all the same. The time is enough for the restart of a member that has crashed. */
        STOP(15);

        /** How long to wait for missing voters that have not stopped in turn. */
        private final long graceNs;

        Fallback(long graceSeconds) {
            graceNs = TimeUnit.SECONDS.toNanos(graceSeconds);
        }
    }

    /** What the host knows. */
    public interface Site {
        /** For the members as they are now, with the host's own first. */
        Surveyor surveyor() throws IOException;
    }

    /**
     * How the wait has ended.
     *
     * @param obstacle null if the member may stop
     * @param voterCount 0 if no member has a quorum
     */
    public record Outcome(String obstacle, int voterCount) {
        /** For a single member or a read replica, whose stop concerns no other member. */
        public static final Outcome ALONE = new Outcome(null, 1);
    }

    private final Site site;
    private final StopTurn turn;
    private final Consumer<String> progress;
    private boolean hasSeenTurn;

    public HostStop(Path dataDirectory, Site site, Consumer<String> progress) {
        this.site = site;
        this.progress = progress;
        turn = new StopTurn(SELF, dataDirectory);
    }

    /** A member that stops all the same keeps its place in the queue, so that no other counts on it. */
    public Outcome await(Duration patience, Fallback fallback) throws IOException, InterruptedException {
        Outcome outcome = null;
        try {
            outcome = poll(patience.toNanos(), fallback);
            return outcome;
        } finally {
            if (outcome == null || (outcome.obstacle() != null && fallback != Fallback.STOP)) {
                turn.leave();
            }
        }
    }

    private Outcome poll(long patienceNs, Fallback fallback) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long ledNs = startNs;
        long changedNs = startNs;
        Set<String> reported = new HashSet<>();
        while (true) {
            StopTurn.Round round = turn.next(site.surveyor());
            long nowNs = System.nanoTime();
            PodStatus quorum = round.survey().quorum();
            if ((quorum == null ? round.survey().pod(SELF) : quorum).listsReplicaAt(SELF)) {
                return Outcome.ALONE;
            }
            int voterCount = quorum == null ? 0 : quorum.voterCount();
            ledNs = quorum == null ? ledNs : nowNs;
            hasSeenTurn |= StopRule.isVoterAhead(round.survey(), round.place());
            Survey survey = new Survey(round.survey().pods(), Survey.UNPLANNED);
            String obstacle = StopRule.obstacle(SELF, survey, round.place());
            if (quorum == null && survey.pod(SELF).state() == PodStatus.State.SILENT) {
                obstacle = "no member has answered in time";
            }
            if (obstacle == null || nowNs - ledNs >= LEADERLESS_NS) {
                return new Outcome(null, voterCount);
            }
            // An obstacle that returns is no progress: a member may be failing again and again.
            if (!round.place().isPending() && reported.add(obstacle)) {
                progress.accept("waiting to stop the member: " + obstacle);
                changedNs = nowNs;
            }
            List<String> missing = quorum == null ? List.of() : survey.missingVoters(quorum);
            boolean isHopeless = !hasSeenTurn && !round.place().isPending() && !missing.isEmpty();
            if (nowNs - changedNs >= (isHopeless ? Math.min(fallback.graceNs, patienceNs) : patienceNs)
                    || nowNs - startNs >= WAIT_MAX.toNanos()) {
                return new Outcome(
                        missing.isEmpty()
                                ? "this member cannot stop yet: " + obstacle
                                : "the cluster has no quorum without this member; first start or remove "
                                        + String.join(", ", missing),
                        voterCount);
            }
            round.pause();
        }
    }
}
