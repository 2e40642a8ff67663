package io.stele.admin.lifecycle.rules;

import io.stele.admin.lifecycle.rules.PodStatus.State;
import io.stele.admin.lifecycle.rules.VolumeState.Data;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.storage.wal.TimelineId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * One state of a release: its pods, volumes, network, Helm history and Jobs, and every cluster that was ever begun.
 * Raft is taken as correct: a cluster has one member list, and serves where a majority of its voters is connected.
 * Sets of pods are bit masks.
 */
final class World {
    /** The observer that is not a member's pod. It is on the near side of a partition. */
    static final int JOB = -1;

    private static final List<String> NAMES = List.of("p0", "p1", "p2", "p3", "p4");

    /** The log of each pod that has a state. Some are longer than others of a later term. */
    private static final List<LogEnd> LOGS =
            List.of(new LogEnd(2, 5), new LogEnd(1, 9), new LogEnd(2, 5), new LogEnd(2, 6), new LogEnd(1, 7));

    /** How many acknowledged writes those logs hold, which only the check knows. */
    private static final List<Integer> WRITE_COUNTS = List.of(5, 3, 5, 6, 3);

    /** Where a pod's name leads. */
    enum Dns {
        RIGHT,
        NOWHERE,
        CLOSED_PORT,
        FOREIGN_MEMBER
    }

    /** How far a pod that was told to stop has come. */
    enum Stop {
        NONE,
        ASKED,
        QUEUED,
        PERMITTED
    }

    /**
     * A survey that has begun, and whose observer decides later.
     *
     * @param seen the answers so far, by pod
     * @param place the observer's place in the stop queue when it began
     * @param isExcused whether there was no quorum to protect when it began, or a fault or command has
     * followed its answers. No rule can know of those. It excuses no new cluster.
     */
    record SlowSurvey(int observer, Map<Integer, PodStatus> seen, StopPlace place, boolean isExcused) {}

    /** A pod and its volume. */
    static final class Pod implements Cloneable {
        boolean isRunning;
        boolean isFar;
        boolean isOutdated;
        Dns dns = Dns.RIGHT;
        Stop stop = Stop.NONE;
        long bootId = 1;
        long seenRound;

        /** The position of the data's cluster in {@link #clusters}; -1 without data. */
        int cluster = -1;

        long memberId;
        boolean hasState;

        /** Whether the superblock was deleted, and the pages are left. */
        boolean isUnreadable;

        /** Whether the volume is a copy from another roster, where its original's peers still run. */
        boolean isCopy;

        boolean hasPermit;
        boolean invites;
        int invited;
        RecoveryRequest request;
        boolean isRequestUrgent;

        /** Known only to the check: whether the permit or the request stands for an operator's act. */
        boolean isPermitMeant;

        boolean isRequestMeant;

        void erase() {
            cluster = -1;
            memberId = 0;
            hasState = false;
            isUnreadable = false;
            isCopy = false;
            hasPermit = false;
            isPermitMeant = false;
            invites = false;
        }

        void dropRequest() {
            request = null;
            isRequestUrgent = false;
            isRequestMeant = false;
        }

        Pod copy() {
            try {
                return (Pod) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** A member list, with the ID of the member in each pod, or 0. */
    static final class Cluster {
        long id;
        long[] memberIds;
        int voters;
        int started;
        List<Long> stopQueue = List.of();

        /** The ID that each pod's member had last, so that IDs do not depend on the order of additions. */
        long[] lastIds;

        Cluster copy() {
            Cluster copy = new Cluster();
            copy.id = id;
            copy.memberIds = memberIds.clone();
            copy.voters = voters;
            copy.started = started;
            copy.stopQueue = stopQueue;
            copy.lastIds = lastIds.clone();
            return copy;
        }

        long newId(int pod) {
            lastIds[pod] += lastIds.length;
            return lastIds[pod];
        }

        boolean isVoter(int pod) {
            return (voters >> pod & 1) != 0;
        }

        int majority() {
            return Integer.bitCount(voters) / 2 + 1;
        }
    }

    /** One revision of the release. */
    record Revision(int replicas, int template, boolean isAlways, boolean hasBootstrapJob) {}

    /**
     * An upgrade or rollback whose hook runs.
     *
     * @param grantsPermit whether it will create the permit for its bootstrap Job
     * @param isMeant whether the operator means it to bootstrap
     */
    record Operation(Revision target, boolean grantsPermit, boolean isMeant) {}

    /**
     * The running bootstrap Job.
     *
     * @param olderClusterCount how many clusters had been begun when it started
     */
    record Job(BootstrapPermit permit, boolean isMeant, int olderClusterCount) {}

    Pod[] pods;
    List<Cluster> clusters = new ArrayList<>();
    List<Revision> history = List.of();
    Operation operation;
    Job job;
    SlowSurvey slow;

    /** Whether a cluster must serve in the end, if no more faults or acts follow. */
    boolean owesCluster;

    World(int podCount) {
        pods = new Pod[podCount];
        for (int i = 0; i < podCount; i++) {
            pods[i] = new Pod();
        }
    }

    World copy() {
        World copy = new World(0);
        copy.pods = new Pod[pods.length];
        for (int i = 0; i < pods.length; i++) {
            copy.pods[i] = pods[i].copy();
        }
        clusters.forEach(cluster -> copy.clusters.add(cluster.copy()));
        copy.history = history;
        copy.operation = operation;
        copy.job = job;
        copy.slow = slow;
        copy.owesCluster = owesCluster;
        return copy;
    }

    static String name(int pod) {
        return NAMES.get(pod);
    }

    Revision revision() {
        return history.get(history.size() - 1);
    }

    int replicas() {
        return revision().replicas();
    }

    void restart(int pod) {
        endSurvey(pod);
        pods[pod].stop = Stop.NONE;
        pods[pod].isRunning = false;
        pods[pod].isOutdated = false;
        pods[pod].seenRound = 0;
        pods[pod].invited = 0;
        pods[pod].bootId += job == null ? 0 : 1;
    }

    void startJob(boolean isMeant) {
        endJob();
        job = new Job(BootstrapPermit.open(replicas(), 1), isMeant, clusters.size());
    }

    void endJob() {
        job = null;
        for (Pod pod : pods) {
            pod.bootId = 1;
            pod.seenRound = 0;
        }
    }

    // ---- the truth

    /** Whether the pod's volume holds the member that its cluster lists there. */
    boolean isListed(int pod) {
        return pods[pod].cluster >= 0 && clusters.get(pods[pod].cluster).memberIds[pod] == pods[pod].memberId;
    }

    int writeCount(int pod) {
        return pods[pod].hasState ? WRITE_COUNTS.get(pod) : 0;
    }

    int voterCount(int cluster, IntPredicate test) {
        int count = 0;
        for (int pod = 0; pod < replicas(); pod++) {
            boolean isVoter = pods[pod].cluster == cluster
                    && pods[pod].hasState
                    && isListed(pod)
                    && !pods[pod].isUnreadable
                    && !pods[pod].isCopy
                    && clusters.get(cluster).isVoter(pod);
            count += isVoter && test.test(pod) ? 1 : 0;
        }
        return count;
    }

    int connectedCount(int cluster, boolean isFar) {
        return voterCount(cluster, pod -> pods[pod].isRunning && pods[pod].isFar == isFar);
    }

    boolean serves(int cluster, boolean isFar) {
        return connectedCount(cluster, isFar) >= clusters.get(cluster).majority();
    }

    boolean serves(int cluster) {
        return serves(cluster, false) || serves(cluster, true);
    }

    /** Whether the pod's member runs, and is connected to a quorum that lists it. */
    boolean isLed(int pod) {
        return pods[pod].isRunning && isListed(pod) && serves(pods[pod].cluster, pods[pod].isFar);
    }

    boolean isReady(int pod) {
        return isLed(pod)
                && pods[pod].hasState
                && clusters.get(pods[pod].cluster).isVoter(pod);
    }

    /** Whether a member serves under a name that leads to it. No rule can see a quorum whose names are all stale. */
    boolean isInDns(int cluster) {
        for (int pod = 0; pod < replicas(); pod++) {
            if (pods[pod].cluster == cluster && isReady(pod) && pods[pod].dns == Dns.RIGHT) {
                return true;
            }
        }
        return false;
    }

    boolean hasQuorumOfVolumes() {
        for (int cluster = 0; cluster < clusters.size(); cluster++) {
            if (voterCount(cluster, pod -> true) >= clusters.get(cluster).majority()) {
                return true;
            }
        }
        return false;
    }

    // ---- what a pod or Job observes

    VolumeState volume(int self) {
        Pod pod = pods[self];
        return new VolumeState(data(pod), pod.hasPermit && pod.invites, pod.request);
    }

    private Survivor survivor(int pod) {
        return new Survivor(TimelineId.LEGACY, pods[pod].hasState ? LOGS.get(pod) : LogEnd.EMPTY, false);
    }

    private Data data(Pod pod) {
        if (pod.cluster < 0 || pod.isUnreadable) {
            return pod.cluster < 0 ? Data.NONE : Data.UNREADABLE;
        }
        Cluster cluster = clusters.get(pod.cluster);
        VolumeReport misplaced = pod.isCopy
                ? new VolumeReport(
                        cluster.id,
                        pod.memberId,
                        "elsewhere",
                        pod.cluster,
                        0,
                        members(cluster).stream().filter(ListedMember::isVoter).toList(),
                        TimelineId.LEGACY)
                : null;
        return new Data(true, cluster.id, pod.memberId, pod.hasState, misplaced);
    }

    private List<ListedMember> members(Cluster cluster) {
        List<ListedMember> members = new ArrayList<>();
        for (int i = 0; i < pods.length; i++) {
            if (cluster.memberIds[i] != 0) {
                members.add(new ListedMember(
                        cluster.memberIds[i], i, cluster.isVoter(i), (cluster.started >> i & 1) != 0, name(i)));
            }
        }
        return members;
    }

    Survey survey(int observer, int wantedReplicas) {
        List<PodStatus> statuses = new ArrayList<>(pods.length);
        for (int pod = 0; pod < pods.length; pod++) {
            statuses.add(
                    isSurveying(observer) && slow.seen().containsKey(pod)
                            ? slow.seen().get(pod)
                            : status(observer, pod));
        }
        return new Survey(statuses, wantedReplicas);
    }

    boolean isSurveying(int observer) {
        return slow != null && slow.observer() == observer;
    }

    boolean isExcused(int observer) {
        return isSurveying(observer) && slow.isExcused();
    }

    boolean endSurvey(int observer) {
        boolean wasSurveying = isSurveying(observer);
        slow = wasSurveying ? null : slow;
        return wasSurveying;
    }

    StopPlace stopPlace(int self) {
        Pod pod = pods[self];
        if (isSurveying(self)) {
            return slow.place();
        }
        if (pod.stop != Stop.QUEUED || !isListed(self)) {
            return isLed(self) ? StopPlace.PENDING : StopPlace.ALONE;
        }
        List<Long> queue = clusters.get(pod.cluster).stopQueue;
        int own = queue.indexOf(pod.memberId);
        return new StopPlace(false, queue.subList(0, own), queue.subList(own + 1, queue.size()));
    }

    PodStatus status(int observer, int number) {
        Pod pod = pods[number];
        State absence = null;
        if (number == observer && !pod.isRunning) {
            PodStatus own = PodStatus.waiting(name(number), volume(number).report());
            return pod.cluster < 0 || pod.isUnreadable
                    ? own
                    : own.withStored(
                            clusters.get(pod.cluster).id,
                            pod.memberId,
                            survivor(number),
                            false,
                            pod.hasState && !pod.isCopy ? members(clusters.get(pod.cluster)) : List.of());
        } else if (number >= replicas() || pod.dns == Dns.NOWHERE) {
            absence = State.NO_ADDRESS;
        } else if (pod.dns == Dns.CLOSED_PORT) {
            absence = State.NO_MEMBER;
        } else if (pod.dns == Dns.FOREIGN_MEMBER || pod.isFar != (observer != JOB && pods[observer].isFar)) {
            absence = State.SILENT;
        } else if (!pod.isRunning) {
            return PodStatus.waiting(name(number), volume(number).report());
        }
        if (absence != null) {
            return PodStatus.without(name(number), absence, "");
        }
        Cluster cluster = clusters.get(pod.cluster);
        List<ListedMember> members = pod.hasState ? members(cluster) : List.of();
        State state = pod.hasState && isLed(number) ? State.QUORUM : State.NO_QUORUM;
        return new PodStatus(
                name(number),
                state,
                cluster.id,
                pod.memberId,
                survivor(number),
                members,
                "",
                null,
                pod.invites,
                LostWrites.NONE,
                members.stream().map(ListedMember::id).toList());
    }

    /** Equal for two states if they are the same, except in the values of boot IDs and rounds. */
    String key() {
        StringBuilder key = new StringBuilder(96);
        for (Pod pod : pods) {
            key.append(bits(pod.isRunning, pod.isFar, pod.isOutdated, pod.hasState, pod.hasPermit, pod.invites))
                    .append(bits(
                            pod.isRequestUrgent, pod.isPermitMeant, pod.isRequestMeant, pod.isUnreadable, pod.isCopy))
                    .append(pod.dns.name().charAt(0))
                    .append(pod.stop.name().charAt(0))
                    .append((char) pod.invited)
                    .append((char) (pod.cluster + 1))
                    .append((char) pod.memberId);
            if (pod.request != null) {
                key.append(pod.request.kind()).append(pod.request.lostPods());
                key.append(bits(pod.request.isExpired()));
            }
        }
        for (Cluster cluster : clusters) {
            key.append('c').append((char) cluster.id).append((char) cluster.voters);
            key.append((char) cluster.started);
            cluster.stopQueue.forEach(id -> key.append('q').append((char) id.longValue()));
            for (int pod = 0; pod < pods.length; pod++) {
                key.append((char) cluster.memberIds[pod]).append((char) cluster.lastIds[pod]);
            }
        }
        history.forEach(revision -> append(key.append('r'), revision));
        if (operation != null) {
            append(key.append('o').append(bits(operation.grantsPermit(), operation.isMeant())), operation.target());
        }
        if (job != null) {
            BootstrapPermit permit = job.permit();
            key.append('j').append(bits(job.isMeant())).append((char) job.olderClusterCount());
            key.append(bits(permit.holder() == 0, permit.holder() == pods[0].bootId, permit.isWasted()));
            for (int i = 0; i < permit.bootIds().size() && permit.holder() == 0; i++) {
                long bootId = permit.bootIds().get(i);
                key.append(bits(
                        bootId == 0,
                        bootId == pods[i].bootId,
                        permit.confirmed().get(i)));
                key.append(bits(
                        pods[i].seenRound == permit.round() && !permit.bootIds().contains(0L)));
            }
        }
        if (slow != null) {
            key.append('s')
                    .append(slow.observer())
                    .append(bits(slow.isExcused(), slow.place().isPending()))
                    .append(slow.place().ahead());
            slow.seen().values().forEach(seen -> append(key, seen));
        }
        return key.append(bits(owesCluster)).toString();
    }

    private static void append(StringBuilder key, Revision revision) {
        key.append((char) revision.replicas()).append((char) revision.template());
        key.append(bits(revision.isAlways(), revision.hasBootstrapJob()));
    }

    private static void append(StringBuilder key, PodStatus seen) {
        key.append(seen.name())
                .append(seen.state())
                .append((char) seen.clusterId())
                .append((char) seen.memberId());
        key.append(bits(seen.isEmpty(), seen.isInviting()))
                .append(seen.misplaced() == null ? 0 : seen.misplaced().hashCode());
        seen.members()
                .forEach(member -> key.append((char) member.id()).append(bits(member.isVoter(), member.isStarted())));
    }

    private static char bits(boolean... flags) {
        int bits = 0;
        for (boolean flag : flags) {
            bits = bits << 1 | (flag ? 1 : 0);
        }
        return (char) bits;
    }
}
