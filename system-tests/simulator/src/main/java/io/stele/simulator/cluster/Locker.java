package io.stele.simulator.cluster;

import io.stele.simulator.Sometimes;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Change;
import io.stele.simulator.message.Messages;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A client of etcd's lock recipe. It puts a key with its lease, and holds the lock when that key still exists and no
 * older key does. The key's revision is its fencing token.
 */
final class Locker {
    private static final byte[] PREFIX = "lock/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PREFIX_END = "lock0".getBytes(StandardCharsets.US_ASCII);

    private enum State {
        /** Has not put its key yet. */
        NEW,
        /** Waits for the reply to its put. */
        ENTERING,
        /** Polls for older keys. */
        WAITING,
        /** Believes that it holds the lock. */
        HOLDING,
        /** Has released the lock or given up. */
        GONE
    }

    private final ClusterWorld world;
    private final ClusterClient client;
    private final long leaseId;
    private final byte[] key;
    private State state = State.NEW;
    private Call entry;
    private Call read;
    private long token;

    Locker(ClusterWorld world, ClusterClient client, long leaseId) {
        this.world = world;
        this.client = client;
        this.leaseId = leaseId;
        key = ("lock/" + leaseId).getBytes(StandardCharsets.US_ASCII);
    }

    /** Takes the next step. With {@code shouldRelease}, a holder releases the lock. */
    void step(boolean shouldRelease) {
        switch (state) {
            case NEW -> {
                entry = send(new RequestWriter().put(key, new byte[0], leaseId, 0), "wait for the lock");
                state = State.ENTERING;
            }
            case ENTERING -> enter();
            case WAITING -> {
                if (read == null || read.outcome != Call.Outcome.WAITING) {
                    read = send(new RequestWriter().between(PREFIX, PREFIX_END), "read the lock");
                }
            }
            case HOLDING -> {
                if (shouldRelease) {
                    send(new RequestWriter().delete(key, new byte[0], false), "release the lock");
                    state = State.GONE;
                }
            }
            case GONE -> {
                // final state
            }
        }
    }

    private Call send(RequestWriter request, String text) {
        return client.send(request, text + " with lease " + leaseId);
    }

    private void enter() {
        if (entry.outcome == Call.Outcome.ANSWERED && entry.error() == null) {
            token = CanonicalReply.revision(entry.frames.get(0));
            state = State.WAITING;
        } else if (entry.outcome != Call.Outcome.WAITING) {
            state = State.GONE; // its key, if there is one, goes with the lease
        }
    }

    void onAnswered(Call call) {
        if (call != read || state != State.WAITING || call.error() != null) {
            return;
        }
        boolean isThere = false;
        boolean isFirst = true;
        for (Change pair : Messages.pairs(CanonicalReply.canonical(call.frames))) {
            isFirst &= pair.createRevision() >= token;
            isThere |= Arrays.equals(key, pair.key()) && pair.createRevision() == token;
        }
        if (!isThere && world.ports.lockersCheckTheirOwnKey()) {
            world.coverage.note(Sometimes.LOCK_LOST_WAITING);
            state = State.GONE;
        } else if (isFirst) {
            world.log("client with lease " + leaseId + " has the lock, token " + token);
            world.coverage.note(Sometimes.LOCK_TAKEN);
            world.locks.onTaken(leaseId, token, call.invokedNs, world.time.nanoTime());
            state = State.HOLDING;
        } else {
            world.coverage.note(Sometimes.LOCK_WAITED_FOR);
        }
    }
}
