package io.stele.gateway.v2;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpMethod;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.http.HttpSite;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.JsonText;
import io.stele.transport.server.port.Caller;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** The read-only v2 routes for members and statistics. */
final class MemberPages {
    private final KeysSink sink;
    private final KeysStats stats;
    private final String memberName;
    private final String version;
    private final NodeRequests requests;

    MemberPages(NodeCalls node, Caller caller, KeysSink sink, KeysStats stats, String memberName, String version) {
        this.sink = sink;
        this.stats = stats;
        this.memberName = memberName;
        this.version = version;
        requests = new NodeRequests(node, caller, this::onFailure);
    }

    private void onFailure(Status status) {
        sink.json(Statuses.isAuthFailure(status) ? 401 : 503, message(String.valueOf(status.getDescription())) + '\n');
    }

    HttpSite.Opened open(HttpMethod method, String path) {
        return VersionTwo.begin(sink, () -> {
            if (!List.of(
                            "/v2/members",
                            "/v2/members/",
                            "/v2/members/leader",
                            "/v2/machines",
                            "/v2/stats/self",
                            "/v2/stats/leader",
                            "/v2/stats/store")
                    .contains(path)) {
                sink.text(404, "404 page not found\n");
            } else if (!method.equals(HttpMethod.GET)) {
                sink.notAllowed(HttpMethod.GET);
            } else {
                answer(path);
            }
        });
    }

    private void answer(String path) {
        switch (path) {
            case "/v2/stats/store" -> requests.status(version, allowed -> sink.json(200, stats.json()));
            case "/v2/stats/self" -> requests.status(version, status -> sink.json(200, self(status)));
            case "/v2/stats/leader" ->
                requests.status(version, status -> requests.members(members -> leader(status, members)));
            case "/v2/members/leader" ->
                requests.status(version, status -> requests.members(members -> leading(status, members)));
            case "/v2/machines" ->
                requests.members(members -> sink.text(
                        200,
                        members.stream()
                                .flatMap(member -> member.getClientURLsList().stream())
                                .collect(Collectors.joining(", "))));
            default -> requests.members(members -> sink.json(200, list(members) + '\n'));
        }
    }

    private static boolean leads(StatusResponse status) {
        return status.getLeader() == status.getHeader().getMemberId();
    }

    private String self(StatusResponse status) {
        long startMs = ManagementFactory.getRuntimeMXBean().getStartTime();
        JsonText json = new JsonText().begin();
        json.text("name", memberName);
        json.text("id", Long.toHexString(status.getHeader().getMemberId()));
        json.text("state", leads(status) ? "StateLeader" : "StateFollower");
        json.text("startTime", Instant.ofEpochMilli(startMs).toString());
        json.begin("leaderInfo");
        json.text("leader", Long.toHexString(status.getLeader()));
        return json.end().end().take();
    }

    private void leader(StatusResponse status, List<Member> members) {
        if (!leads(status)) {
            sink.json(403, message("not current leader"));
            return;
        }
        JsonText json = new JsonText().begin();
        json.text("leader", Long.toHexString(status.getLeader()));
        json.begin("followers");
        for (Member member : members) {
            if (member.getID() != status.getLeader()) {
                json.begin(Long.toHexString(member.getID())).end();
            }
        }
        sink.json(200, json.end().end().take());
    }

    private void leading(StatusResponse status, List<Member> members) {
        for (Member member : members) {
            if (member.getID() == status.getLeader()) {
                sink.json(200, write(new JsonText(), member).take() + '\n');
                return;
            }
        }
        sink.json(503, message("During election") + '\n');
    }

    private static String message(String text) {
        return new JsonText().begin().text("message", text).end().take();
    }

    private static String list(List<Member> members) {
        JsonText json = new JsonText().begin().beginList("members");
        members.forEach(member -> write(json, member));
        return json.endList().end().take();
    }

    private static JsonText write(JsonText json, Member member) {
        json.begin();
        json.text("id", Long.toHexString(member.getID()));
        json.text("name", member.getName());
        write(json.beginList("peerURLs"), member.getPeerURLsList());
        write(json.beginList("clientURLs"), member.getClientURLsList());
        return json.end();
    }

    private static void write(JsonText json, List<String> urls) {
        urls.forEach(json::text);
        json.endList();
    }
}
