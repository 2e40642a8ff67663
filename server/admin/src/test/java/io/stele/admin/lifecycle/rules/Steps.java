package io.stele.admin.lifecycle.rules;

import static io.stele.admin.lifecycle.rules.Event.require;

import io.stele.admin.lifecycle.rules.StartRule.Action;
import io.stele.admin.lifecycle.rules.World.Cluster;
import io.stele.admin.lifecycle.rules.World.Job;
import io.stele.admin.lifecycle.rules.World.Pod;
import io.stele.admin.lifecycle.rules.World.Revision;
import io.stele.admin.lifecycle.rules.World.Stop;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.storage.wal.TimelineId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What happens by itself: the steps of pods, Jobs, Raft and Kubernetes, and the end of a network fault. */
final class Steps {
    static final String UNMEANT = "a cluster began without an operator's act";
    static final String BESIDE_ANOTHER = "a cluster began beside one that lives";
    static final String STOPPED_NEEDED = "a member that the quorum needed got permission to stop";
    static final String HOOK_LIED = "the hook succeeded, but the pods are not the members";
    static final String UNSEEN = "a recovery gave up data that it had not seen, and that the operator had not named";
    static final String FEWER_WRITES = "a recovery continued from fewer writes than a survivor has";
    static final String COPY_RAN = "a copy started with the member list of its original";
    static final String NO_RETURN = "no cluster serves in the end";
    static final String LEFT_OUT = "a pod never becomes a voter";

    /** For {@link #start}: the step is not cut short. */
    private static final int ALL_WRITES = Integer.MAX_VALUE;

    private final OldFault fault;

    /** With a null {@code fault}, the model follows the product. */
    Steps(OldFault fault) {
        this.fault = fault;
    }

    List<Event> all(int podCount) {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < podCount; i++) {
            int pod = i;
            events.add(surveying("step " + pod, pod, world -> start(world, pod, ALL_WRITES)));
            events.add(new Event("join or leave the stop queue " + pod, world -> queue(world, pod)));
            events.add(new Event("preStop " + pod, world -> preStop(world, pod)));
            events.add(new Event("exit " + pod, world -> exit(world, pod)));
            events.add(new Event("catch up or promote " + pod, world -> replicate(world, pod)));
            events.add(new Event("invite from " + pod, world -> invite(world, pod)));
            events.add(new Event("notice removal " + pod, world -> noticeRemoval(world, pod)));
            events.add(new Event("watch request " + pod, world -> watchRequest(world, pod)));
        }
        events.add(new Event("bootstrap Job", this::runJob));
        events.add(surveying("hook", World.JOB, this::runHook));
        events.add(new Event("roll out", Steps::rollOut));
        events.add(new Event("partition ends", Steps::endPartition));
        events.add(new Event("DNS catches up", Steps::refreshDns));
        events.add(new Event("requests expire", this::expireRequests));
        return events;
    }

    /** An event that uses up its observer's slow survey. */
    private static Event surveying(String name, int observer, Predicate<World> effect) {
        return new Event(name, world -> {
            boolean hasHappened = effect.test(world);
            return world.endSurvey(observer) || hasHappened;
        });
    }

    /** The rule for a state in which nothing more happens by itself. */
    static void checkEnd(World world) {
        int[] serving =
                IntStream.range(0, world.clusters.size()).filter(world::serves).toArray();
        require(serving.length > 0 || !world.owesCluster, NO_RETURN);
        if (serving.length != 1) {
            return;
        }
        for (int pod = 0; pod < world.replicas(); pod++) {
            Cluster cluster = world.clusters.get(serving[0]);
            // After two recoveries, a pod may hold other data than that of a member which has run there. It refuses.
            boolean mayRefuse = world.clusters.size() > 1
                    && world.pods[pod].cluster >= 0
                    && world.pods[pod].memberId != cluster.memberIds[pod]
                    && (cluster.started >> pod & 1) != 0;
            mayRefuse |= world.pods[pod].isUnreadable;
            boolean isOlder = serving[0] < world.pods[pod].cluster;
            require(cluster.memberIds[pod] == 0 || world.isReady(pod) || mayRefuse || isOlder, LEFT_OUT);
        }
    }

    // ---- a pod before its member runs

    /** One step of the start rule, of whose durable writes only the first {@code writeCount} happen. */
    boolean start(World world, int self, int writeCount) {
        Pod pod = world.pods[self];
        if (self >= world.replicas() || pod.isRunning) {
            return false;
        }
        Survey survey = survey(world, self);
        switch (action(world, self, survey)) {
            case WAIT, REFUSE -> {
                return false;
            }
            case REPORT_EMPTY -> {
                return report(world, self, writeCount);
            }
            case DISCARD_REQUEST -> pod.dropRequest();
            case DISCARD_PERMIT -> {
                pod.invites &= pod.cluster >= 0;
                pod.hasPermit = false;
                pod.isPermitMeant = false;
            }
            case SET_ASIDE -> pod.erase();
            case RESUME -> {
                require(!pod.isCopy, COPY_RAN);
                pod.isRunning = !pod.isUnreadable;
            }
            case JOIN -> join(world, self, survey);
            case BOOTSTRAP -> bootstrap(world, self);
            case RECOVER, MOVE -> recover(world, self, writeCount);
            case RESTORE -> restore(world, self, writeCount);
        }
        return true;
    }

    Survey survey(World world, int self) {
        Survey survey = world.survey(self, world.replicas());
        if (fault == OldFault.COMMIT_INDEX_DECIDES) {
            return new Survey(survey.pods().stream().map(Steps::atCheckpoint).toList(), survey.replicas());
        }
        return fault != OldFault.REFUSED_IS_EMPTY
                ? survey
                : new Survey(
                        survey.pods().stream()
                                .map(pod -> pod.state() == PodStatus.State.NO_MEMBER
                                        ? PodStatus.waiting(pod.name(), VolumeReport.EMPTY)
                                        : pod)
                                .toList(),
                        survey.replicas());
    }

    /** After a reboot, every member knows only that its checkpoint is committed. */
    private static PodStatus atCheckpoint(PodStatus pod) {
        Survivor checkpoint = new Survivor(TimelineId.LEGACY, new LogEnd(0, 1), false);
        return new PodStatus(
                pod.name(),
                pod.state(),
                pod.clusterId(),
                pod.memberId(),
                checkpoint,
                pod.members(),
                pod.failure(),
                pod.volume(),
                pod.isInviting(),
                pod.lostWrites(),
                pod.linkedIds());
    }

    private Action action(World world, int self, Survey survey) {
        Pod pod = world.pods[self];
        if (fault == OldFault.FILE_FORCES_UNCHECKED
                && pod.request != null
                && !pod.isRequestUrgent
                && pod.cluster >= 0) {
            return Action.RECOVER;
        }
        if (pod.request == null && !survey.hasMember()) {
            if (fault == OldFault.PERMIT_OUTLIVES_BOOTSTRAP && pod.hasPermit && pod.cluster < 0) {
                return Action.BOOTSTRAP;
            }
            if (fault == OldFault.PAGES_ARE_NO_DATA && pod.isUnreadable) {
                return Action.REPORT_EMPTY;
            }
            if (fault == OldFault.COPY_RESUMES && pod.isCopy) {
                return Action.RESUME;
            }
        }
        return StartRule.decide(self, world.volume(self), survey).action();
    }

    private static boolean report(World world, int self, int writeCount) {
        Pod pod = world.pods[self];
        Job job = world.job;
        if (job == null || pod.isFar) {
            return false;
        }
        BootstrapPermit permit = job.permit().onReport(self, pod.bootId, pod.seenRound);
        world.job = new Job(permit, job.isMeant(), job.olderClusterCount());
        pod.seenRound = permit.round();
        if (self == BootstrapPermit.FIRST_POD && permit.holder() == pod.bootId && writeCount > 0) {
            for (int other = 0; other < world.replicas(); other++) {
                int cluster = world.pods[other].cluster;
                require(cluster < 0 || cluster >= job.olderClusterCount(), BESIDE_ANOTHER);
            }
            pod.invites = true;
            pod.hasPermit = true;
            pod.isPermitMeant = job.isMeant();
            if (writeCount > 1) {
                bootstrap(world, self);
            }
        }
        return true;
    }

    private static void join(World world, int self, Survey survey) {
        Pod pod = world.pods[self];
        pod.erase();
        int asked = survey.pods().indexOf(survey.quorum());
        ListedMember listed = world.status(self, asked).listedAt(self); // the server asks again
        if (listed != null) {
            pod.cluster = world.pods[asked].cluster;
            pod.memberId = listed.id();
            pod.isRunning = true;
        }
    }

    private static void bootstrap(World world, int self) {
        Pod pod = world.pods[self];
        if (pod.cluster < 0) {
            require(pod.isPermitMeant, UNMEANT);
            begin(world, self, false);
        }
        pod.hasState = true;
        pod.isRunning = true;
    }

    private static void recover(World world, int self, int writeCount) {
        Pod pod = world.pods[self];
        checkRequest(world, self);
        pod.hasPermit = false;
        pod.invites = true;
        if (writeCount > 0) {
            pod.dropRequest();
        }
        if (writeCount > 1 && !pod.isUnreadable) {
            if (pod.hasState) { // the server ignores the flag without a member list
                begin(world, self, true);
            }
            pod.isRunning = true;
        }
    }

    private static void restore(World world, int self, int writeCount) {
        Pod pod = world.pods[self];
        checkRequest(world, self);
        pod.erase();
        if (writeCount > 0) {
            begin(world, self, false);
            pod.invites = true;
            pod.dropRequest();
        }
    }

    private static void checkRequest(World world, int self) {
        Pod pod = world.pods[self];
        require(pod.isRequestMeant, UNMEANT);
        for (int cluster = 0; cluster < world.clusters.size(); cluster++) {
            // A pod that the operator declared lost has been given a new volume, and has joined since.
            int serving = cluster;
            boolean isDeclaredLost = pod.request.lostPods().stream()
                    .anyMatch(name -> world.pods[name.charAt(1) - '0'].cluster == serving);
            require(!world.isInDns(cluster) || isDeclaredLost, BESIDE_ANOTHER);
        }
        for (int other = 0; other < world.replicas(); other++) {
            Pod owner = world.pods[other];
            boolean isSeen = other == self
                    || owner.isRunning
                    || world.survey(self, world.replicas()).pod(other).hasMember()
                    || (owner.isCopy && pod.isCopy);
            require(!owner.hasState || isSeen || pod.request.lostPods().contains(World.name(other)), UNSEEN);

            boolean isRival = pod.request.kind() == RecoveryRequest.Kind.RECOVER
                    && owner.cluster == pod.cluster
                    && !pod.request.lostPods().contains(World.name(other));
            require(
                    !isRival || world.writeCount(other) <= world.writeCount(self) || world.isSurveying(self),
                    FEWER_WRITES);
        }
    }

    /** A recovered cluster keeps its ID and that of its first member, as with --force-new-cluster. */
    private static void begin(World world, int self, boolean keepsIds) {
        Pod pod = world.pods[self];
        Cluster cluster = new Cluster();
        cluster.lastIds = new long[world.pods.length];
        Arrays.setAll(cluster.lastIds, other -> 1_000L * world.clusters.size() + other);
        cluster.id = keepsIds ? world.clusters.get(pod.cluster).id : world.clusters.size() + 1;
        cluster.memberIds = new long[world.pods.length];
        cluster.memberIds[self] = keepsIds ? pod.memberId : cluster.newId(self);
        cluster.voters = 1 << self;
        cluster.started = 1 << self;
        pod.cluster = world.clusters.size();
        pod.memberId = cluster.memberIds[self];
        pod.isCopy = false;
        pod.hasState = true;
        pod.isPermitMeant = false;
        world.clusters.add(cluster);
        world.owesCluster = true;
    }

    // ---- a running member

    private static boolean replicate(World world, int self) {
        if (!world.isLed(self) || world.isReady(self)) {
            return false;
        }
        Cluster cluster = world.clusters.get(world.pods[self].cluster);
        cluster.voters |= world.pods[self].hasState ? 1 << self : 0;
        cluster.started |= 1 << self;
        world.pods[self].hasState = true;
        return true;
    }

    private boolean invite(World world, int self) {
        Pod pod = world.pods[self];
        if (!pod.invites || !pod.hasState || !pod.isRunning) {
            return false;
        }
        if (pod.hasPermit && fault != OldFault.PERMIT_OUTLIVES_BOOTSTRAP) {
            pod.hasPermit = false;
            return true;
        }
        boolean isAlone = (world.clusters.get(pod.cluster).started & ~(1 << self)) == 0;
        for (int other = 0; isAlone && other < world.replicas(); other++) {
            if (other != self && (pod.invited >> other & 1) == 0) {
                boolean isListed = world.clusters.get(pod.cluster).memberIds[other] != 0
                        || (world.isReady(self) && add(world, self, other));
                pod.invited |= isListed ? 1 << other : 0;
                return isListed;
            }
        }
        pod.invited = 0;
        pod.invites = false;
        return true;
    }

    /** As the server's strict reconfiguration check. */
    private static boolean add(World world, int asked, int added) {
        Pod pod = world.pods[asked];
        Cluster cluster = world.clusters.get(pod.cluster);
        int voterCount = Integer.bitCount(cluster.voters);
        if (voterCount > 1 && world.connectedCount(pod.cluster, pod.isFar) <= (voterCount + 1) / 2) {
            return false;
        }
        cluster.memberIds[added] = cluster.newId(added);
        return true;
    }

    private static boolean remove(World world, int asked, int removed) {
        Pod pod = world.pods[asked];
        Cluster cluster = world.clusters.get(pod.cluster);
        int leftCount = world.voterCount(
                pod.cluster, other -> other != removed && world.pods[other].isRunning && !world.pods[other].isFar);
        if (cluster.isVoter(removed) && leftCount <= (Integer.bitCount(cluster.voters) - 1) / 2) {
            return false;
        }
        cluster.memberIds[removed] = 0;
        cluster.voters &= ~(1 << removed);
        cluster.started &= ~(1 << removed);
        return true;
    }

    /** As RunningPod and RemovalCheck: a member without a leader stops if a quorum has replaced or removed it. */
    private boolean noticeRemoval(World world, int self) {
        Pod pod = world.pods[self];
        if (!pod.isRunning || world.isLed(self)) {
            return false;
        }
        long clusterId = world.clusters.get(pod.cluster).id;
        List<PodStatus> others = world.survey(self, world.replicas()).pods();
        for (PodStatus other : others) {
            if (other.state() == PodStatus.State.QUORUM && !other.lists(clusterId, pod.memberId)) {
                ListedMember successor = other.listedAt(self);
                boolean isReplaced = successor != null
                        && !successor.isStarted()
                        && !successor.isVoter()
                        && fault != OldFault.SURVIVOR_KEEPS_RUNNING;
                if (isReplaced || world.pods[others.indexOf(other)].cluster == pod.cluster) {
                    world.restart(self);
                    return true;
                }
            }
        }
        return false;
    }

    /** As RunningPod. */
    private boolean watchRequest(World world, int self) {
        Pod pod = world.pods[self];
        if (!pod.isRunning
                || pod.request == null
                || (fault == OldFault.FILE_FORCES_UNCHECKED && !pod.isRequestUrgent)) {
            return false;
        }
        Survey survey = survey(world, self);
        if (RecoveryRule.refusal(pod.request, self, true, survey) == null) {
            if (pod.isRequestUrgent) {
                world.restart(self);
            }
        } else if (pod.isRequestUrgent || pod.request.isExpired() || survey.quorum() != null) {
            pod.dropRequest();
        }
        return true;
    }

    /** Once a cluster has served for some minutes, the outage for which a request was made is over. */
    private boolean expireRequests(World world) {
        if (Stream.of(world.pods).allMatch(pod -> pod.request == null)
                || IntStream.range(0, world.clusters.size()).noneMatch(world::serves)) {
            return false;
        }
        for (Pod pod : world.pods) {
            if (pod.request != null) {
                pod.request = new RecoveryRequest(pod.request.kind(), pod.request.lostPods(), true);
                pod.isRequestMeant = false;
            }
        }
        return true;
    }

    // ---- Jobs, Helm and Kubernetes

    private boolean runJob(World world) {
        if (world.job == null) {
            return false;
        }
        boolean seesMember = fault == OldFault.OPEN_PORT_IS_A_MEMBER
                || world.survey(World.JOB, world.replicas()).hasMember();
        if (seesMember || world.job.permit().isWasted()) {
            world.endJob();
        }
        return world.job == null;
    }

    /** The hook may time out whenever it has to wait. A hook that waits longer is one that runs later. */
    private boolean runHook(World world) {
        if (world.operation == null) {
            return false;
        }
        Revision target = world.operation.target();
        Survey survey = world.survey(World.JOB, target.replicas());
        if (fault == OldFault.SHRINK_RACES_INVITATIONS) {
            survey = withoutInvitations(survey);
        }
        boolean restarts = target.template() != world.revision().template() && fault != OldFault.RESTARTS_UNCHECKED;
        ResizeRule.Step step = ResizeRule.decide(survey, world.replicas(), restarts);
        int asked = survey.quorum() == null ? -1 : survey.pods().indexOf(survey.quorum());
        // The server refuses a change that a slow survey has made obsolete.
        boolean isCurrent = asked >= 0
                && world.isLed(asked)
                && step.pod() >= 0
                && Objects.equals(
                        world.status(World.JOB, asked).listedAt(step.pod()),
                        survey.quorum().listedAt(step.pod()));
        boolean hasProgress = switch (step.action()) {
            case ADD -> isCurrent && add(world, asked, step.pod());
            case REMOVE -> isCurrent && remove(world, asked, step.pod());
            case DONE, WAIT -> false;
            case ADD_REPLICA, PROMOTE, DEMOTE -> throw new AssertionError("the roster has no pod for a read replica");
        };
        if (hasProgress) {
            return true;
        }
        boolean hides = fault == OldFault.HOOK_HIDES_FAILURE && target.replicas() == world.replicas();
        if (step.action() == ResizeRule.Action.DONE || hides) {
            require(areMembers(world, target.replicas()) || world.isExcused(World.JOB), HOOK_LIED);
            apply(world);
        }
        world.operation = null;
        return true;
    }

    private static Survey withoutInvitations(Survey survey) {
        return new Survey(
                survey.pods().stream()
                        .map(pod -> new PodStatus(
                                pod.name(),
                                pod.state(),
                                pod.clusterId(),
                                pod.memberId(),
                                pod.survivor(),
                                pod.members(),
                                "",
                                null,
                                false,
                                LostWrites.NONE,
                                pod.linkedIds()))
                        .toList(),
                survey.replicas());
    }

    private static boolean areMembers(World world, int replicas) {
        Cluster cluster = visibleCluster(world);
        return cluster == null
                || IntStream.range(0, world.pods.length)
                        .allMatch(pod -> (cluster.memberIds[pod] != 0) == (pod < replicas));
    }

    /** The only cluster that serves, if a name leads to it; otherwise null. */
    static Cluster visibleCluster(World world) {
        int[] serving =
                IntStream.range(0, world.clusters.size()).filter(world::serves).toArray();
        return serving.length == 1 && world.isInDns(serving[0]) ? world.clusters.get(serving[0]) : null;
    }

    private static void apply(World world) {
        Revision target = world.operation.target();
        boolean changesTemplate = target.template() != world.revision().template();
        for (int pod = 0; pod < world.pods.length; pod++) {
            if (pod < Math.min(target.replicas(), world.replicas())) {
                world.pods[pod].isOutdated |= changesTemplate;
            } else {
                world.restart(pod);
            }
        }
        world.history = Stream.concat(world.history.stream(), Stream.of(target)).toList();
        world.endJob();
        if (world.operation.grantsPermit()) {
            world.startJob(world.operation.isMeant());
        }
        world.owesCluster &= !world.clusters.isEmpty();
    }

    /** As a StatefulSet of parallel pods: it waits for the later pods only. */
    private static boolean rollOut(World world) {
        for (int pod = world.replicas() - 1; pod >= 0; pod--) {
            if (world.pods[pod].isOutdated) {
                return askToStop(world, pod);
            }
            if (!world.isReady(pod)) {
                break;
            }
        }
        return false;
    }

    static boolean askToStop(World world, int self) {
        if (world.pods[self].stop != Stop.NONE) {
            return false;
        }
        if (world.pods[self].isRunning) {
            world.pods[self].stop = Stop.ASKED;
        } else {
            world.restart(self);
        }
        return true;
    }

    /** As StopQueueKeeper. */
    private static boolean queue(World world, int self) {
        Pod pod = world.pods[self];
        if (!world.isLed(self)) {
            return false;
        }
        Cluster cluster = world.clusters.get(pod.cluster);
        if (pod.stop != Stop.ASKED && !(pod.stop == Stop.NONE && cluster.stopQueue.contains(pod.memberId))) {
            return false;
        }
        cluster.stopQueue = new ArrayList<>(cluster.stopQueue);
        cluster.stopQueue.remove(Long.valueOf(pod.memberId));
        if (pod.stop == Stop.ASKED) {
            cluster.stopQueue.add(pod.memberId);
            pod.stop = Stop.QUEUED;
        }
        return true;
    }

    private static boolean exit(World world, int self) {
        if (world.pods[self].stop != Stop.PERMITTED) {
            return false;
        }
        world.restart(self);
        return true;
    }

    private boolean preStop(World world, int self) {
        Pod own = world.pods[self];
        if (own.stop == Stop.NONE || own.stop == Stop.PERMITTED) {
            return false;
        }
        StopPlace place = fault == OldFault.STOPS_RACE ? StopPlace.ALONE : world.stopPlace(self);
        Survey survey = world.survey(self, world.replicas());
        if (fault != OldFault.RESTARTS_UNCHECKED && StopRule.obstacle(self, survey, place) != null) {
            return world.endSurvey(self);
        }
        int cluster = world.pods[self].cluster;
        boolean mustServe = mustServeWithout(world, self) && !world.isExcused(self);
        own.stop = Stop.PERMITTED;
        world.endSurvey(self);
        if (!mustServe) {
            return exit(world, self);
        }
        int leftCount = world.voterCount(cluster, pod -> world.isReady(pod) && world.pods[pod].stop != Stop.PERMITTED);
        require(leftCount >= world.clusters.get(cluster).majority(), STOPPED_NEEDED);
        return true;
    }

    static boolean mustServeWithout(World world, int self) {
        int cluster = world.pods[self].cluster;
        return world.isReady(self)
                && world.isInDns(cluster)
                && Arrays.stream(world.clusters.get(cluster).memberIds)
                                .filter(id -> id != 0)
                                .count()
                        >= 3
                && IntStream.range(0, world.clusters.size())
                                .filter(world::serves)
                                .count()
                        == 1;
    }

    private static boolean endPartition(World world) {
        boolean wasSplit = false;
        for (Pod pod : world.pods) {
            wasSplit |= pod.isFar;
            pod.isFar = false;
        }
        return wasSplit;
    }

    private static boolean refreshDns(World world) {
        boolean wasStale = false;
        for (Pod pod : world.pods) {
            wasStale |= pod.dns != World.Dns.RIGHT;
            pod.dns = World.Dns.RIGHT;
        }
        return wasStale;
    }
}
