package io.stele.simulator.planted;

import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import java.util.stream.Stream;
import org.agrona.concurrent.NanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Bugs planted in watches and leases, of the kinds that etcd has had. */
@Tag("slow")
class PlantedWatchBugsTest {
    static Stream<ClusterBug> bugs() {
        return Stream.of(
                new ClusterBug(
                        "progress is ahead of the events",
                        Profile.WATCHES,
                        () -> ClusterBug.inAll(PlantedWatchBugs.reportsProgressAhead()),
                        "watch bookmark"),
                new ClusterBug(
                        "a watch of a future revision begins in the past",
                        Profile.WATCHES,
                        () -> ClusterBug.inAll(PlantedWatchBugs.beginsFutureWatchesInThePast()),
                        "watch unique"),
                new ClusterBug(
                        "a watch of a future revision gets earlier progress",
                        Profile.WATCHES,
                        () -> ClusterBug.inAll(PlantedWatchBugs.reportsProgressToFutureWatches()),
                        "watch bookmark"),
                new ClusterBug(
                        "deletions at the compact revision are lost",
                        Profile.WATCHED_COMPACTIONS,
                        () -> ClusterBug.inAll(PlantedWatchBugs.losesDeletionsAtCompactRevisions()),
                        "watch reliable",
                        "watch bookmark"),
                new ClusterBug(
                        "deletions at a watch's start are lost during compaction",
                        Profile.WATCHED_COMPACTIONS,
                        () -> ClusterBug.inAll(PlantedWatchBugs.losesDeletionsAtTheStart()),
                        "watch reliable",
                        "watch bookmark"),
                new ClusterBug(
                        "slow readers lose events",
                        Profile.WATCHES,
                        () -> ClusterBug.inAll(PlantedWatchBugs.starvesSlowReaders()),
                        "watch reliable",
                        "watch bookmark"),
                new ClusterBug(
                        "watches resume too late",
                        Profile.WATCHES,
                        () -> ClusterBug.inAll(PlantedWatchBugs.resumesTooLate()),
                        "watch reliable",
                        "watch bookmark"),
                new ClusterBug(
                        "fragments are not flagged",
                        Profile.WATCHES,
                        () -> ClusterBug.inAll(PlantedWatchBugs.hidesFragments()),
                        "watch reliable",
                        "watch atomic"),
                new ClusterBug(
                        "a member renews leases without the right to",
                        Profile.LEASES,
                        () -> ClusterBug.inAll(PlantedWatchBugs.renewsWithoutLeadership()),
                        "lease",
                        "answers"),
                new ClusterBug("clocks are too fast", Profile.LEASES, () -> clock(3, 2), "lease never early"),
                new ClusterBug("clocks are too slow", Profile.LEASES, () -> clock(1, 2), "lease not too late"),
                new ClusterBug(
                        "renewed leases are checkpointed as old",
                        Profile.LEASE_CHECKPOINTS,
                        PlantedLeaseBugs::checkpointsRenewedLeasesAsOld,
                        "lease"),
                new ClusterBug(
                        "a lock is taken with an expired lease",
                        Profile.LOCKS,
                        PlantedWatchBugsTest::lockersIgnoreTheirOwnKey,
                        "lock"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void shouldFind(ClusterBug bug) {
        bug.assertFound();
    }

    private static ClusterPorts clock(int times, int over) {
        return new ClusterPorts() {
            @Override
            public NanoClock clock(NanoClock clock, MemberProcess process) {
                return () -> clock.nanoTime() / over * times;
            }
        };
    }

    /** A waiter takes the lock once no key is ahead of it, even if its own key has expired (etcd issue 11456). */
    private static ClusterPorts lockersIgnoreTheirOwnKey() {
        return new ClusterPorts() {
            @Override
            public boolean lockersCheckTheirOwnKey() {
                return false;
            }
        };
    }
}
