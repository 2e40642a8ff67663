package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.simulator.Decision;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.AuthRequests;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.Identity;
import io.stele.simulator.workload.RequestWriter;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashes all members soon after each kind of auth change and restarts them one at a time, so that none has a quorum. A
 * member that had applied or acknowledged the change must not serve a read that the change forbids. Its saved commit
 * index lets it deny that read without a leader.
 * {@code -Drestart.seeds=N} runs more.
 */
@Tag("slow")
class RestartWithoutQuorumTest {
    private static final int SEEDS = Integer.getInteger("restart.seeds", 6);
    private static final int ROUNDS = 8;
    private static final long TIMEOUT_NS = 30 * SECOND_NS;
    private static final String USER = "user0";
    private static final String ROLE = "role0";

    private ClusterWorld world;
    private SplittableRandom random;
    private ClusterClient admin;
    private int servedCount;
    private int deniedCount;

    @Test
    void shouldNeverServeUnderOlderRules() {
        Seeds.onQuietClusters(SEEDS, this::run);
        assertTrue(servedCount > 0 && deniedCount > 0, servedCount + " served, " + deniedCount + " denied");
    }

    /** False if the seed's members run a release without authentication. */
    private boolean run(ClusterWorld newWorld) {
        world = newWorld;
        random = world.prng.stream(Decision.AUTH, 0, 0);
        admin = ClusterClient.passive(world, 100);
        bootAll();
        if (world.members.stream().anyMatch(member -> member.build().reportedLevel() < FeatureLevel.AUTH)) {
            return false;
        }
        world.runUntil(
                "level 2",
                TIMEOUT_NS,
                () -> world.members.stream()
                        .allMatch(member -> member.node().machine().featureLevel() >= FeatureLevel.AUTH));
        change(AuthChange.USER_ADD, "root", "");
        change(AuthChange.USER_GRANT, "root", "root");
        for (int round = 0; round < ROUNDS; round++) {
            crashAfterChange(round % 4);
            bootAll();
        }
        return true;
    }

    private void bootAll() {
        Seeds.bootAll(world, TIMEOUT_NS);
        admin.connect(world.members.get(random.nextInt(world.members.size())));
    }

    private void crashAfterChange(int kind) {
        change(AuthChange.USER_ADD, USER, "");
        change(AuthChange.ROLE_ADD, ROLE, "");
        change(AuthChange.USER_GRANT, USER, ROLE);
        change(AuthChange.ROLE_GRANT, ROLE, "");
        change(kind == 0 ? AuthChange.DISABLE : AuthChange.ENABLE, "", "");
        pass(6 * SECOND_NS); // a checkpoint holds the old rules
        Call last = switch (kind) {
            case 0 -> change(AuthChange.ENABLE, "", "");
            case 1 -> change(AuthChange.USER_DELETE, USER, "");
            case 2 -> change(AuthChange.USER_REVOKE, USER, ROLE);
            default -> change(AuthChange.ROLE_DELETE, ROLE, "");
        };
        assertNull(last.error(), last.toString());
        pass(List.of(0L, MS_NS, 7 * SECOND_NS).get(random.nextInt(3)));
        List<SimMember> bound = world.members.stream()
                .filter(member -> member == admin.member() || member.applied() >= last.logIndex)
                .toList();
        world.members.forEach(this::crash);
        for (SimMember member : bound) {
            member.boot();
            pass(random.nextLong(SECOND_NS));
            for (String user : List.of("", USER, "root")) {
                for (int key = 0; key < 3; key++) {
                    read(member, user, ("k00" + key).getBytes(UTF_8), last);
                }
            }
            crash(member);
        }
    }

    private void read(SimMember member, String user, byte[] key, Call change) {
        byte[] get = new RequestWriter().get(key).take(world.nextCorrelationId());
        new RangeRequestEncoder()
                .wrap(new UnsafeBuffer(get), MessageHeaderEncoder.ENCODED_LENGTH)
                .flags()
                .serializable(true);
        SimClient connection =
                member.connect().caller(Identity.certificate(user).caller());
        member.send(connection, get);
        List<byte[]> replies = new ArrayList<>();
        world.runUntil("a reply", TIMEOUT_NS, () -> {
            Optional.ofNullable(connection.receive()).ifPresent(replies::add);
            return !replies.isEmpty();
        });
        String error = CanonicalReply.errorText(replies.get(0));
        assertTrue(
                error != null || world.answers.access().newest().allows(user, get),
                member + " served '" + user + "' after " + change);
        servedCount += error == null ? 1 : 0;
        deniedCount += ApiError.PERMISSION_DENIED.text().equals(error) ? 1 : 0;
    }

    private Call change(AuthChange change, String name, String role) {
        Call call = admin.send(id -> AuthRequests.change(id, change, name, role, random));
        world.runUntil("an answer", TIMEOUT_NS, admin::isQuiet);
        return call;
    }

    private void crash(SimMember member) {
        if (random.nextBoolean()) {
            member.kill();
        } else {
            member.powerCut();
        }
    }

    private void pass(long durationNs) {
        world.runTo(world.time.nanoTime() + durationNs);
    }
}
