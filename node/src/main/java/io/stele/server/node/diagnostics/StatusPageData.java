package io.stele.server.node.diagnostics;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.stele.machine.record.MemberRecord;
import io.stele.server.config.Version;
import io.stele.server.node.backup.BackupStatus;
import io.stele.server.node.counters.SnapshotTransfers;
import io.stele.server.node.envelope.Stage;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.member.PeerVersion;
import io.stele.server.node.member.Peers;
import io.stele.server.node.state.StateView;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;

/** The JSON document behind the status page. It holds key names, so only root may request it. */
final class StatusPageData {
    private static final JsonFactory JSON = new JsonFactory();

    private final ReplicatedLog log;
    private final StateView state;
    private final Peers peers;
    private final PeerMonitor monitor;
    private final RequestStats stats;
    private final LeadershipLog leadership;
    private final SlowRequestLog slowRequests;

    StatusPageData(
            ReplicatedLog log,
            StateView state,
            Peers peers,
            PeerMonitor monitor,
            RequestStats stats,
            LeadershipLog leadership,
            SlowRequestLog slowRequests) {
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.monitor = monitor;
        this.stats = stats;
        this.leadership = leadership;
        this.slowRequests = slowRequests;
    }

    String json(SnapshotTransfers snapshots, BackupStatus backup, long nowNs) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.writeStartObject();
            members(out, nowNs);
            traffic(out, nowNs);
            SnapshotReport.write(out, snapshots, peers, nowNs);
            BackupReport.write(out, backup);
            leaderChanges(out, nowNs);
            slowRequests(out, nowNs);
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private void members(JsonGenerator out, long nowNs) throws IOException {
        out.writeArrayFieldStart("members");
        for (MemberRecord member : state.machine().members().members()) {
            long id = member.memberId();
            PeerVersion version = id == log.status().memberId()
                    ? new PeerVersion(
                            Version.NUMBER, log.level().offered(), log.level().onDisk(), nowNs)
                    : peers.version(id);
            out.writeStartObject();
            out.writeStringField("id", Long.toHexString(id));
            out.writeStringField("name", member.name());
            out.writeStringField("release", version == null ? "" : version.release());
            out.writeNumberField("featureLevel", version == null ? 0 : version.offeredLevel());
            out.writeNumberField("matchIndex", log.status().matchIndex(id));
            out.writeNumberField("lag", monitor.lag(id));
            out.writeBooleanField("active", monitor.isActive(id, nowNs));
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private void traffic(JsonGenerator out, long nowNs) throws IOException {
        out.writeObjectFieldStart("requests");
        out.writeNumberField("reads", stats.readCount());
        out.writeNumberField("writes", stats.writeCount());
        out.writeNumberField("errors", stats.errorCount());
        out.writeEndObject();
        out.writeObjectFieldStart("stages");
        for (Stage stage : Stage.values()) {
            StageWindow.Percentiles last = stats.window().read(stage, nowNs);
            out.writeObjectFieldStart(RequestText.name(stage));
            out.writeNumberField("p50Ns", last.p50Ns());
            out.writeNumberField("p99Ns", last.p99Ns());
            out.writeNumberField("count", last.count());
            out.writeEndObject();
        }
        out.writeEndObject();
    }

    private void leaderChanges(JsonGenerator out, long nowNs) throws IOException {
        out.writeArrayFieldStart("leaderChanges");
        for (LeadershipLog.Change change : leadership.recent()) {
            out.writeStartObject();
            out.writeNumberField("ageMs", TimeUnit.NANOSECONDS.toMillis(nowNs - change.atNs()));
            out.writeNumberField("term", change.term());
            out.writeStringField("leader", peers.describe(change.leaderId()));
            out.writeStringField("cause", change.cause());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private void slowRequests(JsonGenerator out, long nowNs) throws IOException {
        out.writeArrayFieldStart("slowRequests");
        for (SlowRequestLog.SlowRequest slow : slowRequests.recent()) {
            out.writeStartObject();
            out.writeNumberField("ageMs", Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNs - slow.endedNs())));
            out.writeStringField("operation", slow.operation());
            out.writeStringField("range", slow.range());
            out.writeNumberField("bytes", slow.bytes());
            out.writeStringField("client", slow.client());
            out.writeStringField("outcome", slow.outcome());
            out.writeNumberField("totalNs", slow.totalNs());
            out.writeObjectFieldStart("stages");
            for (Stage stage : Stage.values()) {
                out.writeNumberField(RequestText.name(stage), slow.stages().get(stage));
            }
            out.writeEndObject();
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
