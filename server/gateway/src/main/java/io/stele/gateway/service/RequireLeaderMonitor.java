package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Ends streams that require a leader once the member has known none for three election timeouts, and at least
 * 3 s as with etcd's defaults. Each thread has one,
 * which polls the node three times in that period while it has any streams.
 */
public final class RequireLeaderMonitor {
    /** The first miss begins the period. */
    private static final int MISSES_MAX = 4;

    private static final int INTERVAL_MS_MIN = 1000;
    private static final Status NO_LEADER = Statuses.of(ApiError.NO_LEADER);

    private final NodeCalls node;
    private final int intervalMs;
    private final List<ResponseSink<?>> streams = new ArrayList<>();
    private int misses;
    private boolean isScheduled;

    public RequireLeaderMonitor(NodeCalls node, int electionTimeoutMs) {
        this.node = node;
        intervalMs = Math.max(INTERVAL_MS_MIN, electionTimeoutMs);
    }

    /** Monitors a stream until it ends. */
    void add(ResponseSink<?> stream) {
        streams.add(stream);
        schedule();
    }

    private void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            var unused = node.eventLoop().schedule(this::poll, intervalMs, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        isScheduled = false;
        streams.removeIf(ResponseSink::isOver);
        if (streams.isEmpty()) {
            misses = 0;
            return;
        }
        checkLeader(node, failure -> {
            // A busy node may refuse the status request, which says nothing about its leader.
            misses = NO_LEADER.equals(failure) ? misses + 1 : 0;
            if (misses >= MISSES_MAX) {
                List<ResponseSink<?>> ended = List.copyOf(streams);
                streams.clear();
                ended.forEach(stream -> stream.abort(failure));
            }
            schedule();
        });
    }

    /** Calls back with null if the member knows a leader, else with the error for the client. */
    static void checkLeader(NodeCalls node, Consumer<Status> then) {
        node.status(status -> then.accept(status.leaderId() != 0 ? null : NO_LEADER), then);
    }
}
