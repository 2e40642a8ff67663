package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.WalSalvage;

/**
 * A 64-bit hash that is equal for states with the same future: those that differ only in the members' names, or in what
 * no remaining step can read.
 *
 * @param mayFail whether faults can still follow
 */
record Fingerprint(World world, boolean mayFail) {
    private static final int[][] ORDERS = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};
    private static final int REPLICA = 3;

    long value() {
        long shared = mix(mix(world.writeCount, world.hasLostDisk), mayFail);
        for (World.Election election : world.elections) {
            shared += mix(election.timeline(), election.term());
        }
        long[] own = new long[world.hosts.length];
        long[][] about = new long[own.length][own.length];
        for (Host host : world.hosts) {
            boolean withIncarnation = incarnationMatters(host);
            own[host.id] = mix(member(host, withIncarnation), withIncarnation ? incarnation(host) : 0);
            for (Host peer : world.hosts) {
                long ofImage = mayFail && peer.image != null ? memory(peer.image, host, true) : 0;
                about[peer.id][host.id] = mix(memory(peer.disk, host, withIncarnation), ofImage);
                about[peer.id][host.id] += hasVouched(host, peer) ? 1 : 0;
            }
        }
        if (!world.scenario.hasThreeEqualVoters()) { // the configurations name the members
            for (Host host : world.hosts) {
                shared = mix(mix(shared, own[host.id]), host.hasState() ? 1 : 0);
                shared = mix(mix(shared, host.isStray), host.isAnswered);
                shared = mix(shared, incarnationMatters(host) ? host.answeredBy << 8 | host.acknowledgedBy : 0);
                for (long memory : about[host.id]) {
                    shared = mix(shared, memory);
                }
            }
            return shared;
        }
        long sum = 0;
        for (int[] order : ORDERS) {
            long hash = shared;
            for (int id : order) {
                hash = mix(mix(mix(hash + own[id], about[id][order[0]]), about[id][order[1]]), about[id][order[2]]);
                if (world.scenario.hasReplica()) {
                    hash = mix(mix(mix(hash, own[REPLICA]), about[id][REPLICA]), about[REPLICA][id]);
                }
            }
            sum += hash;
        }
        return sum;
    }

    /** Of some members alone, by their names. */
    long of(int set) {
        long hash = mix(set, world.members().code());
        for (Host host : Progress.hosts(world, set)) {
            hash = mix(mix(mix(hash, member(host, true)), incarnation(host)), host.hasState());
            hash = mix(mix(mix(hash, host.isStray), host.isAnswered), host.answeredBy << 8 | host.acknowledgedBy);
            for (Host peer : Progress.hosts(world, set)) {
                hash = mix(mix(hash, memory(host.disk, peer, true)), hasVouched(peer, host));
            }
        }
        return hash;
    }

    private static boolean hasVouched(Host voter, Host replica) {
        return replica.awaitsProof && (replica.vouchedBy & voter.bit()) != 0;
    }

    /** Otherwise the handshake, with which each step begins, succeeds whatever the numbers are. */
    private boolean incarnationMatters(Host host) {
        boolean matters = mayLoseDisk() || host.forgot != 0 || host.disk.floorIndex == WalSalvage.UNKNOWN;
        for (Host peer : world.hosts) {
            boolean isOfThisProcess = (peer.disk.rememberedProcesses & 1 << host.id) != 0;
            matters |= host.incarnation().compare(peer.disk.remembered[host.id], isOfThisProcess)
                    == Incarnation.Finding.DISK_ROLLED_BACK;
        }
        return matters;
    }

    private boolean mayLoseDisk() {
        return mayFail && world.scenario.losesDisks();
    }

    private long member(Host host, boolean withIncarnation) {
        long hash = mix(mix(disk(host.disk), host.commit), host.leads);
        boolean mayLiftFloor = mayFail || withIncarnation || host.disk.hasFloor();
        for (World.Commit commit : world.commits) {
            hash += mix(
                    mix(mix(entry(commit.entry()), commit.term()), commit.timeline()),
                    mayLiftFloor && (commit.quorum() & 1 << host.id) != 0);
        }
        for (World.Election election : world.elections) {
            boolean matters = mayFail && election.leader() == host.id && world.scenario.has(Fault.LATE_MESSAGE);
            hash += matters ? mix(election.timeline(), election.term()) : 0;
        }
        if (mayFail && host.formerTimelineId != null) {
            hash = mix(hash, timelineId(host.formerTimelineId));
        }
        if (mayFail && host.image != null) {
            hash = mix(mix(mix(hash, disk(host.image)), host.image.incarnation), host.image.period);
            hash = mix(hash, host.image.timelineId.matches(host.timelineId()));
        }
        return mix(mix(hash, host.awaitsProof), mayLoseDisk() ? host.tookPartIn : 0);
    }

    private static long incarnation(Host host) {
        long hash = mix(mix(host.disk.incarnation, host.usedIncarnation), host.periodCount << 8 | host.disk.period);
        hash = mix(mix(mix(hash, host.isRiseDue), host.isAcknowledged), host.hasPeriod);
        return mix(mix(hash, host.forgot), host.isUnacknowledged);
    }

    private long disk(Disk disk) {
        long hash = mix(mix(mix(timelineId(disk.timelineId), disk.term), disk.floorIndex), disk.floorTerm);
        hash = mix(
                mix(hash, disk.timelineId.isProvisional() || mayFail ? disk.firstIndex : 0),
                mayFail ? disk.checkpoint : 0);
        for (Disk.Logged entry : disk.log) {
            hash = mix(hash, entry(entry));
        }
        return mix(mix(hash, disk.hasLeft), disk.isLost());
    }

    private static long memory(Disk disk, Host about, boolean withIncarnation) {
        long hash = mix(disk.remembered[about.id], disk.rememberedPeriod[about.id]);
        hash = mix(hash, disk.rememberedProvisional >> about.id & 1);
        hash = mix(withIncarnation ? mix(hash, disk.rememberedProcesses >> about.id & 1) : 0, disk.vote == about.id);
        for (KeptMember kept : disk.timelines.kept()) {
            hash += kept.memberId() == about.id + 1L
                    ? mix(kept.log().term(), kept.log().index())
                    : 0;
        }
        return hash;
    }

    private long timelineId(TimelineId timelineId) {
        return mix(
                world.usedTimelineIds.indexOf(timelineId.id()),
                timelineId.status().code());
    }

    private static long entry(Disk.Logged entry) {
        long hash = mix(mix(entry.term(), entry.index() << 16 | entry.timeline()), entry.isWrite());
        return entry.change() == null ? hash : mix(hash, entry.change().code());
    }

    private static long mix(long hash, boolean value) {
        return mix(hash, value ? 1 : 0);
    }

    private static long mix(long hash, long value) {
        long mixed = ((hash + 2) * 0x9E3779B97F4A7C15L + value) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 31) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 29;
    }
}
