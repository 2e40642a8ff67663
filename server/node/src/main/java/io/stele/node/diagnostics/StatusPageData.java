package io.stele.node.diagnostics;

import com.google.gson.stream.JsonWriter;
import io.stele.machine.record.MemberRecord;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.PeerVersion;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Accounts;
import io.stele.node.queue.Stage;
import io.stele.node.state.StateView;
import io.stele.settings.Version;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;

/** The JSON document behind the status page. It holds key names, so only root may request it. */
final class StatusPageData {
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

    String json(SnapshotTransfers snapshots, BackupStatus backup, Accounts accounts, long nowNs) {
        StringWriter text = new StringWriter();
        try (JsonWriter out = new JsonWriter(text)) {
            out.beginObject();
            members(out, nowNs);
            traffic(out, nowNs);
            SnapshotReport.write(out, snapshots, peers, nowNs);
            BackupReport.write(out, backup);
            leaderChanges(out, nowNs);
            slowRequests(out, nowNs);
            TopClients.write(out, accounts, nowNs);
            out.endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private void members(JsonWriter out, long nowNs) throws IOException {
        out.name("members").beginArray();
        for (MemberRecord member : state.machine().members().members()) {
            long id = member.memberId();
            PeerVersion version = id == log.status().memberId()
                    ? new PeerVersion(
                            Version.NUMBER, log.level().offered(), log.level().onDisk(), nowNs)
                    : peers.version(id);
            out.beginObject();
            out.name("id").value(Long.toHexString(id));
            out.name("name").value(member.name());
            out.name("replica").value(member.isReplica());
            out.name("release").value(version == null ? "" : version.release());
            out.name("featureLevel").value(version == null ? 0 : version.offeredLevel());
            out.name("matchIndex").value(log.status().matchIndex(id));
            out.name("lag").value(monitor.lag(id));
            out.name("active").value(monitor.isActive(id, nowNs));
            out.endObject();
        }
        out.endArray();
    }

    private void traffic(JsonWriter out, long nowNs) throws IOException {
        out.name("requests").beginObject();
        out.name("reads").value(stats.readCount());
        out.name("writes").value(stats.writeCount());
        out.name("errors").value(stats.errorCount());
        out.endObject();
        out.name("stages").beginObject();
        for (Stage stage : Stage.values()) {
            StageWindow.Percentiles last = stats.window().read(stage, nowNs);
            out.name(RequestText.name(stage)).beginObject();
            out.name("p50Ns").value(last.p50Ns());
            out.name("p99Ns").value(last.p99Ns());
            out.name("count").value(last.count());
            out.endObject();
        }
        out.endObject();
    }

    private void leaderChanges(JsonWriter out, long nowNs) throws IOException {
        out.name("leaderChanges").beginArray();
        for (LeadershipLog.Change change : leadership.recent()) {
            out.beginObject();
            out.name("ageMs").value(TimeUnit.NANOSECONDS.toMillis(nowNs - change.atNs()));
            out.name("term").value(change.term());
            out.name("leader").value(peers.describe(change.leaderId()));
            out.name("cause").value(change.cause());
            out.endObject();
        }
        out.endArray();
    }

    private void slowRequests(JsonWriter out, long nowNs) throws IOException {
        out.name("slowRequests").beginArray();
        for (SlowRequestLog.SlowRequest slow : slowRequests.recent()) {
            out.beginObject();
            out.name("ageMs").value(Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNs - slow.endedNs())));
            out.name("operation").value(slow.operation());
            out.name("range").value(slow.range());
            out.name("bytes").value(slow.bytes());
            out.name("client").value(slow.client());
            out.name("outcome").value(slow.outcome());
            out.name("totalNs").value(slow.totalNs());
            out.name("stages").beginObject();
            for (Stage stage : Stage.values()) {
                out.name(RequestText.name(stage)).value(slow.stages().get(stage));
            }
            out.endObject();
            out.endObject();
        }
        out.endArray();
    }
}
