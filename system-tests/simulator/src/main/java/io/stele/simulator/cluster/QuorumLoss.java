package io.stele.simulator.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.machine.FeatureLevel;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.TreeIds;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.state.SetAsideStates;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.workload.RequestWriter;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.TimelineId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Ends a run with a power cut under writes, and a recovery from the newest of some members. All members then return in
 * any order, also those that were declared lost, and crash at any step. So the old voters may find a quorum again, and
 * take writes, before they reach the new timeline.
 */
final class QuorumLoss {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final int CLIENT_NUMBER = 400;
    private static final int STEPS_MAX = 60;

    /** About as many as a start makes that begins or follows a recovery. */
    private static final int DISK_CALLS_MAX = 200;

    private final ClusterWorld world;
    private final SplittableRandom random;
    private final List<SimMember> members;
    private final Map<SimMember, ClusterClient> clients = new HashMap<>();
    private final Map<SimMember, KeptMember> kept = new LinkedHashMap<>();
    private final Map<Long, String> keysOfCalls = new HashMap<>();

    /** The acknowledged keys of each timeline. */
    private final List<String> oldKeys = new ArrayList<>();

    private final List<String> newKeys = new ArrayList<>();
    private List<SimMember> voters;
    private List<SimMember> replicas;
    private TimelineId oldTimeline;
    private SimMember recovered;

    QuorumLoss(ClusterWorld world) {
        this.world = world;
        random = world.random(Decision.FAULT, 12);
        members = world.up();
    }

    void run() {
        SimMember leader = world.leader();
        if (members.size() == 1
                || leader == null
                || leader.node().machine().featureLevel() < FeatureLevel.AUTO_PROMOTION
                || members.stream().anyMatch(member -> member.rot.isDamaged())) {
            return;
        }
        MemberTable table = leader.node().machine().members();
        voters = members.stream()
                .filter(member -> table.membership().isVoter(member.memberId()))
                .toList();
        replicas = members.stream()
                .filter(member -> table.isReplica(member.memberId()))
                .toList();
        oldTimeline = leader.node().superblock().timelineId();
        for (SimMember member : members) { // a member that advertises another URL than its listed one may be a copy
            member.host.advertise(table.member(member.memberId()).peerUrls().get(0));
        }
        members.forEach(SimMember::close);
        world.allowSeveralTimelines();
        cutPowerUnderWrites();
        recover();
        int oldKeyCount = oldKeys.size();
        returnWithFaults();
        world.networkFaults.clear();
        for (long deadlineNs = world.time.nanoTime() + TIMEOUT_NS; !isSettled(); step(false)) {
            require(world.time.nanoTime() < deadlineNs, "members neither follow nor stop: " + world.describe());
            members.forEach(SimMember::boot);
        }
        check(oldKeyCount);
    }

    private void cutPowerUnderWrites() {
        members.forEach(SimMember::boot);
        world.runUntil("a leader", TIMEOUT_NS, () -> world.leader() != null);
        world.networkFaults.resume(random.nextInt(200_000));
        for (int i = random.nextInt(STEPS_MAX / 4); i >= 0; i--) {
            step(true);
        }
        world.log("the power fails");
        world.up().forEach(SimMember::powerCut);
    }

    /** Each survivor is asked alone, so that no quorum forms. A crash before the new timeline loses the request. */
    private void recover() {
        int first = random.nextInt(members.size());
        for (SimMember member : members) {
            if (members.indexOf(member) == first || random.nextInt(4) > 0) {
                member.boot();
                kept.put(member, member.host.compare(replicas.contains(member) && random.nextBoolean()));
                member.kill();
            }
        }
        recovered = LogEnd.newest(
                List.copyOf(kept.keySet()), member -> kept.get(member).log());
        kept.remove(recovered);
        world.log(recovered + " is recovered, and keeps " + kept);
        while (!hasFollowed(recovered)) {
            recovered.recovery = List.copyOf(kept.values());
            bootWithFaults(recovered);
            recovered.recovery = null;
        }
    }

    private void returnWithFaults() {
        if (random.nextInt(3) == 0) {
            world.networkFaults.isolate(recovered);
            members.forEach(SimMember::boot);
        }
        for (int i = random.nextInt(STEPS_MAX); i >= 0; i--) {
            SimMember member = members.get(random.nextInt(members.size()));
            if (!member.isUp()) {
                bootWithFaults(member);
            } else if (random.nextInt(8) == 0) {
                member.powerCut();
            }
            step(true);
        }
    }

    private void bootWithFaults(SimMember member) {
        member.boot(random.nextInt(DISK_CALLS_MAX), random.nextBoolean() ? DiskFault.CRASH_INSIDE : DiskFault.NONE);
    }

    /** Restarts each member that is to follow, as its process does, and lets a quarter of an election timeout pass. */
    private void step(boolean hasFaults) {
        for (SimMember member : world.up()) {
            if (member.node().isKept()) {
                member.close();
                if (hasFaults) {
                    bootWithFaults(member);
                }
            } else if (hasFaults) {
                put(member);
            }
        }
        world.runTo(world.time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(world.options.electionMs) / 4);
    }

    private void put(SimMember member) {
        ClusterClient client = clients.computeIfAbsent(member, this::newClient);
        if (client.connection() == null) {
            client.connect(member);
        }
        String key = "recovery/" + keysOfCalls.size();
        RequestWriter put = new RequestWriter().put(key.getBytes(US_ASCII), new byte[1], 0, 0);
        keysOfCalls.put(client.send(put, "put " + key).correlationId, key);
    }

    private ClusterClient newClient(SimMember member) {
        ClusterClient client = ClusterClient.passive(world, CLIENT_NUMBER + member.number);
        client.listener(call -> {
            if (call.error() == null) {
                (hasFollowed(member) ? newKeys : oldKeys).add(keysOfCalls.get(call.correlationId));
            }
        });
        return client;
    }

    private boolean hasFollowed(SimMember member) {
        return !member.host.readDurable(Superblock::timelineId).matches(oldTimeline);
    }

    /** Each member has its role and the leader's state in the new timeline, or has stopped for a reason. */
    private boolean isSettled() {
        return members.stream().allMatch(SimMember::isUp)
                && members.stream().allMatch(member -> hasFollowed(member) ? hasItsRole(member) : mayStayLost(member));
    }

    private boolean hasItsRole(SimMember member) {
        MemberTable table = member.node().machine().members();
        boolean votes = member == recovered
                || voters.contains(member)
                || kept.get(member).replacesVoter();
        return member.node().status().ready()
                && member.node().machine().appliedIndex()
                        == recovered.node().raft().lastIndex()
                && table.membership().isVoter(member.memberId()) == votes
                && table.isReplica(member.memberId()) == (replicas.contains(member) && !votes);
    }

    private boolean mayStayLost(SimMember member) {
        return member.node().isLost()
                && (!kept.containsKey(member)
                        || !member.host
                                .compare(false)
                                .log()
                                .equals(kept.get(member).log()));
    }

    private void check(int oldKeyCount) {
        List<SimMember> followed = members.stream().filter(this::hasFollowed).toList();
        long comparedCount = voters.stream()
                .filter(voter -> voter == recovered || kept.containsKey(voter))
                .count();
        long stayedCount =
                voters.stream().filter(voter -> !followed.contains(voter)).count();
        require(
                oldKeys.size() == oldKeyCount || stayedCount > voters.size() / 2,
                "a voter has given up a write that was acknowledged after the comparison");
        List<String> expected = new ArrayList<>(newKeys);
        expected.addAll(comparedCount > voters.size() / 2 ? oldKeys.subList(0, oldKeyCount) : List.of());
        for (SimMember member : followed) {
            require(member == recovered || kept.containsKey(member), member + " has followed without a comparison");
            require(
                    member == recovered || member.disk.names().contains(SetAsideStates.FIRST_DIVERGED),
                    member + " has not set its data aside");
            require(
                    member.node().machine().digestLow()
                            == recovered.node().machine().digestLow(),
                    member + " differs from " + recovered);
            expected.forEach(key -> require(has(member, key), member + " lacks the acknowledged key " + key));
        }
        if (followed.size() > 1) {
            world.coverage.note(Sometimes.MEMBER_FOLLOWED_RECOVERY);
        }
        if (followed.size() <= kept.size()) {
            world.coverage.note(Sometimes.KEPT_MEMBER_MOVED_ON);
        }
    }

    private static boolean has(SimMember member, String key) {
        return member.node()
                .store()
                .tree(TreeIds.KEYS)
                .get(new UnsafeBuffer(key.getBytes(US_ASCII)), 0, key.length(), new Slice());
    }

    private static void require(boolean holds, String failure) {
        if (!holds) {
            throw new Violation("recovery", failure);
        }
    }
}
