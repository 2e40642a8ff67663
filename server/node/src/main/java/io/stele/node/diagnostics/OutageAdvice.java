package io.stele.node.diagnostics;

import io.stele.machine.record.MemberRecord;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.state.StateView;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the operator's command once this member has been without a leader for longer than an election takes. It speaks
 * only of this member: {@code stele recover} asks the others.
 */
final class OutageAdvice {
    private static final Logger LOG = LoggerFactory.getLogger(OutageAdvice.class);
    private static final String DRY_RUN = "'stele recover --dry-run' shows what a recovery would lose";

    private final ReplicatedLog log;
    private final StateView state;
    private final PeerRegistry peers;
    private final long patienceNs;
    private long waitBeganNs;
    private boolean hadFloor;
    private String text;
    private boolean awaitsLostWrites;

    OutageAdvice(ReplicatedLog log, StateView state, PeerRegistry peers, long patienceNs, long nowNs) {
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.patienceNs = patienceNs;
        waitBeganNs = nowNs;
    }

    /** Null while this member needs no command. */
    String text() {
        return text;
    }

    /** Whether this member has a vote floor, and no leader has come to repair it. */
    boolean awaitsLostWrites() {
        return awaitsLostWrites;
    }

    void onTick(long nowNs) {
        boolean hasFloor = !log.voteFloor().equals(LogEnd.EMPTY);
        // Even a healthy cluster holds an election once it learns of a rollback, so the wait begins again.
        boolean isNewFloor = hasFloor && !hadFloor;
        hadFloor = hasFloor;
        if (log.status().isLeader() || log.status().isLed() || state.lostReason() != null || isNewFloor) {
            waitBeganNs = nowNs;
        }
        boolean waits = nowNs - waitBeganNs >= patienceNs;
        awaitsLostWrites = waits && hasFloor;
        String next = waits ? advice() : null;
        if (awaitsLostWrites && !Objects.equals(next, text)) {
            LOG.error("no leader, and {}", next);
        } else if (next != null && !next.equals(text)) {
            LOG.warn("{}", next);
        }
        text = next;
    }

    private String advice() {
        if (log.isForked()) {
            return "writes may be missing: this member is the only voter on its disk, but its cluster has gone on from"
                    + " another disk, so it keeps its data and serves no requests. If this disk is an old image, move"
                    + " its data away and let it join again. If the others grew from a clone of this host, run"
                    + " 'stele recover" + lostFlag() + "' here. Follow 'A host was reverted to an old image' in"
                    + " docs/recovery.md";
        }
        if (awaitsLostWrites) {
            return "writes may be missing: a rollback, an emptied disk or a damaged WAL was detected on this member;"
                    + " bring back the missing members and the current disks. If that is impossible, " + DRY_RUN;
        }
        return log.awaitsTimelineId() ? null : "if no quorum of the voters can return with its data, " + DRY_RUN;
    }

    /** Names all members that this one lists or hears. */
    private String lostFlag() {
        String names = LongStream.concat(peers.others().stream().mapToLong(MemberRecord::memberId), peers.unlistedIds())
                .mapToObj(peers::nameOrId)
                .sorted()
                .collect(Collectors.joining(","));
        return names.isEmpty() ? "" : " --lost " + names;
    }
}
