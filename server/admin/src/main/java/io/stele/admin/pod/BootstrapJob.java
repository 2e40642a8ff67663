package io.stele.admin.pod;

import io.stele.admin.lifecycle.ChangeLog;
import io.stele.admin.lifecycle.LineServer;
import io.stele.admin.lifecycle.Roster;
import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.rules.BootstrapPermit;
import io.stele.admin.lifecycle.rules.ListedMember;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.event.Level;

/**
 * Collects the pods' reports of empty volumes, and gives out one {@link BootstrapPermit}. It keeps nothing on disk, so
 * each run can give out a new permit, and only an operator may start one.
 *
 * <pre>
 *  report:  empty PEER_URL BOOT_ID ROUND        reply:  round ROUND | bootstrap | unknown
 * </pre>
 */
public final class BootstrapJob {
    private static final long POLL_MS = 1_000;
    private static final Pattern REPORT = Pattern.compile("empty (\\S+) ([1-9][0-9]{0,17}) ([0-9]{1,18})");
    private static final Pattern ROUND = Pattern.compile("round ([0-9]{1,18})");
    private static final String GRANTED = "bootstrap";
    private static final long RANDOM_MAX = 100_000_000_000_000_000L;

    private final Surveyor surveyor;
    private final Roster roster;
    private BootstrapPermit permit;

    /** One waiting process's side of the exchange. */
    static final class Reporter {
        private final ListenUrl job;
        private final ListenUrl peerUrl;
        private final long bootId = random();
        private long round;

        Reporter(ListenUrl job, ListenUrl peerUrl) {
            this.job = job;
            this.peerUrl = peerUrl;
        }

        /** Reports the empty volume; true if this pod may bootstrap. */
        boolean report() {
            String reply = LineServer.ask(job.host(), job.port(), "empty " + peerUrl + " " + bootId + " " + round);
            Matcher next = ROUND.matcher(reply == null ? "" : reply);
            round = next.matches() ? Long.parseLong(next.group(1)) : 0;
            return GRANTED.equals(reply);
        }

        /** Whether the Job answered the last report. */
        boolean isHeard() {
            return round != 0;
        }
    }

    public BootstrapJob(Surveyor surveyor) {
        this.surveyor = surveyor;
        roster = surveyor.roster();
        permit = BootstrapPermit.open(roster.replicas(), random());
    }

    /** Runs until a member answers. True if this run bootstrapped its cluster, false if the cluster existed. */
    public boolean run(ListenUrl listen) throws IOException, InterruptedException {
        ChangeLog log = new ChangeLog();
        LineServer server = new LineServer(listen.address(), this::onReport);
        try (server) {
            while (true) {
                BootstrapPermit before = permit(); // the survey must not be older than this
                if (surveyor.survey().hasMember()) {
                    return permit().holder() != 0;
                }
                if (before.isWasted()) {
                    throw new IOException(roster.name(BootstrapPermit.FIRST_POD) + " got the permit to bootstrap, but"
                            + " is empty again; if no data was stored, bootstrap again (with Helm: bootstrap=always)");
                }
                log.log(Level.INFO, progress(before));
                Thread.sleep(POLL_MS);
            }
        }
    }

    private String progress(BootstrapPermit state) {
        List<String> missing = IntStream.range(0, roster.replicas())
                .filter(pod -> state.bootIds().get(pod) == 0)
                .mapToObj(roster::name)
                .toList();
        return missing.isEmpty()
                ? "all pods have reported empty volumes; waiting for the first member"
                : "waiting for these pods to report an empty volume: " + String.join(", ", missing);
    }

    private synchronized BootstrapPermit permit() {
        return permit;
    }

    private synchronized String onReport(String line) {
        Matcher report = REPORT.matcher(line);
        int pod = report.matches() ? roster.podOf(List.of(report.group(1))) : ListedMember.NO_POD;
        if (pod == ListedMember.NO_POD) {
            return "unknown";
        }
        long bootId = Long.parseLong(report.group(2));
        permit = permit.onReport(pod, bootId, Long.parseLong(report.group(3)));
        return permit.holder() == bootId ? GRANTED : "round " + permit.round();
    }

    private static long random() {
        return new SecureRandom().nextLong(1, RANDOM_MAX);
    }
}
