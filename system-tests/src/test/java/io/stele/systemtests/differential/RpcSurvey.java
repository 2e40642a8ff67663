package io.stele.systemtests.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.stele.harness.Program;
import io.stele.perf.process.ProcessCluster;
import io.stele.systemtests.differential.RpcClient.Call;
import io.stele.systemtests.differential.RpcClient.Outcome;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Sends a list of requests to the leader of two members, over gRPC and then as JSON. Then it kills the other member and
 * sends them all again, with and without requiring a leader.
 */
final class RpcSurvey {
    /** An election changes the responses, so a short stall must not cause one. */
    private static final List<String> FLAGS =
            List.of("--heartbeat-interval=100", "--election-timeout=5000", "--bcrypt-cost=4");
    /** Fields whose values are each server's own. Only their presence is compared. */
    private static final Set<String> OWN = Set.of(
            "cluster_id",
            "member_id",
            "raft_term",
            "leader_id",
            "memberID",
            "leader",
            "raftIndex",
            "raftTerm",
            "raftAppliedIndex",
            "dbSize",
            "dbSizeInUse",
            "dbSizeQuota",
            "hash",
            "blob",
            "remaining_bytes",
            "token",
            "peerURLs",
            "clientURLs");

    private static final Pattern TEXT = Pattern.compile("<([^<>]*)>");
    private static final Pattern VARIABLE = Pattern.compile("\\{([A-Z_]+)}");
    private static final int POLL_MS = 100;

    /** One line of the list. Its name is the RPC and its place among that RPC's requests. */
    record Request(String name, String method, String path, String body) {}

    private final List<Request> requests = requests();
    private final Map<String, String> values = new HashMap<>();
    private final Map<String, CompletableFuture<Outcome>> outcomes = new LinkedHashMap<>();
    private String token = "";

    private RpcSurvey() throws IOException {}

    static List<Request> requests() throws IOException {
        Map<String, Integer> counts = new HashMap<>();
        return Files.readAllLines(Path.of("data/rpcs/requests.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 3))
                .map(words -> new Request(
                        words[0] + " " + counts.merge(words[0], 1, Integer::sum), words[0], words[1], words[2]))
                .toList();
    }

    /** The outcome of each call, by its description. */
    static Map<String, String> run(Program server, Path directory) throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(server, directory, 2, FLAGS);
                RpcClient first = new RpcClient(cluster.endpoint(0));
                RpcClient second = new RpcClient(cluster.endpoint(1))) {
            cluster.startAll();
            RpcSurvey survey = new RpcSurvey();
            List<RpcClient> members = List.of(first, second);
            JsonObject status = await(first, "Status", message -> message.has("leader"));
            int leader = status.get("leader").equals(memberId(status)) ? 0 : 1;
            survey.withQuorum(cluster, members, leader, false);
            survey.withQuorum(cluster, members, 1 - leader, true); // the last request has moved the leadership
            survey.withoutQuorum(members.get(1 - leader), cluster.node(leader)::kill);
            Map<String, String> texts = new LinkedHashMap<>();
            survey.outcomes.forEach((name, outcome) -> texts.put(name, describe(outcome.join())));
            return texts;
        }
    }

    private void withQuorum(ProcessCluster cluster, List<RpcClient> members, int leader, boolean isJson)
            throws InterruptedException {
        RpcClient client = members.get(leader);
        // etcd reports its storage version only some time after its start.
        JsonObject status = await(
                client,
                "Status",
                message -> memberId(message).equals(message.get("leader")) && message.has("storageVersion"));
        values.put("SELF", memberId(status).toString());
        values.put(
                "OTHER",
                memberId(await(members.get(1 - leader), "Status", message -> true))
                        .toString());
        values.put("PEER_URL", '"' + cluster.peerUrl(leader) + '"');
        values.put("UNUSED_URL", "\"http://127.0.0.1:" + FreePorts.find(1)[0] + '"');
        for (Request request : requests) {
            if (!isJson || !request.path.equals("-")) {
                Call call = call(request, false);
                Outcome outcome = send(client, call, isJson).join();
                // etcd changes its membership only once the members have been connected for 5 s.
                for (int i = 0; i < POLL_MS && describe(outcome).contains("unhealthy cluster"); i++) {
                    Thread.sleep(POLL_MS);
                    outcome = send(client, call, isJson).join();
                }
                outcome.messages().forEach(message -> remember(request.method, message));
                outcomes.put(request.name + (isJson ? ", JSON" : ", gRPC"), CompletableFuture.completedFuture(outcome));
            }
        }
    }

    private void withoutQuorum(RpcClient client, Runnable killOther) throws InterruptedException {
        await(
                client,
                "Status",
                message -> message.has("leader") && !memberId(message).equals(message.get("leader")));
        Map.of("Watch", "", "LeaseKeepAlive", "", "Observe", "{\"name\":\"bm9uZQ==\"}").entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(idle -> outcomes.put(
                        idle.getKey() + ", gRPC, idle when the quorum is lost",
                        client.grpc(new Call(idle.getKey(), "-", idle.getValue(), 1, true, ""))));
        await(client, "MemberList", message -> true); // follows those streams on the connection
        killOther.run();
        await(client, "Status", message -> !message.has("leader"));
        values.put("LEARNER", values.get("OTHER"));
        // Status comes first and alone: once writes have failed for a while, Stele adds the reason to its errors.
        sendWithoutQuorum(client, request -> request.method.equals("Status"));
        outcomes.forEach((name, outcome) -> {
            if (name.startsWith("Status ")) {
                outcome.join();
            }
        });
        sendWithoutQuorum(client, request -> !request.method.equals("Status"));
    }

    private void sendWithoutQuorum(RpcClient client, Predicate<Request> isSelected) {
        for (Request request : requests.stream().filter(isSelected).toList()) {
            for (boolean requiresLeader : List.of(false, true)) {
                String condition = requiresLeader ? ", no quorum, leader required" : ", no quorum";
                Call call = call(request, requiresLeader);
                outcomes.put(request.name + ", gRPC" + condition, send(client, call, false));
                if (!request.path.equals("-")) {
                    outcomes.put(request.name + ", JSON" + condition, send(client, call, true));
                }
            }
        }
    }

    private static CompletableFuture<Outcome> send(RpcClient client, Call call, boolean isJson) {
        return isJson
                ? CompletableFuture.supplyAsync(() -> client.json(call), task -> new Thread(task).start())
                : client.grpc(call);
    }

    private Call call(Request request, boolean requiresLeader) {
        String body = TEXT.matcher(request.body)
                .replaceAll(text ->
                        '"' + Base64.getEncoder().encodeToString(text.group(1).getBytes(UTF_8)) + '"');
        body = VARIABLE.matcher(body).replaceAll(name -> Matcher.quoteReplacement(values.get(name.group(1))));
        int messageCount = body.contains("start_revision") ? 2 : 1;
        return new Call(request.method, request.path, body, messageCount, requiresLeader, token);
    }

    private void remember(String method, JsonObject response) {
        switch (method) {
            case "DeleteRange" ->
                values.put(
                        "PREVIOUS_REVISION",
                        String.valueOf(response.getAsJsonObject("header")
                                        .get("revision")
                                        .getAsLong()
                                - 1));
            case "Campaign" -> values.put("LEADER_KEY", response.get("leader").toString());
            case "MemberAdd" ->
                values.put(
                        "LEARNER", response.getAsJsonObject("member").get("ID").toString());
            case "Authenticate" ->
                token = response.has("token") ? response.get("token").getAsString() : "";
            case "AuthDisable" -> token = "";
            default -> {}
        }
    }

    private static JsonObject await(RpcClient client, String method, Predicate<JsonObject> condition)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (true) {
            Outcome outcome =
                    client.grpc(new Call(method, "-", "{}", 1, false, "")).join();
            if (outcome.messages().stream().anyMatch(condition)) {
                return outcome.messages().get(0);
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IllegalStateException("timed out; the last response is " + outcome);
            }
            Thread.sleep(POLL_MS);
        }
    }

    private static JsonElement memberId(JsonObject response) {
        return response.getAsJsonObject("header").get("member_id");
    }

    private static String describe(Outcome outcome) {
        return outcome.status()
                + outcome.messages().stream()
                        .map(message -> " " + describe("", message))
                        .collect(Collectors.joining());
    }

    /** Sorts fields and members, and masks what differs between correct servers. */
    private static String describe(String field, JsonElement value) {
        if (value.isJsonObject()) {
            return value.getAsJsonObject().entrySet().stream()
                    .map(entry -> entry.getKey() + ":" + describe(entry.getKey(), entry.getValue()))
                    .sorted()
                    .collect(Collectors.joining(" ", "{", "}"));
        }
        if (value.isJsonArray()) {
            var elements = value.getAsJsonArray().asList().stream().map(element -> describe(field, element));
            return (field.equals("members") ? elements.sorted() : elements).collect(Collectors.joining(" ", "[", "]"));
        }
        return OWN.contains(field)
                ? "*"
                : value.toString()
                        .replaceAll("\\d{10,}", "*")
                        .replaceAll("^\"(59\\d|600)\"$", "600")
                        .replaceAll("^\"3\\.7\\.\\d+\"$", "3.7");
    }
}
