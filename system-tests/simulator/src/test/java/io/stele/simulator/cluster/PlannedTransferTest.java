package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.codec.MemberOperation;
import io.stele.simulator.Decision;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * On a healthy network, a planned leadership transfer fails no request at any member. The simulator's other checks run
 * too, so a request that is applied twice or answered wrongly is found as well. {@code -Dtransfer.seeds=N} runs more.
 */
@Tag("slow")
class PlannedTransferTest {
    private static final int SEEDS = Integer.getInteger("transfer.seeds", 12);

    private static final long TIMEOUT_NS = 20 * SECOND_NS;
    private static final long LOAD_NS = 40 * MS_NS;
    private static final int CALLS_MIN = 30;

    enum Cause {
        SHUTDOWN,
        MOVE_LEADER,
        REMOVAL_VIA_LEADER,
        REMOVAL_VIA_FOLLOWER
    }

    @ParameterizedTest
    @EnumSource
    void shouldFailNoRequest(Cause cause) {
        Seeds.onQuietClusters(SEEDS, world -> {
            new Run(world).check(cause);
            return true;
        });
    }

    private static final class Run {
        private final ClusterWorld world;
        private final SplittableRandom random;
        private final List<ClusterClient> clients = new ArrayList<>();
        private final List<Call> calls = new ArrayList<>();

        /** A removed member applies nothing more, so it can forward writes but cannot serve reads. */
        private SimMember removed;

        private SimMember stopping;

        Run(ClusterWorld world) {
            this.world = world;
            random = world.prng.stream(Decision.ADMIN, 0, 0);
        }

        void check(Cause cause) {
            start();
            SimMember leader = world.leader();
            List<SimMember> followers = world.up();
            followers.remove(leader);
            SimMember follower = followers.get(random.nextInt(followers.size()));
            removed = cause == Cause.REMOVAL_VIA_LEADER || cause == Cause.REMOVAL_VIA_FOLLOWER ? leader : null;
            load(1 + random.nextLong(LOAD_NS));

            switch (cause) {
                case SHUTDOWN -> shutDown(leader);
                case MOVE_LEADER -> ask(leader, new RequestWriter().moveLeader(follower.memberId()));
                case REMOVAL_VIA_LEADER -> ask(leader, remove(leader));
                case REMOVAL_VIA_FOLLOWER -> ask(follower, remove(leader));
            }
            long deadlineNs = world.time.nanoTime() + TIMEOUT_NS;
            while (world.leader() == null || world.leader() == leader) {
                assertTrue(world.time.nanoTime() < deadlineNs, "no successor");
                load(MS_NS);
            }
            load(LOAD_NS);
            world.runUntil("answers", TIMEOUT_NS, () -> clients.stream().allMatch(ClusterClient::isQuiet));

            assertNotSame(leader, world.leader());
            assertTrue(calls.size() >= CALLS_MIN, "calls: " + calls.size());
            for (Call call : calls) {
                assertEquals(Call.Outcome.ANSWERED, call.outcome, call.toString());
                assertNull(call.error(), call.toString());
            }
            world.answers.checkLinearizability();
        }

        private void start() {
            Seeds.bootAll(world, TIMEOUT_NS);
            world.runTo(world.time.nanoTime() + 6 * SECOND_NS); // the strict reconfiguration check waits for 5 s
            for (SimMember member : world.members) {
                ClusterClient client = ClusterClient.passive(world, 100 + member.number);
                client.connect(member);
                clients.add(client);
            }
        }

        /** Sends puts and linearizable reads to random members, without waiting for the replies. */
        private void load(long durationNs) {
            long endNs = world.time.nanoTime() + durationNs;
            while (world.time.nanoTime() < endNs) {
                ClusterClient client = clients.get(random.nextInt(clients.size()));
                if (client.member() != null && client.member() != stopping && hasCapacity(client)) {
                    byte[] key = ("t" + random.nextInt(200)).getBytes(US_ASCII);
                    byte[] value = new byte[random.nextInt(600)];
                    random.nextBytes(value);
                    boolean reads = client.member() != removed && random.nextInt(4) == 0;
                    RequestWriter request =
                            reads ? new RequestWriter().get(key) : new RequestWriter().put(key, value, 0, 0);
                    calls.add(client.send(request, (reads ? "get at " : "put at ") + client.member()));
                }
                world.runTo(world.time.nanoTime() + ClusterOptions.around(random, MS_NS / 2));
            }
        }

        /** A simulated connection takes a limited number of unanswered requests. */
        private boolean hasCapacity(ClusterClient client) {
            String suffix = " at " + client.member();
            return calls.stream()
                            .filter(call -> call.outcome == Call.Outcome.WAITING && call.text.endsWith(suffix))
                            .count()
                    < 32;
        }

        /** What the server does on SIGTERM: transfer leadership, let the clients leave, close. */
        private void shutDown(SimMember leader) {
            leader.node().transferLeadership();
            leader.wake(world.time.nanoTime());
            long deadlineNs = world.time.nanoTime() + TIMEOUT_NS;
            while (leader.node().status().leads()) {
                assertTrue(world.time.nanoTime() < deadlineNs, "the transfer does not end");
                load(MS_NS);
            }
            stopping = leader;
            while (!clients.get(leader.number).isQuiet()) {
                assertTrue(world.time.nanoTime() < deadlineNs, "the leader's own client gets no answer");
                load(MS_NS);
            }
            leader.close();
        }

        private RequestWriter remove(SimMember member) {
            return new RequestWriter().memberChange(MemberOperation.REMOVE, member.memberId(), List.of(), List.of());
        }

        private void ask(SimMember member, RequestWriter request) {
            SimClient connection = member.connect();
            member.send(connection, request.take(1L << 50));
            long deadlineNs = world.time.nanoTime() + TIMEOUT_NS;
            byte[] reply = null;
            while (reply == null && world.time.nanoTime() < deadlineNs) {
                load(MS_NS);
                reply = connection.receive();
            }
            assertNotNull(reply, "the administrator's request");
            assertNull(CanonicalReply.errorText(reply), "the administrator's request");
        }
    }
}
