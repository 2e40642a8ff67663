package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.machine.FeatureLevel;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.log.NodeIdentity;
import io.stele.node.peer.Joining;
import io.stele.protocol.codec.MemberOperation;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.cluster.check.PromotionCheck;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.RequestWriter;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Adds, promotes, demotes, replaces and removes members and transfers leadership, regardless of faults. Starts the
 * processes of added members, and stops those of removed ones after a delay. It adds read replicas also where the
 * voters are fixed.
 */
final class Administrator {
    private static final int MEMBERS_EVER_MAX = 16;
    private static final long LOOK_NS = 50 * MS_NS;
    /** The timeout of an administrative request. */
    static final long TIMEOUT_NS = 9 * SECOND_NS;

    private static final long RETIREMENT_NS = 5 * SECOND_NS;
    private static final long FIRST_CORRELATION_ID = 1L << 50;

    private final ClusterWorld world;
    private final SplittableRandom random;
    private final SplittableRandom variants;
    private final SplittableRandom roles;
    private final PromotionCheck promotions;
    private final int slot;
    private final int replicaCount;
    private final List<SimMember> retiring = new ArrayList<>();

    /** The retiring members whose removal has left a single voter. */
    private final List<SimMember> lastPeers = new ArrayList<>();

    private long correlationId = FIRST_CORRELATION_ID;
    private long nextActionNs;
    private SimMember member;
    private int bootNumber;
    private SimClient connection;
    private Sometimes success;
    private String asked;
    private long askedNs;

    Administrator(ClusterWorld world, int replicaCount) {
        this.world = world;
        this.replicaCount = replicaCount;
        random = world.prng.stream(Decision.ADMIN, 0, 0);
        variants = world.prng.stream(Decision.ADMIN, 1, 0);
        roles = world.prng.stream(Decision.ADMIN, 2, 0);
        promotions = new PromotionCheck(world.coverage);
        slot = world.scheduler.add(this::turn);
        long intervalNs = world.options.membershipChangeIntervalNs;
        nextActionNs =
                intervalNs == 0 ? Scheduler.NEVER : world.time.nanoTime() + ClusterOptions.around(random, intervalNs);
        world.scheduler.set(slot, replicaCount == 0 ? nextActionNs : world.time.nanoTime() + LOOK_NS);
    }

    void end() {
        if (asked != null && success != Sometimes.LEADER_MOVED) {
            world.coverage.note(Sometimes.FAULTS_ENDED_DURING_MEMBERSHIP_CHANGE);
        }
        world.scheduler.set(slot, Scheduler.NEVER);
        disconnect();
    }

    private void turn() {
        long nowNs = world.time.nanoTime();
        world.scheduler.set(slot, nowNs + LOOK_NS);
        reconcile();
        listen(nowNs);
        boolean isAnyDamaged = world.members.stream().anyMatch(each -> each.rot.isDamaged());
        if (asked == null && nowNs >= nextActionNs && !isAnyDamaged) {
            nextActionNs = nowNs + ClusterOptions.around(random, world.options.membershipChangeIntervalNs);
            act();
        } else if (asked == null && !isAnyDamaged) {
            addMissingReplica();
        }
        world.run.isChangeRequested = asked != null;
    }

    /** The member table of the member with the highest applied index. */
    private MemberTable table() {
        SimMember furthest = null;
        for (SimMember each : world.up()) {
            if (furthest == null || each.applied() > furthest.applied()) {
                furthest = each;
            }
        }
        return furthest == null ? null : furthest.node().machine().members();
    }

    /** Starts a process for each added member, and schedules the shutdown of each removed one. */
    void reconcile() {
        MemberTable table = table();
        if (table == null || table.membership().isEmpty()) {
            return;
        }
        Membership membership = table.membership();
        promotions.check(table);
        for (MemberRecord record : table.members()) {
            if (world.memberById(record.memberId()) == null) {
                world.coverage.note(Sometimes.MEMBER_JOINED);
                NodeIdentity any = world.up().get(0).node().identity();
                Joining joining = new Joining(new NodeIdentity(any.clusterId(), record.memberId()), table.members());
                world.join(joining, !PromotionCheck.isKeyless(record)).mayBeReplica = record.isReplica();
            }
        }
        for (SimMember each : world.members) {
            boolean isRemoved = table.wasRemoved(each.memberId()) && !membership.contains(each.memberId());
            if (isRemoved && !retiring.contains(each)) {
                retiring.add(each);
                if (membership.voterCount() == 1) {
                    lastPeers.add(each);
                }
                world.scheduler.once(world.time.nanoTime() + RETIREMENT_NS, () -> retire(each));
            }
        }
    }

    /** Whether the leader has promoted every learner that it should. Fails if it has promoted another. */
    boolean arePromotionsDone() {
        MemberTable table = table();
        return table != null && promotions.check(table);
    }

    /** Stops the processes of removed members. */
    void retireAll() {
        reconcile();
        retiring.forEach(this::retire);
    }

    /**
     * Whether the last voter could still need a removed member's vote, because the removal is not yet durable on it.
     */
    boolean mustWait() {
        MemberTable table = table();
        if (table == null || table.membership().voterCount() != 1) {
            return false;
        }
        SimMember left = world.memberById(table.membership().voters()[0]);
        boolean knows = left != null
                && left.isUp()
                && left.node().machine().members().membership().isSoleVoter(left.memberId())
                && left.node().areMembersDurable();
        if (knows) {
            world.coverage.note(Sometimes.SHRUNK_TO_ONE);
        }
        return !knows;
    }

    /** Whether {@link #mustWait} cannot see the removal, because the last voter is down or has yet to replay it. */
    private boolean isRemovalHidden(SimMember removed) {
        MemberTable table = table();
        return lastPeers.contains(removed) && (table == null || !table.wasRemoved(removed.memberId()));
    }

    private void retire(SimMember removed) {
        if (!removed.isGone && (mustWait() || isRemovalHidden(removed))) {
            world.scheduler.once(world.time.nanoTime() + LOOK_NS, () -> retire(removed));
        } else if (!removed.isGone) {
            world.log(removed + ": removed and stopped");
            removed.isGone = true;
            if (removed.isUp()) {
                removed.kill();
            }
        }
    }

    private void addMissingReplica() {
        MemberTable table = table();
        if (table == null || table.replicaCount() >= replicaCount) {
            return;
        }
        member = world.anyUp(variants).orElseThrow();
        if (member.node().machine().featureLevel() >= FeatureLevel.REPLICAS) {
            add(MemberOperation.ADD_REPLICA, 0, Sometimes.REPLICA_ADDED);
        }
    }

    private void act() {
        MemberTable table = table();
        List<SimMember> up = world.up();
        if (table == null || table.membership().isEmpty() || up.isEmpty()) {
            return;
        }
        member = up.get(random.nextInt(up.size()));
        long[] voters = table.membership().voters();
        long[] learners = table.membership().learners();
        long voter = voters[random.nextInt(voters.length)];
        if (world.options.has(Feature.ROLE_CHANGES) && roles.nextBoolean() && changeRole(table, voter)) {
            return;
        }
        switch (random.nextInt(6)) {
            case 0 ->
                add(
                        variants.nextBoolean() ? MemberOperation.ADD_LEARNER : MemberOperation.ADD_AUTO_PROMOTED,
                        0,
                        Sometimes.LEARNER_ADDED);
            case 1 -> add(MemberOperation.ADD, 0, Sometimes.VOTER_ADDED);
            case 2, 3 -> {
                if (learners.length > 0) {
                    promotions.onPromotionRequested(learners[0]);
                    change(MemberOperation.PROMOTE, learners[0], "", Sometimes.LEARNER_PROMOTED);
                } else {
                    moveLeader(voter);
                }
            }
            case 4 -> {
                if (voters.length > world.options.votersMin && variants.nextInt(3) == 0) {
                    promotions.onReplacementRequested(voter);
                    add(MemberOperation.REPLACE, voter, Sometimes.MEMBER_REPLACED);
                } else if (voters.length > world.options.votersMin) {
                    change(MemberOperation.REMOVE, voter, "", Sometimes.MEMBER_REMOVED);
                }
            }
            default -> moveLeader(voter);
        }
    }

    /** Returns whether it has asked for a change. */
    private boolean changeRole(MemberTable table, long voter) {
        if (member.node().machine().featureLevel() < FeatureLevel.STANDBYS) {
            return false;
        }
        List<MemberRecord> replicas =
                table.members().stream().filter(MemberRecord::isReplica).toList();
        boolean mayDemote = table.membership().voterCount() > world.options.votersMin;
        if (roles.nextInt(8) == 0 && world.members.size() < MEMBERS_EVER_MAX) {
            change(MemberOperation.ADD_REPLICA, 0, nextUrl(PromotionCheck.KEYLESS_PORT), Sometimes.REPLICA_ADDED);
        } else if (!replicas.isEmpty() && (!mayDemote || roles.nextBoolean())) {
            long replicaId = replicas.get(roles.nextInt(replicas.size())).memberId();
            promotions.onPromotionRequested(replicaId);
            change(MemberOperation.PROMOTE, replicaId, "", Sometimes.STANDBY_PROMOTED);
        } else if (mayDemote) {
            promotions.onDemotionRequested(voter);
            world.memberById(voter).mayBeReplica = true;
            change(MemberOperation.DEMOTE, voter, "", Sometimes.VOTER_DEMOTED);
        }
        return asked != null;
    }

    private String nextUrl(int port) {
        return "http://m" + (world.members.size() + 1) + ":" + port;
    }

    private void add(MemberOperation operation, long replacedId, Sometimes onSuccess) {
        if (world.members.size() < MEMBERS_EVER_MAX) {
            int port = switch (operation) {
                case ADD, ADD_LEARNER -> 2380;
                case ADD_REPLICA -> PromotionCheck.REPLICA_PORT;
                default -> PromotionCheck.AUTO_PROMOTED_PORT;
            };
            change(operation, replacedId, nextUrl(port), onSuccess);
        }
    }

    private void change(MemberOperation operation, long memberId, String peerUrls, Sometimes onSuccess) {
        RequestWriter change = new RequestWriter().memberChange(operation, memberId, List.of(peerUrls), List.of());
        SimMember concerned = world.memberById(memberId);
        ask(onSuccess + " " + (concerned == null ? peerUrls : concerned), change, onSuccess);
    }

    private void moveLeader(long target) {
        SimMember leader = world.leader();
        member = leader == null ? member : leader;
        ask(
                "move the leader to " + world.memberById(target),
                new RequestWriter().moveLeader(target),
                Sometimes.LEADER_MOVED);
    }

    private void ask(String what, RequestWriter request, Sometimes onSuccess) {
        world.log("administrator asks " + member + ": " + what);
        asked = what;
        askedNs = world.time.nanoTime();
        success = onSuccess;
        bootNumber = member.bootNumber();
        connection = member.connect();
        member.send(connection, request.take(++correlationId));
    }

    private void listen(long nowNs) {
        if (asked == null) {
            return;
        }
        boolean isLost = !member.isUp() || member.bootNumber() != bootNumber || connection.isClosed();
        byte[] frame = isLost ? null : connection.receive();
        if (frame != null) {
            String error = CanonicalReply.errorText(frame);
            world.log("administrator: " + asked + ": " + (error == null ? "done" : error));
            if (error == null) {
                world.coverage.note(success);
            }
        }
        if (frame != null || isLost || nowNs - askedNs > TIMEOUT_NS) {
            disconnect();
        }
    }

    private void disconnect() {
        if (connection != null && member.isUp() && member.bootNumber() == bootNumber) {
            connection.cut();
        }
        connection = null;
        asked = null;
    }
}
