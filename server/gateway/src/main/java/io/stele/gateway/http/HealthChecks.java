package io.stele.gateway.http;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.node.StatusReader;
import io.stele.transport.ApiError;
import io.stele.transport.MessageSequence;
import io.stele.transport.client.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** etcd's health endpoints: {@code /health} gives one result, {@code /livez} and {@code /readyz} one per check. */
final class HealthChecks {
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[] {0});
    static final Map<String, List<String>> CHECKS = Map.of(
            "/livez",
            List.of("serializable_read"),
            "/readyz",
            List.of("data_corruption", "serializable_read", "linearizable_read", "non_learner"));

    private static final String LOST_WRITES = "stele: writes may be missing";
    private static final String DISK_STALL = "stele: cannot apply";

    private static final String DISK_HANGS = DISK_STALL + ": the disk hangs";

    private static final String LOST = "stele: cluster origin mismatch";

    private final NodeCalls node;
    private final String version;
    private final HealthCounts counts;

    HealthChecks(NodeCalls node, String version, HealthCounts counts) {
        this.node = node;
        this.version = version;
        this.counts = counts;
    }

    // ---- /health

    void health(HttpCall call) {
        Map<String, List<String>> parameters = call.uri().parameters();
        boolean serializable =
                parameters.getOrDefault("serializable", List.of()).contains("true");
        List<String> excluded = parameters.getOrDefault("exclude", List.of());
        status(status -> {
            String alarm = alarm(status, excluded);
            if (error(status, LOST) != null) {
                sendHealth(call, error(status, LOST));
            } else if (alarm != null) {
                sendHealth(call, alarm + lostWrites(status));
            } else if (status.getLeader() == 0 && !serializable) {
                sendHealth(call, "RAFT NO LEADER" + lostWrites(status));
            } else if (writeFailure(status) != null && !serializable) {
                sendHealth(call, writeFailure(status) + lostWrites(status));
            } else {
                read(
                        serializable,
                        failure ->
                                sendHealth(call, failure == null ? null : "RANGE ERROR:" + PageRoutes.text(failure)));
            }
        });
    }

    /** What follows the reason while the cluster waits for an operator; otherwise empty. */
    private static String lostWrites(StatusResponse status) {
        return status.getErrorsList().stream()
                .filter(error -> error.startsWith(LOST_WRITES))
                .map(error -> "; " + error)
                .findFirst()
                .orElse("");
    }

    /** Why a write through this member would fail, or null. Reads may still work, since they need only heartbeats. */
    private String writeFailure(StatusResponse status) {
        if (!node.areClientPortsOpen()) { // or a rolling restart would move on to the next member
            return "stele: warming up";
        }
        return status.getErrorsList().stream()
                .filter(error -> error.startsWith("stele: cannot commit") || error.startsWith(DISK_STALL))
                .findFirst()
                .orElse(null);
    }

    /** Why the member's state is no longer updated, or null. A member that is merely slow makes progress. */
    private static String diskStall(StatusResponse status) {
        return error(status, DISK_STALL);
    }

    private static String error(StatusResponse status, String prefix) {
        return status.getErrorsList().stream()
                .filter(error -> error.startsWith(prefix))
                .findFirst()
                .orElse(null);
    }

    private static String alarm(StatusResponse status, List<String> excluded) {
        for (String name : List.of("NOSPACE", "CORRUPT")) {
            boolean isRaised = status.getErrorsList().stream().anyMatch(error -> error.contains(name));
            if (isRaised && !excluded.contains(name)) {
                return "ALARM " + name;
            }
        }
        return null;
    }

    private void sendHealth(HttpCall call, String reason) {
        counts.onHealth(reason == null);
        JsonObject json = new JsonObject();
        json.addProperty("health", String.valueOf(reason == null));
        json.addProperty("reason", reason == null ? "" : reason);
        call.reply(
                reason == null ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                HttpReplies.TEXT, // etcd sends this JSON as text/plain
                json + (reason == null ? "" : "\n"));
    }

    // ---- /livez, /readyz

    void answer(HttpCall call) {
        String path = call.uri().path();
        int slash = path.indexOf('/', 1);
        String root = slash < 0 ? path : path.substring(0, slash);
        List<String> names = new ArrayList<>(CHECKS.get(root));
        if (slash >= 0) {
            names.retainAll(List.of(path.substring(slash + 1)));
        }
        if (names.isEmpty()) {
            call.reply(HttpResponseStatus.NOT_FOUND, HttpReplies.TEXT, "404 page not found\n");
            return;
        }
        names.removeAll(call.uri().parameters().getOrDefault("exclude", List.of()));
        boolean verbose = call.uri().parameters().containsKey("verbose");
        new CheckSequence(
                        root,
                        names,
                        (report, passed) -> call.reply(
                                passed ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                                HttpReplies.TEXT,
                                passed ? (verbose ? report : "") + "ok\n" : report + '\n'))
                .next();
    }

    private interface Verdict {
        void onDone(String report, boolean passed);
    }

    /** Runs the selected checks in sequence and collects their report. */
    private final class CheckSequence {
        private final String root;
        private final List<String> names;
        private final Verdict verdict;
        private final StringBuilder report = new StringBuilder();
        private int position;
        private boolean passed = true;

        CheckSequence(String root, List<String> names, Verdict verdict) {
            this.root = root;
            this.names = names;
            this.verdict = verdict;
        }

        void next() {
            if (position == names.size()) {
                verdict.onDone(report.toString(), passed);
                return;
            }
            String name = names.get(position++);
            check(name, failure -> {
                passed &= failure == null;
                counts.onCheck(root, name, failure == null);
                report.append(failure == null ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + failure + '\n');
                next();
            });
        }

        private void check(String name, Consumer<String> done) {
            switch (name) {
                case "serializable_read" ->
                    status(status -> {
                        String stall = diskStall(status);
                        if (stall == null) { // otherwise the read might hang too
                            read(true, failure -> done.accept(isExcused(failure) ? null : textOrNull(failure)));
                        } else {
                            // A restart does not help a disk that is slow.
                            done.accept(root.equals("/livez") && !stall.startsWith(DISK_HANGS) ? null : stall);
                        }
                    });
                case "linearizable_read" ->
                    status(status -> {
                        if (writeFailure(status) == null) {
                            read(false, failure -> done.accept(textOrNull(failure)));
                        } else {
                            done.accept(writeFailure(status));
                        }
                    });
                case "data_corruption" ->
                    status(status ->
                            done.accept(alarm(status, List.of("NOSPACE")) == null ? null : "alarm activated: CORRUPT"));
                default -> status(status -> done.accept(status.getIsLearner() ? "not ready to serve" : null));
            }
        }

        /** A damaged member that refuses the read is alive, and a restart would begin its repair again. */
        private boolean isExcused(Status failure) {
            return root.equals("/livez")
                    && failure != null
                    && (ApiError.UNHEALTHY.text().equals(failure.getDescription())
                            || ApiError.CORRUPT.text().equals(failure.getDescription()));
        }

        private static String textOrNull(Status failure) {
            return failure == null ? null : PageRoutes.text(failure);
        }
    }

    // ---- requests to the node

    /** Probes with a read, and calls back with the failure or null. */
    private void read(boolean serializable, Consumer<Status> done) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(FIRST_KEY)
                .setRangeEnd(FIRST_KEY)
                .setCountOnly(true)
                .setSerializable(serializable)
                .build();
        probe(node.writer().range(request), failure -> {
            if (failure != null && ApiError.NOT_FOR_LEARNER.text().equals(failure.getDescription())) {
                // A learner refuses linearizable reads but is not unhealthy. A member list also needs a read index.
                probe(node.writer().memberList(true), done);
            } else {
                done.accept(failure);
            }
        });
    }

    private void probe(RequestWriter request, Consumer<Status> done) {
        var unused = node.connection().call(Caller.PROBE, request, new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                done.accept(null);
            }

            @Override
            public void onPart(MessageSequence part) {
                // only the final reply matters
            }

            @Override
            public void onFailure(Status status) {
                done.accept(status);
            }
        });
    }

    private void status(Consumer<StatusResponse> done) {
        node.call(
                Caller.PROBE,
                node.writer().status(),
                reply -> done.accept(StatusReader.read(node.reader(), reply, version)),
                failure -> done.accept(StatusResponse.newBuilder()
                        .addErrors(PageRoutes.text(failure))
                        .build()));
    }
}
