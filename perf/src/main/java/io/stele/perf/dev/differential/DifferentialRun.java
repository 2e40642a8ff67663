package io.stele.perf.dev.differential;

import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.harness.Program;
import io.stele.perf.guard.Reservation;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Target;
import io.stele.perf.process.ProcessCluster;
import io.stele.perf.process.ScratchDirectory;
import io.stele.perf.target.Targets;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;

/** Sends the same requests to Stele and etcd, one at a time, and compares responses, codes and error texts. */
public final class DifferentialRun {
    private static final int DIFFERENCES_MAX = 10;
    private static final int TELL_EVERY = 10_000;
    private static final int PERCENT = 100;
    private static final int OTHERS_EVERY = 500;
    private static final int PERMISSION_CHANGE_PERCENT = 3;

    /** The minimum, because hashing time is not compared. */
    private static final int BCRYPT_COST = 4;

    private final DifferentialPlan plan;
    private final IntConsumer progress;
    private final ServerCalls ours;
    private final ServerCalls theirs;
    private final DataRequests data;
    private final EtcdVersion version;
    private final Map<String, Integer> explained = new TreeMap<>();
    private final Map<String, Integer> sent = new TreeMap<>();
    private final Map<String, Integer> refused = new TreeMap<>();
    private final List<String> differences = new ArrayList<>();
    private int sentCount;
    private int deniedCount;

    private DifferentialRun(DifferentialPlan plan, IntConsumer progress, ServerCalls ours, ServerCalls theirs) {
        this.ours = ours;
        this.theirs = theirs;
        data = new DataRequests(plan.seed());
        version = new EtcdVersion(((StatusResponse) require(theirs, StatusRequest.getDefaultInstance())).getVersion());
        this.plan = plan;
        this.progress = progress;
    }

    public static boolean isEtcdInstalled() {
        return Program.isOnPath("etcd");
    }

    /** Starts one server of each kind and compares them. */
    public static DifferentialResult run(DifferentialPlan plan, IntConsumer progress)
            throws IOException, InterruptedException {
        if (!isEtcdInstalled()) {
            throw new BenchException("no etcd is on the PATH: install it, or give --endpoints and --peer-endpoints");
        }
        List<String> flags = List.of("--bcrypt-cost=" + BCRYPT_COST);
        try (ScratchDirectory scratch = new ScratchDirectory("stele-differential");
                ProcessCluster etcd =
                        new ProcessCluster(Program.of("etcd"), scratch.path().resolve("etcd"), 1, flags);
                ProcessCluster stele =
                        new ProcessCluster(Program.stele(), scratch.path().resolve("stele"), 1, flags)) {
            etcd.startAll();
            stele.startAll();
            DifferentialResult result = run(plan, stele.endpoint(0), etcd.endpoint(0), progress, true);
            if (result.differences().isEmpty()) {
                scratch.onPassed();
            }
            return result;
        }
    }

    /** Compares two running servers, which must never have been used. */
    public static DifferentialResult run(DifferentialPlan plan, String stele, String etcd, IntConsumer progress) {
        return run(plan, stele, etcd, progress, false);
    }

    private static DifferentialResult run(
            DifferentialPlan plan, String stele, String etcd, IntConsumer progress, boolean changesMembers) {

        for (String endpoint : List.of(stele, etcd)) {
            try (Target target = Targets.open("etcd", List.of(endpoint), Access.PLAINTEXT, 1, 1)) {
                Reservation.requireNew(
                        target,
                        "this command deletes and compacts everywhere, so it cannot use " + endpoint
                                + "; without endpoints it starts its own servers");
            }
        }
        try (ServerCalls ours = new ServerCalls(stele);
                ServerCalls theirs = new ServerCalls(etcd)) {
            return new DifferentialRun(plan, progress, ours, theirs).compareAll(changesMembers);
        }
    }

    private DifferentialResult compareAll(boolean changesMembers) {

        Random random = new Random(~plan.seed());
        UserRequests users = new UserRequests(random);
        Identities identities = new Identities(random, version);
        if (plan.auth()) {
            enableAuth(ours);
            enableAuth(theirs);
        }
        Function<Message, String> sender = plan.auth() ? identities::sender : request -> Identities.ANONYMOUS;
        if (changesMembers) {
            compareLearner(plan.auth() ? Identities.ROOT : Identities.ANONYMOUS);
        }
        for (int round = 0; !isDone(); round++) {
            if (round % OTHERS_EVERY == 0) { // the first time on an empty store
                data.others().forEach(request -> compare(sender.apply(request), request));
            }
            if (plan.auth() && random.nextInt(PERCENT) < PERMISSION_CHANGE_PERCENT) {
                compare(Identities.ROOT, identities.permissionChange());
            }
            Message request = random.nextInt(PERCENT) < plan.userPercent() ? users.next() : data.next();
            String user = sender.apply(request);
            compare(user, request);
            // etcd sorts each chunk of a stream by itself, so only the order by key can be compared.
            if (version.hasRangeStream()
                    && request instanceof RangeRequest range
                    && range.getSortTarget() == RangeRequest.SortTarget.KEY) {
                compare("RangeStream", user, range, server -> server.streamed(user, range));
            }
        }

        return new DifferentialResult(
                version.text(), sent, refused, deniedCount, explained, differences, version.omissions(plan.auth()));
    }

    /** Adds and removes a learner that never starts. Each server assigns its own ID. */
    private void compareLearner(String user) {
        for (LongFunction<Message> step : OperatorRequests.learner(FreePorts.find(2))) {
            Message shown = step.apply(0);
            compare(kind(shown), user, shown, server -> server.answer(user, step.apply(server.learnerId(user))));
        }
    }

    private boolean isDone() {
        return sentCount == plan.requests() || differences.size() == DIFFERENCES_MAX;
    }

    private static void enableAuth(ServerCalls server) {
        for (Message request : Identities.setUp()) {
            require(server, request);
        }
        Identities.names().forEach(server::login);
    }

    private static Message require(ServerCalls server, Message request) {
        Object answer = server.answer(Identities.ANONYMOUS, request);
        if (answer instanceof Message response) {
            return response;
        }
        throw new BenchException(kind(request) + " failed; both servers must be new and empty: " + answer);
    }

    private void compare(String user, Message request) {
        compare(kind(request), user, request, server -> server.answer(user, request));
    }

    private void compare(String kind, String user, Message request, Function<ServerCalls, Object> call) {
        if (isDone()) {
            return;
        }
        Object expected = call.apply(theirs);
        Object found = call.apply(ours);
        String expectedText = String.valueOf(ComparedResponse.of(request, expected));
        String foundText = String.valueOf(ComparedResponse.of(request, found));
        boolean differs = !expectedText.equals(foundText);
        String cause = differs ? KnownDifferences.explain(version, request, expected, found) : null;
        if (cause != null) {
            explained.merge(cause, 1, Integer::sum);
        } else if (differs) {
            differences.add("request " + sentCount + (user.isEmpty() ? "" : " as " + user) + ": " + kind + " "
                    + oneLine(request) + ": etcd answers " + oneLine(expectedText) + ", stele " + oneLine(foundText));
        }
        if (expected instanceof Message message) {
            data.seen(ComparedResponse.header(message).getRevision());
        }
        count(kind, found);
    }

    private void count(String kind, Object answer) {
        sent.merge(kind, 1, Integer::sum);
        if (answer instanceof String error) {
            refused.merge(kind, 1, Integer::sum);
            deniedCount += error.startsWith("PERMISSION_DENIED") ? 1 : 0;
        }
        if (++sentCount % TELL_EVERY == 0) {
            progress.accept(sentCount);
        }
    }

    private static String kind(Message request) {
        return request.getDescriptorForType().getName().replace("Request", "");
    }

    private static String oneLine(Object message) {
        return String.valueOf(message).strip().replaceAll("\\s+", " ");
    }
}
