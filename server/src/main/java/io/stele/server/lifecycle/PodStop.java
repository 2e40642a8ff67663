package io.stele.server.lifecycle;

import io.stele.server.lifecycle.rules.StopRule;
import io.stele.server.lifecycle.rules.Survey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.event.Level;

/**
 * Waits until {@link StopRule} lets a member stop. Meanwhile it tells the other pods that it is waiting, on the port
 * two above its peer port, so that the members of a cluster that is being shut down do not wait for each other.
 */
public final class PodStop {
    private static final int PORT_OFFSET = 2;
    private static final long POLL_MS = 1_000;
    private static final String QUESTION = "stopping?";

    private final int self;
    private final Surveyor surveyor;
    private final Roster roster;

    public PodStop(int self, Surveyor surveyor) {
        this.self = self;
        this.surveyor = surveyor;
        roster = surveyor.roster();
    }

    /** Throws with the reason if the quorum still needs the member after the timeout. */
    public void await(long timeoutNs) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        String obstacle = StopRule.obstacle(self, surveyor.survey(), Set.of());
        if (obstacle == null) {
            return;
        }
        ChangeLog log = new ChangeLog();
        LineServer server = new LineServer(new InetSocketAddress(port(self)), question -> answer(self));
        try (server) {
            while (obstacle != null) {
                if (System.nanoTime() - startNs >= timeoutNs) {
                    throw new IOException(roster.name(self) + " should not stop: " + obstacle);
                }
                log.log(Level.INFO, "waiting to stop: " + obstacle);
                Thread.sleep(POLL_MS);
                Survey survey = surveyor.survey();
                obstacle = StopRule.obstacle(self, survey, stopping(survey));
            }
        }
    }

    private Set<Integer> stopping(Survey survey) {
        return IntStream.range(0, roster.pods().size())
                .filter(pod -> pod != self && survey.pod(pod).hasMember())
                .filter(pod -> answer(pod).equals(LineServer.ask(roster.url(pod).host(), port(pod), QUESTION)))
                .boxed()
                .collect(Collectors.toSet());
    }

    private String answer(int pod) {
        return "stopping " + roster.url(pod);
    }

    private int port(int pod) {
        return roster.url(pod).port() + PORT_OFFSET;
    }
}
