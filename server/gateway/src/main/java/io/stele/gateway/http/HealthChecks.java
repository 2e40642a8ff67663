package io.stele.gateway.http;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.node.MemberHealth;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.MemberProblem;
import io.stele.transport.server.port.Caller;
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

    /** A check of {@code /readyz} that exists only while it fails, so that a member which serves lists etcd's. */
    private static final String TAKEN_OVER = "taken_over";

    private final NodeCalls node;
    private final HealthCounts counts;

    HealthChecks(NodeCalls node, HealthCounts counts) {
        this.node = node;
        this.counts = counts;
    }

    // ---- /health

    void health(HttpCall call) {
        Map<String, List<String>> parameters = call.uri().parameters();
        boolean serializable =
                parameters.getOrDefault("serializable", List.of()).contains("true");
        List<String> excluded = parameters.getOrDefault("exclude", List.of());
        Read read = new Read(serializable);
        status(status -> {
            String alarm = alarm(status, excluded);
            if (status.problem() == MemberProblem.DECLARED_LOST) {
                sendHealth(call, status.problemText());
            } else if (alarm != null) {
                sendHealth(call, alarm + diskProblem(status) + lostWrites(status));
            } else if (!status.hasLeader() && !serializable && status.problem() != MemberProblem.REPLICA_BEHIND) {
                sendHealth(call, "RAFT NO LEADER" + diskProblem(status) + lostWrites(status));
            } else if (writeFailure(status) != null && !serializable) {
                sendHealth(call, writeFailure(status) + lostWrites(status));
            } else {
                read.then(failure ->
                        sendHealth(call, failure == null ? null : "RANGE ERROR:" + PageRoutes.text(failure)));
            }
            read.cancelIfUnused();
        });
    }

    /** What follows one of etcd's reasons, which must not hide that a restart could lose deleted files. */
    private static String diskProblem(MemberHealth status) {
        return status.isDiskStalled() ? "; " + status.problemText() : "";
    }

    /** What follows the reason while the cluster waits for an operator; otherwise empty. */
    private static String lostWrites(MemberHealth status) {
        return status.lostWritesText().isEmpty() ? "" : "; " + status.lostWritesText();
    }

    /** Why a write through this member would fail, or null. Reads may still work, since they need only heartbeats. */
    private String writeFailure(MemberHealth status) {
        if (!node.areClientPortsOpen()) { // or a rolling restart would move on to the next member
            return "stele: warming up";
        }
        boolean fails = status.problem() == MemberProblem.CANNOT_COMMIT
                || status.problem() == MemberProblem.REPLICA_BEHIND
                || status.isDiskStalled();
        return fails ? status.problemText() : null;
    }

    private static String alarm(MemberHealth status, List<String> excluded) {
        if (status.hasNoSpace() && !excluded.contains("NOSPACE")) {
            return "ALARM NOSPACE";
        }
        return status.isCorrupt() && !excluded.contains("CORRUPT") ? "ALARM CORRUPT" : null;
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
        if (root.equals("/readyz") && node.followsEtcd()) {
            names.add(TAKEN_OVER);
        }
        if (slash >= 0) {
            names.retainAll(List.of(path.substring(slash + 1)));
        }
        if (names.isEmpty()) {
            call.reply(HttpResponseStatus.NOT_FOUND, HttpReplies.TEXT, "404 page not found\n");
            return;
        }
        names.removeAll(call.uri().parameters().getOrDefault("exclude", List.of()));
        boolean verbose = call.uri().parameters().containsKey("verbose");
        new CheckRun(
                        root,
                        names,
                        (report, passed) -> call.reply(
                                passed ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                                HttpReplies.TEXT,
                                passed ? (verbose ? report : "") + "ok\n" : report + '\n'))
                .start();
    }

    private interface Verdict {
        void onDone(String report, boolean passed);
    }

    /** Runs the selected checks together, on one status, and collects their report. */
    private final class CheckRun {
        private final String root;
        private final List<String> names;
        private final Verdict verdict;
        private final String[] lines;
        private Read serializable;
        private Read linearizable;
        private int doneCount;
        private boolean passed = true;

        CheckRun(String root, List<String> names, Verdict verdict) {
            this.root = root;
            this.names = names;
            this.verdict = verdict;
            lines = new String[names.size()];
        }

        void start() {
            if (names.isEmpty()) {
                verdict.onDone("", true);
            } else {
                serializable = names.contains("serializable_read") ? new Read(true) : null;
                linearizable = names.contains("linearizable_read") ? new Read(false) : null;
                status(status -> names.forEach(name -> check(name, status, failure -> onChecked(name, failure))));
            }
        }

        private void onChecked(String name, String failure) {
            passed &= failure == null;
            if (!name.equals(TAKEN_OVER)) { // it has the gauge stele_follows_etcd
                counts.onCheck(root, name, failure == null);
            }
            lines[names.indexOf(name)] =
                    failure == null ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + failure + '\n';
            if (++doneCount == lines.length) {
                verdict.onDone(String.join("", lines), passed);
            }
        }

        private void check(String name, MemberHealth status, Consumer<String> done) {
            switch (name) {
                case "serializable_read" -> {
                    if (!status.isDiskStalled()) { // otherwise the read might hang too
                        serializable.then(failure -> done.accept(isExcused(failure) ? null : textOrNull(failure)));
                    } else {
                        // A restart does not help a disk that is slow.
                        boolean isAlive = root.equals("/livez") && status.problem() != MemberProblem.DISK_HUNG;
                        done.accept(isAlive ? null : status.problemText());
                    }
                }
                case "linearizable_read" -> {
                    if (writeFailure(status) == null) {
                        linearizable.then(failure -> done.accept(textOrNull(failure)));
                    } else {
                        linearizable.cancelIfUnused();
                        done.accept(writeFailure(status));
                    }
                }
                case "data_corruption" -> done.accept(status.isCorrupt() ? "alarm activated: CORRUPT" : null);
                case TAKEN_OVER -> done.accept(ApiError.FOLLOWS_ETCD.text());
                default -> done.accept(status.isLearner() ? "not ready to serve" : null);
            }
        }

        /** A damaged or lost member that refuses the read is alive, and a restart would not mend it. */
        private boolean isExcused(Status failure) {
            return root.equals("/livez")
                    && failure != null
                    && (Statuses.sendsClientAway(failure)
                            || Statuses.is(failure, ApiError.UNHEALTHY)
                            || Statuses.is(failure, ApiError.CORRUPT));
        }

        private static String textOrNull(Status failure) {
            return failure == null ? null : PageRoutes.text(failure);
        }
    }

    // ---- requests to the node

    /**
     * A read that leaves together with the request for the status, so that the node wakes once for both. The status
     * decides whether a check waits for it.
     */
    private final class Read {
        private long correlationId;
        private Consumer<Status> waiter;
        private boolean isDone;
        private Status failure;

        Read(boolean serializable) {
            RangeRequest request = RangeRequest.newBuilder()
                    .setKey(FIRST_KEY)
                    .setRangeEnd(FIRST_KEY)
                    .setCountOnly(true)
                    .setSerializable(serializable)
                    .build();
            correlationId = attempt(node.writer().range(request), refusal -> {
                if (refusal != null && Statuses.is(refusal, ApiError.NOT_FOR_LEARNER)) {
                    // A learner refuses linearizable reads but is not unhealthy. A member list also needs a read index.
                    correlationId = attempt(node.writer().memberList(true), this::onDone);
                } else {
                    onDone(refusal);
                }
            });
        }

        /** Calls back with the failure or null. */
        void then(Consumer<Status> done) {
            waiter = done;
            if (isDone) {
                done.accept(failure);
            }
        }

        /** Without a leader the read would wait for its timeout, and then be logged as slow and counted as failed. */
        void cancelIfUnused() {
            if (waiter == null && !isDone) {
                node.connection().forget(correlationId, true);
            }
        }

        private void onDone(Status result) {
            isDone = true;
            failure = result;
            if (waiter != null) {
                waiter.accept(result);
            }
        }
    }

    private long attempt(RequestWriter request, Consumer<Status> done) {
        return node.connection().call(Caller.PROBE, request, new ReplyHandler() {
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

    private void status(Consumer<MemberHealth> done) {
        node.call(
                Caller.PROBE,
                node.writer().status(),
                reply -> done.accept(MemberHealth.read(reply)),
                failure -> done.accept(MemberHealth.UNKNOWN));
    }
}
