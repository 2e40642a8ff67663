package io.stele.systemtests.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
import io.stele.perf.process.ProcessCluster;
import io.stele.transport.platform.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the same requests to Stele and etcd, one at a time, and compares responses, codes and error texts. It is
 * skipped where no etcd is on the PATH. The properties {@code differential.requests}, {@code .seed}, {@code .users} and
 * {@code .auth} make a longer or another run.
 */
@Tag("slow")
@Timeout(value = 1, unit = TimeUnit.HOURS)
final class RandomRequestsTest {
    private static final int REQUESTS = Integer.getInteger("differential.requests", 1_500);
    private static final long SEED = Long.getLong("differential.seed", 1);

    /** The share of user and role requests. */
    private static final int USER_PERCENT = Integer.getInteger("differential.users", 10);

    /** Whether authentication is enabled, and each request comes from a random user. */
    private static final boolean HAS_AUTH = Boolean.getBoolean("differential.auth");

    private static final int KINDS_MIN = 20;
    private static final Logger LOG = LoggerFactory.getLogger(RandomRequestsTest.class);

    /** Once the stores differ, most responses do. */
    private static final int DIFFERENCES_MAX = 10;

    private static final int PERCENT = 100;
    private static final int OTHERS_EVERY = 500;
    private static final int PERMISSION_CHANGE_PERCENT = 3;

    /** The minimum, because hashing time is not compared. */
    private static final int BCRYPT_COST = 4;

    private final DataRequests data = new DataRequests(SEED);
    private final Set<String> kinds = new TreeSet<>();
    private final List<String> differences = new ArrayList<>();
    private ServerCalls ours;
    private ServerCalls theirs;
    private EtcdVersion version;
    private int sentCount;
    private int refusedCount;

    @Test
    void shouldRespondAsEtcdDoes(@TempDir Path directory) throws IOException, InterruptedException {
        assumeTrue(Program.isOnPath("etcd"), "no etcd is installed");
        List<String> flags = List.of("--bcrypt-cost=" + BCRYPT_COST);
        try (ProcessCluster etcd = new ProcessCluster(Program.of("etcd"), directory.resolve("etcd"), 1, flags);
                ProcessCluster stele = new ProcessCluster(Program.stele(), directory.resolve("stele"), 1, flags)) {
            etcd.startAll();
            stele.startAll();
            try (ServerCalls toStele = new ServerCalls(stele.endpoint(0));
                    ServerCalls toEtcd = new ServerCalls(etcd.endpoint(0))) {
                ours = toStele;
                theirs = toEtcd;
                compareAll();
            }
        }

        assertEquals(List.of(), differences, "seed " + SEED + ", etcd " + version.text());
        assertEquals(REQUESTS, sentCount);
        assertTrue(kinds.size() >= KINDS_MIN, "kinds of requests: " + kinds);
        assertTrue(refusedCount > 0, "wrong ones are among them");
        LOG.info("etcd {} gave the same responses; omitted: {}", version.text(), version.omissions(HAS_AUTH));
    }

    private void compareAll() {
        version = new EtcdVersion(((StatusResponse) require(theirs, StatusRequest.getDefaultInstance())).getVersion());

        Random random = new Random(~SEED);
        UserRequests users = new UserRequests(random);
        Identities identities = new Identities(random, version);
        if (HAS_AUTH) {
            enableAuth(ours);
            enableAuth(theirs);
        }
        Function<Message, String> sender = HAS_AUTH ? identities::sender : request -> Identities.ANONYMOUS;
        compareLearner(HAS_AUTH ? Identities.ROOT : Identities.ANONYMOUS);
        for (int round = 0; !isDone(); round++) {
            if (round % OTHERS_EVERY == 0) { // the first time on an empty store
                data.others().forEach(request -> compare(sender.apply(request), request));
            }
            if (HAS_AUTH && random.nextInt(PERCENT) < PERMISSION_CHANGE_PERCENT) {
                compare(Identities.ROOT, identities.permissionChange());
            }
            Message request = random.nextInt(PERCENT) < USER_PERCENT ? users.next() : data.next();
            String user = sender.apply(request);
            compare(user, request);
            // etcd sorts each chunk of a stream by itself, so only the order by key can be compared.
            if (version.hasRangeStream()
                    && request instanceof RangeRequest range
                    && range.getSortTarget() == RangeRequest.SortTarget.KEY) {
                compare("RangeStream", user, range, server -> server.streamed(user, range));
            }
        }
    }

    /** Adds and removes a learner that never starts. Each server assigns its own ID. */
    private void compareLearner(String user) {
        for (LongFunction<Message> step : OperatorRequests.learner(FreePorts.find(2))) {
            Message shown = step.apply(0);
            compare(kind(shown), user, shown, server -> server.answer(user, step.apply(server.learnerId(user))));
        }
    }

    private boolean isDone() {
        return sentCount == REQUESTS || differences.size() == DIFFERENCES_MAX;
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
            LOG.info("request {} shows a known difference: {}", sentCount, cause);
        } else if (differs) {
            differences.add("request " + sentCount + (user.isEmpty() ? "" : " as " + user) + ": " + kind + " "
                    + oneLine(request) + ": etcd answers " + oneLine(expectedText) + ", stele " + oneLine(foundText));
        }
        if (expected instanceof Message message) {
            data.seen(ComparedResponse.header(message).getRevision());
        }
        kinds.add(kind);
        refusedCount += found instanceof String ? 1 : 0;
        sentCount++;
    }

    private static String kind(Message request) {
        return request.getDescriptorForType().getName().replace("Request", "");
    }

    private static String oneLine(Object message) {
        return String.valueOf(message).strip().replaceAll("\\s+", " ");
    }
}
