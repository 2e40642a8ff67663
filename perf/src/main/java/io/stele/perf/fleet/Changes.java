package io.stele.perf.fleet;

import io.stele.perf.load.BesideLane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The numbered changes of the key that all clients watch. A client that has seen one has the earlier ones too. */
final class Changes {
    private final BesideLane lags;
    private final List<Long> dueNs = new ArrayList<>();
    private long missing;
    private long revision;

    Changes(BesideLane lags) {
        this.lags = lags;
    }

    /** Returns the value of the next change, which so many clients must see. */
    byte[] next(int clients, long nowNs) {
        dueNs.add(nowNs);
        missing += clients;
        return ByteBuffer.allocate(Long.BYTES).putLong(dueNs.size()).array();
    }

    /** A client that had seen {@code seen} changes got this one. Returns how many it has seen now. */
    int onEvent(int seen, long number, long eventRevision, long atNs) {
        onRevision(eventRevision);
        int last = (int) Math.max(seen, Math.min(number, dueNs.size()));
        dueNs.subList(seen, last).forEach(due -> lags.record(atNs - due));
        missing -= last - seen;
        return last;
    }

    /** Gives up the changes that a client has not seen. Returns how many there are in all. */
    int giveUp(int seen, long nowNs) {
        dueNs.subList(seen, dueNs.size()).forEach(due -> lags.recordLost(nowNs - due, 1));
        missing -= dueNs.size() - seen;
        return dueNs.size();
    }

    /** How many events are still to come, over all clients. */
    long missing() {
        return missing;
    }

    void onRevision(long reached) {
        revision = Math.max(revision, reached);
    }

    /** Where a watch resumes: after its last event, but not before the latest change, so that compaction spares it. */
    long resumeAt(long seenRevision) {
        return revision == 0 ? 0 : Math.max(revision, seenRevision + 1);
    }
}
