package io.stele.gateway.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.node.MemberReader;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.StatusReader;
import io.stele.gateway.platform.ProcessMetrics;
import io.stele.transport.metrics.MetricsWriter;
import io.stele.transport.server.port.Caller;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Collects the document that the status page shows. None of its requests needs a quorum. */
final class StatusData {
    /** Fields of a slow request that name neither a key nor a client. */
    private static final Set<String> PUBLIC_FIELDS =
            Set.of("ageMs", "operation", "bytes", "outcome", "totalNs", "stages");

    private static final Pattern UNLABELLED_SAMPLE = Pattern.compile("(?md)^(\\w+) (-?[\\d.]+)$");

    private final NodeCalls node;
    private final Caller caller;
    private final String version;
    private final Consumer<Status> onFailure;
    private JsonObject data;

    StatusData(NodeCalls node, Caller caller, String version, Consumer<Status> onFailure) {
        this.node = node;
        this.caller = caller;
        this.version = version;
        this.onFailure = onFailure;
    }

    /** Diagnostics come first: with authentication enabled, the node gives them to root only. */
    void collect(boolean showsKeys, Consumer<String> then) {
        node.call(
                caller,
                node.writer().diagnostics(),
                reply -> {
                    data = parse(StatusReader.diagnostics(reply), showsKeys);
                    addStatus(() -> addMembers(() -> addMetrics(() -> then.accept(data.toString()))));
                },
                onFailure);
    }

    private static JsonObject parse(String diagnostics, boolean showsKeys) {
        JsonObject parsed = JsonParser.parseString(diagnostics).getAsJsonObject();
        if (!showsKeys) {
            parsed.remove("top");
            for (JsonElement request : parsed.getAsJsonArray("slowRequests")) {
                request.getAsJsonObject().keySet().retainAll(PUBLIC_FIELDS);
            }
        }
        parsed.addProperty("uptimeMs", ManagementFactory.getRuntimeMXBean().getUptime());
        return parsed;
    }

    private void addStatus(Runnable next) {
        node.call(
                Caller.PROBE,
                node.writer().status(),
                reply -> {
                    StatusResponse status = StatusReader.read(node.reader(), reply, version);
                    data.addProperty(
                            "clusterId", Long.toHexString(status.getHeader().getClusterId()));
                    data.addProperty(
                            "memberId", Long.toHexString(status.getHeader().getMemberId()));
                    data.addProperty("leaderId", Long.toHexString(status.getLeader()));
                    data.addProperty("term", status.getRaftTerm());
                    data.addProperty("revision", status.getHeader().getRevision());
                    data.addProperty("commitIndex", status.getRaftIndex());
                    data.addProperty("appliedIndex", status.getRaftAppliedIndex());
                    data.add("errors", array(status.getErrorsList()));
                    next.run();
                },
                onFailure);
    }

    private void addMembers(Runnable next) {
        node.call(
                Caller.PROBE,
                node.writer().memberList(false),
                reply -> {
                    List<Member> members = MemberReader.read(node.reader(), reply, (header, all, changed) -> all);
                    members.forEach(this::addMember);
                    next.run();
                },
                onFailure);
    }

    private void addMember(Member member) {
        for (JsonElement element : data.getAsJsonArray("members")) {
            JsonObject row = element.getAsJsonObject();
            if (row.get("id").getAsString().equals(Long.toHexString(member.getID()))) {
                row.addProperty("learner", member.getIsLearner());
                row.add("clientUrls", array(member.getClientURLsList()));
            }
        }
    }

    private void addMetrics(Runnable next) {
        node.call(
                Caller.PROBE,
                node.writer().metrics(),
                reply -> {
                    MetricsWriter process = new MetricsWriter();
                    new ProcessMetrics(process).write();
                    JsonObject metrics = new JsonObject();
                    UNLABELLED_SAMPLE
                            .matcher(StatusReader.metrics(reply) + process.text())
                            .results()
                            .forEach(sample -> metrics.addProperty(sample.group(1), new BigDecimal(sample.group(2))));
                    data.add("metrics", metrics);
                    next.run();
                },
                onFailure);
    }

    private static JsonArray array(List<String> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(array::add);
        return array;
    }
}
