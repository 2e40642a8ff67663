package io.stele.server.inquiry;

import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineQuery;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each query to a peer TCP port, on a connection and a thread of its own. The connection ties the answer to the
 * query. With an https URL, TLS also shows that the answer comes from a host of that name under the peers' CA.
 */
public record TimelineInquiry(PeerDialer dialer) implements TimelineQuery {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineInquiry.class);
    private static final int TIMEOUT_MS = 5_000;

    @Override
    public CompletableFuture<TimelineReport> send(List<String> peerUrls, MemberTimeline sender) {
        CompletableFuture<TimelineReport> answer = new CompletableFuture<>();
        Thread.UncaughtExceptionHandler onFailure = (failed, cause) -> {
            answer.complete(null);
            LOG.warn("cannot query {}, and will try again: {}", peerUrls, cause.toString());
        };
        Thread thread = new Thread(() -> answer.complete(ask(peerUrls, sender)), "stele-query");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(onFailure);
        try {
            thread.start();
        } catch (OutOfMemoryError e) { // the thread limit is reached
            onFailure.uncaughtException(thread, e);
        }
        return answer;
    }

    private TimelineReport ask(List<String> peerUrls, MemberTimeline sender) {
        try {
            List<ListenUrl> urls = ListenUrl.parseList("member", String.join(",", peerUrls));
            return MemberInquiry.ask(dialer, urls, TIMEOUT_MS, connection -> connection.timelineReport(sender));
        } catch (IOException | ConfigException e) { // the peer link reports an unreachable peer or a bad URL
            LOG.debug("no answer to the query of {}: {}", peerUrls, e.getMessage());
            return null;
        }
    }
}
