package io.stele.node.state;

import io.stele.node.log.MemberMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this member's state may be served. Written by the node's thread.
 *
 * <ul>
 *   <li>Fenced: the state differs from the majority's or is unreadable. The member refuses requests and does not lead
 *       until it has installed a snapshot. It keeps its log and its vote. Fencing survives a restart.
 *   <li>Corrupt cluster: the states differ and no majority agrees. All members refuse requests until an operator has
 *       removed enough of them for a majority to agree.
 *   <li>Lost: a recovery or restore has continued the cluster without this member, which refuses all requests.
 * </ul>
 */
public final class StateIntegrity {
    private static final Logger LOG = LoggerFactory.getLogger(StateIntegrity.class);

    private final MemberMetadata metadata;
    private volatile boolean fenced;
    private volatile boolean corrupt;
    private volatile String lostReason;
    private volatile long fencedCount;
    private long agreementCount;

    StateIntegrity(MemberMetadata metadata) {
        this.metadata = metadata;
        fenced = metadata.isFenced();
        if (fenced) {
            LOG.warn("this member is fenced: it refuses requests until it has installed a snapshot");
        }
    }

    /** Any thread: whether the member needs a snapshot before it can serve. */
    public boolean isFenced() {
        return fenced;
    }

    /** Any thread: whether no majority of the members has one state. */
    public boolean isClusterCorrupt() {
        return corrupt;
    }

    /** How often the state was fenced since the process started; any thread. */
    public long fencedCount() {
        return fencedCount;
    }

    /** How often a majority was found to have one state. */
    public long agreementCount() {
        return agreementCount;
    }

    String lostReason() {
        return lostReason;
    }

    public void onLost(String reason) {
        lostReason = reason;
        LOG.error("{}", reason);
    }

    boolean isDiverged() {
        return metadata.isDiverged();
    }

    /** For a state that cannot be read. */
    public void fence(String why) {
        fence(why, metadata::fence);
    }

    /** For a state whose digest differs from the majority's. */
    public void fenceDiverged(String why) {
        fence(why, metadata::fenceDiverged);
    }

    private void fence(String why, Runnable save) {
        if (fenced) {
            return;
        }
        LOG.error(
                "FENCED: the state of this member is corrupt: {}. It refuses requests until it has"
                        + " installed a snapshot from the leader",
                why);
        fenced = true;
        long countBefore = fencedCount; // one thread writes
        fencedCount = countBefore + 1;
        save.run();
    }

    /** Ends the fencing, after a snapshot has durably replaced the state. */
    void unfence(long logIndex) {
        if (fenced) {
            metadata.unfence();
            fenced = false;
            LOG.warn("repaired from a snapshot at index {}; this member serves requests again", logIndex);
        }
    }

    public void corruptCluster(boolean found, long logIndex) {
        if (found && !corrupt) {
            LOG.error(
                    "CORRUPT: the members' digests differ at index {} and no majority agrees, so all"
                            + " members refuse requests. Find the member with the correct data and remove the others",
                    logIndex);
        } else if (!found && corrupt) {
            LOG.warn("a majority of the members agrees again at index {}; serving requests", logIndex);
        }
        corrupt = found;
        agreementCount += found ? 0 : 1;
    }
}
