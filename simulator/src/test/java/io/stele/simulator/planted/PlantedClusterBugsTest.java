package io.stele.simulator.planted;

import io.stele.simulator.cluster.Profile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Bugs planted in the disks, replies and Raft messages of cluster members. */
@Tag("slow")
class PlantedClusterBugsTest {
    static Stream<ClusterBug> bugs() {
        return Stream.of(nodeBugs(), raftBugs(), livenessBugs()).flatMap(bugs -> bugs);
    }

    private static Stream<ClusterBug> nodeBugs() {
        return Stream.of(
                new ClusterBug(
                        "the WAL is never synced",
                        Profile.FAULTS,
                        () -> ClusterBug.inAll(PlantedDiskBugs.neverSynced(name -> name.startsWith("wal"))),
                        "acknowledged is durable",
                        "committed is durable"),
                new ClusterBug(
                        "one member's WAL is never synced",
                        Profile.FAULTS,
                        () -> ClusterBug.inOneMember(PlantedDiskBugs.neverSynced(name -> name.startsWith("wal"))),
                        "acknowledged is durable"),
                new ClusterBug(
                        "votes are not synced",
                        Profile.FAULTS,
                        () -> ClusterBug.inAll(PlantedDiskBugs.neverSynced(name -> name.startsWith("superblock"))),
                        "term durable",
                        "vote durable"),
                new ClusterBug(
                        "recovery truncates one member's WAL",
                        Profile.CRASHES,
                        () -> ClusterBug.inOneMember(PlantedDiskBugs.cutsTheTail()),
                        "durability",
                        "log"),
                new ClusterBug(
                        "one member's index misses updates",
                        Profile.FEW_KEYS,
                        () -> ClusterBug.inOneMember(PlantedNodeBugs.forgetsIndexUpdates()),
                        "answers",
                        "divergence",
                        "state"),
                new ClusterBug(
                        "a put is acknowledged when it is received",
                        Profile.FAULTS,
                        () -> ClusterBug.inOneMember(PlantedNodeBugs.answersEarly()),
                        "durability"),
                new ClusterBug(
                        "physical compactions are never answered",
                        Profile.FAULTS,
                        () -> ClusterBug.inAll(PlantedNodeBugs.neverAnswersPhysicalCompactions()),
                        "liveness"),
                new ClusterBug(
                        "a crash rolls back the superblock",
                        Profile.CRASHES,
                        PlantedPeerBugs::rollsBackTheSuperblock,
                        "trust"));
    }

    private static Stream<ClusterBug> raftBugs() {
        return Stream.of(
                new ClusterBug(
                        "one entry too many is acknowledged",
                        Profile.FAULTS,
                        PlantedPeerBugs::acknowledgesTooMuch,
                        "acknowledged is durable"),
                new ClusterBug(
                        "a rejected append is acknowledged",
                        Profile.ELECTIONS,
                        PlantedPeerBugs::acknowledgesRejectedAppends,
                        "acknowledged is durable",
                        "committed is durable"),
                new ClusterBug(
                        "every candidate gets a vote",
                        Profile.ELECTIONS,
                        PlantedPeerBugs::votesForEverybody,
                        "vote durable",
                        "one vote"),
                new ClusterBug(
                        "heartbeats commit too much",
                        Profile.FAULTS,
                        PlantedPeerBugs::heartbeatsCommitTooMuch,
                        "commit:"),
                new ClusterBug(
                        "appends commit too much", Profile.FAULTS, PlantedPeerBugs::appendsCommitTooMuch, "commit:"),
                new ClusterBug(
                        "entries are sent under new terms",
                        Profile.ELECTIONS,
                        PlantedPeerBugs::sendsEntriesUnderNewTerms,
                        "log matching",
                        "commit:"),
                new ClusterBug(
                        "reads do not wait for their index",
                        Profile.FAULTS,
                        PlantedPeerBugs::readsWithoutWaiting,
                        "real time"),
                new ClusterBug(
                        "reads do not ask a quorum",
                        Profile.ELECTIONS,
                        PlantedPeerBugs::readsWithoutQuorum,
                        "real time"),
                new ClusterBug(
                        "a repeated forwarded request is applied twice",
                        Profile.REPEATED_FRAMES,
                        PlantedPeerBugs::forgetsForwardedRequests,
                        "exactly once"),
                new ClusterBug(
                        "an applied request is reported as refused",
                        Profile.FAULTS,
                        PlantedPeerBugs::reportsAppliedAsRefused,
                        "unknown outcome",
                        "exactly once"),
                new ClusterBug(
                        "forwarded replies are mixed up", Profile.FAULTS, PlantedPeerBugs::mixesAnswersUp, "answers"));
    }

    private static Stream<ClusterBug> livenessBugs() {
        return Stream.of(
                new ClusterBug(
                        "snapshots are garbled", Profile.SNAPSHOTS, PlantedPeerBugs::garblesSnapshots, "liveness"),
                new ClusterBug(
                        "snapshots cover too much",
                        Profile.SNAPSHOTS,
                        PlantedPeerBugs::snapshotsCoverTooMuch,
                        "liveness"),
                new ClusterBug(
                        "rejected appends are not answered",
                        Profile.ELECTIONS,
                        PlantedPeerBugs::dropsAppendRejections,
                        "liveness"),
                new ClusterBug(
                        "heartbeats are not answered",
                        Profile.FAULTS,
                        PlantedPeerBugs::doesNotAnswerHeartbeats,
                        "liveness"),
                new ClusterBug("votes are lost", Profile.FAULTS, PlantedPeerBugs::losesVotes, "liveness"),
                new ClusterBug(
                        "elections begin much too late", Profile.FAULTS, PlantedPeerBugs::isSlowToElect, "liveness"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void shouldFind(ClusterBug bug) {
        bug.assertFound();
    }
}
