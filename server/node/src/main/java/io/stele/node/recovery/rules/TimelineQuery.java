package io.stele.node.recovery.rules;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the process at a peer address which timeline it has. Unlike peer frames, a query works between clusters. */
@FunctionalInterface
public interface TimelineQuery {
    /**
     * Does not block. The result comes within seconds, and is null if no member answers.
     *
     * @param peerUrls those of one member
     */
    CompletableFuture<TimelineReport> send(List<String> peerUrls, MemberTimeline sender);
}
