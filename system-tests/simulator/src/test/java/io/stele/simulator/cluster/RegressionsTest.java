package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Sometimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Situations in which seeds have found a bug in the node, a check or the simulator. Each case runs its profile's seeds
 * until one reaches the situation, and fails if none does or if a run violates a check.
 */
@Tag("slow")
class RegressionsTest {
    private static final int SEEDS_MAX = 600;

    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "STOPPED_WHILE_RECEIVING_SNAPSHOT | SNAPSHOTS"
                        + " | a member stopped while its checkpoint thread wrote a received snapshot",
                "APPEND_AFTER_SNAPSHOT_BEFORE_FSYNC | SNAPSHOTS"
                        + " | check: an entry counted as durable before the WAL's restart record",
                "REPLY_TO_RESTARTED_FORWARDER | QUICK_RESTARTS"
                        + " | the reply to a request from before a restart went to another client",
                "WRITE_AT_RESTARTED_MEMBER_WITHOUT_LEADER | QUICK_RESTARTS"
                        + " | a write was forwarded before the incarnation handshake and lost",
                "LEADER_ELECTED | CRASHES"
                        + " | a new leader sent an unnecessary snapshot to a member at their first handshake",
                "REELECTED_AFTER_TRUNCATION | ELECTIONS"
                        + " | a re-elected leader still waited for truncated proposals of its earlier term",
                "READ_MATCHED_EARLIER_STATE | ELECTIONS"
                        + " | check: the search for the state that a paused member's reply showed was too short",
                "DIGEST_REQUEST_TO_MEMBER_WITHOUT_STATE | MEMBERSHIP"
                        + " | a new member without state answered a corruption check and fenced itself",
                "FAULTS_ENDED_DURING_MEMBERSHIP_CHANGE | MEMBERSHIP"
                        + " | simulator: a late addition or removal was missed in the recovery phase",
                "FAULTS_ENDED_WITH_STALLED_DISK | LEASES_ON_STALLED_DISKS"
                        + " | simulator: a disk stayed stalled in the recovery phase",
                "FAULTS_ENDED_DURING_ELECTION | ELECTIONS"
                        + " | check: a cluster counted as healthy during an election",
                "FAULTS_ENDED_WITHOUT_LEADER | REPEATED_FRAMES"
                        + " | simulator: a dead leader's heartbeats were repeated in the recovery phase",
                "SESSION_WRITE_REPEATED | SESSIONS" + " | check: a write that was answered late had been forgotten",
                "SESSION_WRITE_ABANDONED | SESSIONS"
                        + " | simulator: a client left a session that still had an abandoned write in flight",
                "LEADER_APPLY_LAGGED_A_SECOND | LEASES_ON_STALLED_DISKS"
                        + " | check: a lease had to expire before the leader had applied its grant",
                "LEADER_COMMIT_STALLED_A_SECOND | LEASES_ON_STALLED_DISKS"
                        + " | check: a lease had to expire as soon as a leader could commit again",
                "IDLE_LEADER_WITHOUT_QUORUM | LEASES_ON_STALLED_DISKS"
                        + " | check: a leader had to expire a lease while it was cut off from its quorum",
                "LEASE_TTL_REQUESTED | LEASES_ON_STALLED_DISKS"
                        + " | a lease's remaining TTL came from a stale clock reading",
                "LEADER_FENCED | ROT" + " | a fenced leader reported that its pending proposals had had no effect",
                "FENCED_IN_CYCLE_THAT_APPLIED | ROT"
                        + " | check: the state of a member that was fenced within an entry was compared",
                "STATE_LOST_BEFORE_FIRST_ENTRY | ROT"
                        + " | a fenced member received a snapshot at index 0 and then nothing more",
                "WATCH_ENDED_BY_ROT | ROT"
                        + " | events that a damaged page had held back arrived after their watch had ended",
                "ROT_IN_WAL_HEADERS | ROT"
                        + " | simulator: rot destroyed the end of a WAL together with its header copy",
                "UNREADABLE_WAL_SECTOR | ROT"
                        + " | an unreadable sector in a preallocated WAL segment stopped the member",
                "LOST_DISK_REPAIRED | LOST_DISKS"
                        + " | check: a lost disk counted as repaired before its entries were back",
                "RESTARTED_BEFORE_LOST_DISK_WAS_REPAIRED | LOST_DISKS"
                        + " | check: another restart made it forget what a lost disk had held"
            })
    void shouldReachTheSituationWithoutAViolation(Sometimes situation, Profile profile, String bug) {
        assertTrue(
                Seeds.reaches(situation, profile, SEEDS_MAX),
                SEEDS_MAX + " seeds did not reach the situation of: " + bug);
    }
}
