package io.stele.admin.lifecycle.rules;

import io.stele.admin.lifecycle.rules.RecoveryRequest.Kind;
import io.stele.admin.lifecycle.rules.World.Dns;
import io.stele.admin.lifecycle.rules.World.Operation;
import io.stele.admin.lifecycle.rules.World.Pod;
import io.stele.admin.lifecycle.rules.World.Revision;
import io.stele.admin.lifecycle.rules.World.SlowSurvey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What does not happen by itself: faults, and the operator's commands. */
final class Disturbances {
    private final OldFault fault;
    private final Steps steps;
    private final List<Event> events = new ArrayList<>();

    private Disturbances(OldFault fault) {
        this.fault = fault;
        steps = new Steps(fault);
    }

    static List<Event> all(int podCount, OldFault fault) {
        Disturbances all = new Disturbances(fault);
        for (int pod = 0; pod < podCount; pod++) {
            all.addForPod(pod);
        }
        all.addForRelease(podCount);
        all.addSlowSurveys(podCount);
        return all.events;
    }

    /** {@code helm install}, on whatever the volumes hold. */
    static boolean install(World world, int replicas) {
        world.operation = null;
        world.history = List.of(new Revision(replicas, 0, false, true));
        IntStream.range(0, world.pods.length).forEach(world::restart);
        world.startJob(true);
        return true;
    }

    private void addForPod(int pod) {
        addAt("crash", pod, world -> crash(world, pod));
        for (int writeCount : new int[] {0, 1}) {
            addAt(
                    "crash after " + writeCount + " writes of a step",
                    pod,
                    world -> steps.start(world, pod, writeCount) && crash(world, pod));
        }
        addAt("delete pod", pod, world -> Steps.askToStop(world, pod));
        addAt("lose volume", pod, world -> loseVolume(world, pod));
        addAt("delete data/*", pod, world -> deleteVisibleFiles(world, pod));
        addAt("delete the superblock", pod, world -> deleteSuperblock(world, pod));
        addAt("delete pages and WAL", pod, world -> deleteState(world, pod));
        addAt("cut off", pod, world -> !world.pods[pod].isFar && cutOff(world.pods[pod]));
        for (Dns dns : List.of(Dns.NOWHERE, Dns.CLOSED_PORT, Dns.FOREIGN_MEMBER)) {
            addAt("DNS leads to " + dns, pod, world -> misdirect(world.pods[pod], dns));
        }
        for (Kind kind : Kind.values()) {
            addAt(kind.toString(), pod, world -> request(world, pod, kind));
        }
        addAt("touch force-new-cluster", pod, world -> !world.isSurveying(pod) && touch(world.pods[pod]));
    }

    private void addForRelease(int podCount) {
        add("lose all volumes", world -> IntStream.range(0, podCount).allMatch(pod -> loseVolume(world, pod)));
        add("lose a majority", world -> IntStream.rangeClosed(0, podCount / 2).allMatch(pod -> loseVolume(world, pod)));
        add("install on copies under other names", Disturbances::installOnCopies);
        add(
                "delete two pods",
                world -> world.replicas() > 2
                        && world.pods[2].stop == World.Stop.NONE
                        && Steps.askToStop(world, 1)
                        && Steps.askToStop(world, 2));
        add("crash all", world -> IntStream.range(0, podCount).allMatch(pod -> crash(world, pod)));
        add("cut off the Jobs", world -> List.of(world.pods).stream().allMatch(Disturbances::cutOff));
        add("crash the bootstrap Job", this::crashJob);
        add("crash the hook", Disturbances::crashHook);
        add(
                "upgrade",
                world -> upgrade(world, world.replicas(), 1, world.revision().isAlways()));
        add("set bootstrap=always", world -> !world.revision().isAlways() && upgrade(world, world.replicas(), 0, true));
        for (int count = 1; count <= podCount; count += 2) {
            int replicas = count;
            add("reinstall with " + replicas, world -> install(world, replicas));
            for (int change : new int[] {0, 1}) {
                add(
                        (change == 0 ? "resize to " : "upgrade and resize to ") + replicas,
                        world -> replicas != world.replicas()
                                && upgrade(
                                        world,
                                        replicas,
                                        change,
                                        world.revision().isAlways()));
            }
        }
        add("roll back", world -> rollBack(world, world.history.size() - 2));
        add("roll back to the installation", world -> rollBack(world, 0));
    }

    /** One pod, or all, answer now. The others answer when the observer decides. */
    private void addSlowSurveys(int podCount) {
        for (int i = World.JOB; i < podCount; i++) {
            int observer = i;
            List<Integer> all = IntStream.range(0, podCount).boxed().toList();
            Stream.concat(
                            Stream.of(all),
                            all.stream().filter(pod -> pod != observer).map(List::of))
                    .forEach(early -> events.add(new Event(
                            "SURVEY OF " + observer + " SEES " + early, world -> beginSurvey(world, observer, early))));
        }
    }

    private static boolean beginSurvey(World world, int observer, List<Integer> early) {
        boolean isJob = observer == World.JOB;
        boolean observes = isJob
                ? world.operation != null
                : observer < world.replicas()
                        && (!world.pods[observer].isRunning
                                || (world.pods[observer].stop == World.Stop.QUEUED && world.isReady(observer)));
        if (world.slow != null || !observes) {
            return false;
        }
        Map<Integer, PodStatus> seen = new TreeMap<>();
        early.forEach(pod -> seen.put(pod, world.status(observer, pod)));
        boolean mayPass = isJob ? Steps.visibleCluster(world) == null : !Steps.mustServeWithout(world, observer);
        world.slow = new SlowSurvey(observer, seen, isJob ? StopPlace.ALONE : world.stopPlace(observer), mayPass);
        return true;
    }

    private void addAt(String name, int pod, Predicate<World> effect) {
        add(name + " " + pod, world -> pod < world.replicas() && effect.test(world));
    }

    private void add(String name, Predicate<World> effect) {
        events.add(new Event(name.toUpperCase(Locale.ROOT), world -> {
            boolean hasHappened = effect.test(world);
            if (hasHappened) {
                world.owesCluster = world.hasQuorumOfVolumes();
                SlowSurvey slow = world.slow;
                world.slow = slow == null ? null : new SlowSurvey(slow.observer(), slow.seen(), slow.place(), true);
            }
            return hasHappened;
        }));
    }

    private static boolean crash(World world, int pod) {
        boolean isOutdated = world.pods[pod].isOutdated;
        world.restart(pod);
        world.pods[pod].isOutdated = isOutdated;
        return true;
    }

    private static boolean loseVolume(World world, int pod) {
        world.pods[pod].erase();
        world.pods[pod].dropRequest();
        world.restart(pod);
        return true;
    }

    private static boolean deleteVisibleFiles(World world, int self) {
        Pod pod = world.pods[self];
        Pod before = pod.copy();
        pod.erase();
        pod.hasPermit = before.hasPermit;
        pod.invites = before.invites;
        return crash(world, self);
    }

    private static boolean deleteSuperblock(World world, int self) {
        Pod pod = world.pods[self];
        if (!pod.hasState || pod.isCopy) {
            return false;
        }
        pod.isUnreadable = true;
        return crash(world, self);
    }

    private static boolean deleteState(World world, int self) {
        Pod pod = world.pods[self];
        if (!pod.hasState || pod.isUnreadable) {
            return false;
        }
        pod.hasState = false;
        pod.isCopy = false;
        return crash(world, self);
    }

    /** From here on, the model follows the copies. */
    private static boolean installOnCopies(World world) {
        for (Pod pod : world.pods) {
            pod.isCopy = pod.hasState && !pod.isUnreadable;
        }
        return install(world, world.replicas());
    }

    private static boolean cutOff(Pod pod) {
        pod.isFar = true;
        return true;
    }

    private static boolean misdirect(Pod pod, Dns dns) {
        pod.dns = dns;
        return true;
    }

    /** The operator declares the pods lost that have no data, and so makes no false claim. */
    private boolean request(World world, int self, Kind kind) {
        List<String> lost = IntStream.range(0, world.pods.length)
                .filter(pod -> pod != self && world.pods[pod].cluster < 0)
                .mapToObj(World::name)
                .toList();
        RecoveryRequest request = new RecoveryRequest(kind, lost, false);
        Pod pod = world.pods[self];
        if (world.isSurveying(self)
                || RecoveryRule.refusal(request, self, pod.cluster >= 0, steps.survey(world, self)) != null) {
            return false;
        }
        pod.request = request;
        pod.isRequestUrgent = true;
        pod.isRequestMeant = true;
        return true;
    }

    private static boolean touch(Pod pod) {
        if (pod.request != null) {
            return false;
        }
        pod.request = new RecoveryRequest(Kind.RECOVER, List.of(), false);
        pod.isRequestMeant = true;
        return true;
    }

    private boolean crashJob(World world) {
        World.Job job = world.job;
        if (job == null) {
            return false;
        }
        world.endJob();
        if (fault == OldFault.BOOTSTRAP_JOB_IS_RETRIED) {
            world.startJob(job.isMeant() && job.permit().holder() == 0);
        }
        return true;
    }

    private static boolean crashHook(World world) {
        boolean wasRunning = world.operation != null;
        world.operation = null;
        return wasRunning;
    }

    /** As templates/bootstrap.yaml: "always" counts in the upgrade that sets it. */
    private boolean upgrade(World world, int replicas, int templateChange, boolean isAlways) {
        Revision now = world.revision();
        boolean isMeant = isAlways && !now.isAlways();
        boolean hasJob = isMeant || (isAlways && fault == OldFault.ALWAYS_STAYS);
        return begin(
                world,
                new Operation(
                        new Revision(replicas, now.template() + templateChange, isAlways, hasJob), hasJob, isMeant));
    }

    private boolean rollBack(World world, int position) {
        if (position < 0 || world.history.size() < 2) {
            return false;
        }
        Revision target = world.history.get(position);
        boolean repeatsJob = target.hasBootstrapJob() && fault == OldFault.ROLLBACK_REPEATS_BOOTSTRAP;
        return begin(world, new Operation(target, repeatsJob, false));
    }

    private static boolean begin(World world, Operation operation) {
        if (world.operation != null) {
            return false;
        }
        world.operation = operation;
        world.endSurvey(World.JOB);
        return true;
    }
}
