package io.stele.node.recovery.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.log.Entry;
import io.stele.storage.wal.TimelineId;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Compares every short committed log with every short log of a later leader. */
final class PeerAdmissionTest {
    private static final int LENGTH_MAX = 4;
    private static final long LEADER_TERM = 4;
    private static final TimelineId TIMELINE_ID = new TimelineId(7, TimelineId.Status.SETTLED);

    @Test
    void shouldRefuseExactlyTheLeadersThatLackTheCommittedEntries() {
        for (Disk committed : logs()) {
            Host follower = new Host(0);
            follower.disk = committed;
            follower.disk.term = LEADER_TERM;
            follower.commit = committed.log.size();
            for (Disk leader : logs()) {
                check(follower, with(leader, LEADER_TERM));
            }
        }
    }

    private static void check(Host follower, Disk leader) {
        String logs = follower.disk.log + " under " + leader.log;
        boolean lacksEntries = leader.termAt(follower.commit) != follower.commitTerm();
        for (int previous = 0; previous <= leader.log.size(); previous++) {
            Message append = message(MessageType.APPEND).log(previous, leader.termAt(previous));
            for (Disk.Logged entry : leader.log.subList(previous, leader.log.size())) {
                append.addEntry(entry.term(), Entry.NOOP, new UnsafeBuffer(new byte[0]), 0, 0);
            }
            if (!lacksEntries) {
                assertFalse(refuses(follower, append), logs);
            } else if (previous <= follower.commit) { // Raft compares only beyond the commit index
                assertTrue(refuses(follower, append), logs);
            }
        }
        Message readIndex = message(MessageType.READ_REPLY).log(leader.log.size(), 0);
        boolean wouldReadAtOnce = leader.log.size() <= follower.commit;
        assertEquals(wouldReadAtOnce, refuses(follower, readIndex), logs);
        assertFalse(refuses(follower, message(MessageType.READ_REPLY).refused(true)), logs);
    }

    private static Message message(MessageType type) {
        return new Message().reset(type, 2, 1, LEADER_TERM);
    }

    private static boolean refuses(Host follower, Message message) {
        return PeerAdmission.RULES.decide(follower, new PeerTimeline(TIMELINE_ID, LEADER_TERM, false), message, true)
                == PeerAdmission.Verdict.REFUSE_PEER;
    }

    private static List<Disk> logs() {
        List<Disk> logs = new ArrayList<>(List.of(new Disk(TIMELINE_ID)));
        for (int i = 0; logs.get(i).log.size() < LENGTH_MAX; i++) {
            for (long term = Math.max(1, logs.get(i).end().term()); term < LEADER_TERM; term++) {
                logs.add(with(logs.get(i), term));
            }
        }
        return logs;
    }

    private static Disk with(Disk disk, long term) {
        Disk longer = disk.copy();
        longer.append(new Disk.Logged(disk.log.size() + 1, term, false, 0));
        return longer;
    }
}
