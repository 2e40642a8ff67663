package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.cluster.DiskDelay.Calls;
import io.stele.storage.file.sim.DiskFault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Injects random faults, restarts stopped processes and heals partitions. */
final class Nemesis {
    private static final DiskFault[] CRASHES = {
        DiskFault.CRASH_BEFORE, DiskFault.CRASH_INSIDE, DiskFault.CRASH_INSIDE, DiskFault.CRASH_AFTER
    };
    private static final int CALLS_MAX = 2_000;
    private static final int FAILED_STARTS_MAX = 40;

    /** Time for the other members to elect a leader, and for that leader to commit a write. */
    private static final long STALL_ELECTION_TIMEOUTS = 4;

    private static final long SLOW_DISK_NS_MAX = 12 * SECOND_NS;

    private final ClusterWorld world;
    private final SplittableRandom random;
    private final int slot;
    private boolean isOver;

    Nemesis(ClusterWorld world) {
        this.world = world;
        random = world.prng.stream(Decision.FAULT, 10, 0);
        slot = world.scheduler.add(this::turn);
        scheduleFirstFault();
        world.onEnded = this::onEnded;
    }

    /** Runs the cluster without faults until the condition holds, or for at most this long. */
    void holdBackUntil(BooleanSupplier condition, long withinNs) {
        long endNs = world.time.nanoTime() + withinNs;
        world.scheduler.set(slot, Scheduler.NEVER);
        while (!condition.getAsBoolean() && world.time.nanoTime() < endNs) {
            world.runTo(world.time.nanoTime() + SECOND_NS / 10);
        }
        scheduleFirstFault();
    }

    private void scheduleFirstFault() {
        world.scheduler.set(
                slot,
                world.time.nanoTime() + world.options.agingNs() + ClusterOptions.around(random, world.options.calmNs));
    }

    /** Ends all faults. Stopped processes stay down. */
    void end() {
        world.situations.onFaultsEnding();
        isOver = true;
        world.run.isFaultPhaseOver = true;
        world.scheduler.set(slot, Scheduler.NEVER);
        world.onEnded = member -> {};
        world.networkFaults.clear();
        world.network.deliverAll(); // duplicates of a dead leader's heartbeats would delay the election
        for (SimMember member : world.members) {
            member.host.freeDisk();
            member.resume();
            if (member.diskFaults != null) {
                member.diskFaults.arm(0, DiskFault.NONE);
            }
        }
    }

    private void onEnded(SimMember member) {
        long downNs = ClusterOptions.around(random, world.options.downNs);
        world.scheduler.once(world.time.nanoTime() + downNs, () -> {
            if (!isOver) {
                member.boot();
            }
        });
    }

    private long untilNs() {
        return world.time.nanoTime() + ClusterOptions.around(random, world.options.faultDurationNs);
    }

    private void turn() {
        world.scheduler.set(slot, world.time.nanoTime() + ClusterOptions.around(random, world.options.calmNs));
        List<SimMember> up = world.up();
        if (up.isEmpty()) {
            return;
        }
        ClusterFault fault = world.options.fault(random);
        SimMember any = up.get(random.nextInt(up.size()));
        SimMember leader = world.leader();
        SimMember leaderOrAny = leader == null ? any : leader;
        world.trace.fold(fault.name());
        if (fault != ClusterFault.CALM) {
            world.coverage.note(Total.FAULTS);
        }
        if (takesEffectNow(fault, up.size(), leader != null)) {
            world.coverage.note(fault);
        }
        switch (fault) {
            case POWER_CUT -> any.powerCut();
            case POWER_CUT_LEADER -> leaderOrAny.powerCut();
            case POWER_CUT_ALL -> up.forEach(SimMember::powerCut);
            case ROT -> rot(any);
            case LOST_DISK -> loseDisk(any);
            case OLD_IMAGE -> restoreImage(any);
            case FAILED_STARTS -> {
                crash(any);
                failStarts(any);
            }
            case FULL_DISK_LEADER -> injectDiskFault(ClusterFault.FULL_DISK, leaderOrAny);
            case KILL -> any.kill();
            case CLEAN_STOP -> any.close();
            case CRASH_AT_CALL, ERROR_AT_CALL, FULL_DISK, DISK_STALL -> injectDiskFault(fault, any);
            case SLOW_DISK -> slowDown(random.nextBoolean() ? leaderOrAny : any);
            case PAUSE -> pause(any);
            case PAUSE_LEADER -> pause(leaderOrAny);
            case LEADER_THREAD_STALL -> stallNodeThread(leaderOrAny);
            default -> injectNetworkFault(fault, any, leaderOrAny);
        }
    }

    /** A fault that has further conditions is counted where it happens. */
    private static boolean takesEffectNow(ClusterFault fault, int upCount, boolean hasLeader) {
        return switch (fault) {
            case ROT, LOST_DISK, OLD_IMAGE, FAILED_STARTS, CRASH_AT_CALL, ERROR_AT_CALL -> false;
            case POWER_CUT_LEADER, PAUSE_LEADER, LEADER_THREAD_STALL, FULL_DISK_LEADER -> hasLeader;
            case ISOLATE_LEADER -> hasLeader && upCount > 1;
            case SPLIT, ISOLATE, ONE_WAY, CLOG, STORM -> upCount > 1;
            case BRIDGE -> upCount > 2;
            case RING -> upCount > 3;
            default -> true;
        };
    }

    private void injectDiskFault(ClusterFault fault, SimMember member) {
        switch (fault) {
            case CRASH_AT_CALL ->
                member.diskFaults.arm(Prng.logUniform(random, 1, CALLS_MAX), CRASHES[random.nextInt(CRASHES.length)]);
            case ERROR_AT_CALL -> member.diskFaults.arm(Prng.logUniform(random, 1, CALLS_MAX), DiskFault.EIO);
            case FULL_DISK -> {
                world.log(member + ": disk full");
                member.host.fillDisk(random.nextInt(20_000));
                world.scheduler.once(untilNs(), member.host::freeDisk);
            }
            default -> {
                world.log(member + ": disk stalls");
                member.threads.delay.begin(EnumSet.allOf(Calls.class), DiskDelay.HANG_NS, untilNs());
            }
        }
    }

    private void slowDown(SimMember member) {
        List<Calls> kinds = List.of(Calls.values());
        Set<Calls> calls = EnumSet.of(kinds.get(random.nextInt(kinds.size())), kinds.get(random.nextInt(kinds.size())));
        long callNs = random.nextBoolean() ? DiskDelay.HANG_NS : Prng.logUniform(random, 10 * MS_NS, 2 * SECOND_NS);
        member.threads.delay.begin(calls, callNs, world.time.nanoTime() + random.nextLong(SLOW_DISK_NS_MAX));
        world.log(member + ": " + member.threads.delay);
    }

    /** Whether enough members would stay intact to repair this one. */
    private boolean mayDamage(SimMember member) {
        int damaged = 0;
        for (SimMember each : world.members) {
            damaged += each.rot.isDamaged() ? 1 : 0;
        }
        return damaged < world.options.rotMax && !member.rot.isDamaged() && member.bootNumber() > 0;
    }

    private void rot(SimMember member) {
        if (mayDamage(member)) {
            // After a power cut, corruption of the last synced WAL group looks like a torn write. That is a known
            // limit.
            boolean isPowerCut = random.nextBoolean();
            if (isPowerCut) {
                member.powerCut();
            } else {
                member.kill();
            }
            world.coverage.note(ClusterFault.ROT);
            member.rot.damage(random, !isPowerCut);
        }
    }

    /**
     * Only if every intact member has recorded this member's incarnation. Otherwise the two could not detect the
     * rollback, which is a known limit.
     */
    private void loseDisk(SimMember member) {
        for (SimMember each : world.members) {
            if (each != member && !each.rot.isDamaged() && each.rot.incarnationOf(member.memberId()) == 0) {
                return;
            }
        }
        if (mayReplaceDisk(member)) {
            crash(member);
            world.coverage.note(ClusterFault.LOST_DISK);
            member.rot.loseAll();
            hinderDetection(member);
        }
    }

    private void restoreImage(SimMember member) {
        if (mayReplaceDisk(member) && !member.isGone && isMembershipSteady()) {
            world.imagesOf(member).anyDetectable().ifPresent(image -> {
                crash(member);
                world.coverage.note(ClusterFault.OLD_IMAGE);
                world.coverage.note(image.reason());
                member.rot.restore(image.disk());
                hinderDetection(member);
            });
        }
    }

    /** Whether a majority stays intact if one member is damaged now. The administrator then waits for the repair. */
    private boolean isMembershipSteady() {
        return world.options.membershipChangeIntervalNs == 0
                || (!world.run.isChangeRequested
                        && world.members.stream()
                                .allMatch(each -> each.isGone
                                        || (each.isUp()
                                                && each.node()
                                                                .raft()
                                                                .membership()
                                                                .voterCount()
                                                        >= 3
                                                && each.node()
                                                        .raft()
                                                        .membership()
                                                        .contains(each.memberId())
                                                && !each.node().raft().isMembershipChangePending())));
    }

    /** The peers of a member on an old image must remember it until they have met it. */
    private boolean mayReplaceDisk(SimMember member) {
        return mayDamage(member) && world.members.stream().noneMatch(each -> each.rot.isOnUndetectedImage());
    }

    private void crash(SimMember member) {
        if (random.nextBoolean()) {
            member.powerCut();
        } else {
            member.kill();
        }
    }

    private void failStarts(SimMember member) {
        member.failNextStarts((int) Prng.logUniform(random, 1, FAILED_STARTS_MAX));
    }

    /** Often makes starts fail, and another member unreachable, because that one may know what was lost. */
    private void hinderDetection(SimMember member) {
        if (world.options.injects(ClusterFault.FAILED_STARTS) && random.nextInt(4) > 0) {
            failStarts(member);
        }
        SimMember other = world.members.get(random.nextInt(world.members.size()));
        switch (other == member ? 2 : random.nextInt(3)) {
            case 0 -> pause(other);
            case 1 -> world.networkFaults.isolate(other);
            default -> {}
        }
    }

    private void pause(SimMember member) {
        world.log(member + ": paused");
        world.coverage.note(member.isLeader() ? Sometimes.LEADER_PAUSED : Sometimes.FOLLOWER_PAUSED);
        member.pause(untilNs());
    }

    private void stallNodeThread(SimMember member) {
        world.log(member + ": the node thread stalls");
        member.threads.stallNode(untilNs() + STALL_ELECTION_TIMEOUTS * world.options.electionMs * MS_NS);
    }

    private void injectNetworkFault(ClusterFault fault, SimMember any, SimMember leader) {
        if (random.nextBoolean()) {
            world.networkFaults.calm();
        }
        List<SimMember> members = shuffled();
        world.log("network: " + fault + " " + members);
        switch (fault) {
            case SPLIT -> split(members, 1 + random.nextInt(Math.max(1, members.size() - 1)));
            case ISOLATE -> world.networkFaults.isolate(any);
            case ISOLATE_LEADER -> world.networkFaults.isolate(leader);
            case ONE_WAY -> oneWay(random.nextBoolean() ? leader : any);
            case BRIDGE -> bridge(members);
            case RING -> ring(members);
            case CLOG -> clog(members);
            case FLAP -> flap(members);
            case STORM -> world.networkFaults.storm(200_000 + random.nextInt(600_000));
            default -> {
                if (world.networkFaults.isCut()) {
                    world.coverage.note(Sometimes.PARTITION_HEALED);
                }
                world.networkFaults.calm();
                return;
            }
        }
        if (random.nextInt(3) > 0) {
            world.scheduler.once(untilNs(), () -> {
                if (world.networkFaults.isCut()) {
                    world.coverage.note(Sometimes.PARTITION_HEALED);
                }
                world.log("network: calm");
                world.networkFaults.calm();
            });
        }
    }

    private List<SimMember> shuffled() {
        List<SimMember> members = new ArrayList<>(world.members);
        members.removeIf(member -> member.isGone);
        Collections.shuffle(members, new Random(random.nextLong()));
        return members;
    }

    private void split(List<SimMember> members, int size) {
        for (int i = 0; i < size; i++) {
            for (int k = size; k < members.size(); k++) {
                world.networkFaults.cutBothWays(members.get(i), members.get(k));
            }
        }
    }

    /** Cuts the member's outgoing or incoming links, to all peers or to some. */
    private void oneWay(SimMember member) {
        boolean isSendBlocked = random.nextBoolean();
        boolean byAll = random.nextBoolean();
        for (SimMember other : world.members) {
            if (other != member && (byAll || random.nextBoolean())) {
                world.networkFaults.cut(isSendBlocked ? member : other, isSendBlocked ? other : member);
            }
        }
    }

    private void bridge(List<SimMember> members) {
        List<SimMember> others = members.subList(1, members.size());
        split(others, others.size() / 2);
    }

    private void ring(List<SimMember> members) {
        int size = members.size();
        for (int i = 0; i < size; i++) {
            for (int k = i + 2; k < size; k++) {
                if (i > 0 || k < size - 1) {
                    world.networkFaults.cutBothWays(members.get(i), members.get(k));
                }
            }
        }
    }

    /** The links share a period, which is often a multiple of the heartbeat interval, and often their phase too. */
    private void flap(List<SimMember> members) {
        long heartbeatNs = world.options.heartbeatMs * MS_NS;
        long periodNs = Prng.logUniform(random, 1, 40) * heartbeatNs
                + (random.nextBoolean() ? 0 : random.nextLong(heartbeatNs));
        long upNs = periodNs * random.nextInt(1, 10) / 10;
        boolean isInPhase = random.nextBoolean();
        int reach = random.nextInt(3);
        for (int from = 0; from < members.size(); from++) {
            for (int to = 0; to < members.size(); to++) {
                boolean flaps = switch (reach) {
                    case 0 -> from + to == 1;
                    case 1 -> from == 0 || to == 0;
                    default -> true;
                };
                if (from != to && flaps) {
                    long phaseNs = isInPhase ? 0 : random.nextLong(periodNs);
                    world.networkFaults.flap(
                            members.get(from), members.get(to), new NetworkFaults.Flap(periodNs, upNs, phaseNs));
                }
            }
        }
    }

    private void clog(List<SimMember> members) {
        long untilNs = untilNs();
        for (SimMember from : members) {
            for (SimMember to : members) {
                if (from != to && random.nextInt(3) == 0) {
                    world.networkFaults.clog(from, to, untilNs);
                }
            }
        }
    }
}
