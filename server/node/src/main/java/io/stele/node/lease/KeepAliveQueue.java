package io.stele.node.lease;

import io.stele.consensus.Proposer;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.RequestQueue;
import io.stele.node.read.LinearizableReads;
import io.stele.node.state.StateView;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.function.LongPredicate;

/**
 * The keep-alives that the leader has received and cannot answer yet.
 *
 * <p>Each waits for a read index, so that a deposed leader renews nothing. It then waits for the apply only if the
 * entries that are committed and not applied can change its answer. So a leader whose apply waits for the disk still
 * renews leases, and a keep-alive never waits for the memory or the turn of other reads.
 */
public final class KeepAliveQueue implements LinearizableReads.Server {
    /** The keep-alives that wait for log entries may take this fraction of the heap. */
    private static final int HEAP_FRACTION = 16;

    private record Behind(Envelope request, long logIndex, long term) {}

    private final Proposer raft;
    private final StateView state;
    private final LinearizableReads unconfirmed;
    private final LeaseEndings endings;
    private final LongPredicate isKnown;
    private final LinearizableReads.Server server;
    private final MemoryAccount account = new MemoryAccount(Runtime.getRuntime().maxMemory() / HEAP_FRACTION);
    private final RequestQueue<Behind> behind = new RequestQueue<>(account, Behind::request);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final LeaseKeepAliveRequestDecoder keepAlive = new LeaseKeepAliveRequestDecoder();

    /**
     * @param isKnown whether the leader has a timer for a lease
     * @param server takes over the keep-alives that leave this queue
     */
    public KeepAliveQueue(
            ReplicatedLog log,
            StateView state,
            long firstRequestId,
            LongPredicate isKnown,
            LinearizableReads.Server server) {
        raft = log.proposer();
        this.state = state;
        unconfirmed = new LinearizableReads(firstRequestId);
        endings = new LeaseEndings(log);
        this.isKnown = isKnown;
        this.server = server;
    }

    long leaseId(Envelope request) {
        return keepAlive
                .wrapAndApplyHeader(request.buffer(), request.offset(), header)
                .leaseId();
    }

    /** The memory of all keep-alives that wait for log entries. */
    MemoryAccount account() {
        return account;
    }

    /** The queue of those that wait for their read index. */
    public LinearizableReads unconfirmed() {
        return unconfirmed;
    }

    /** Whether a keep-alive that arrived before this time still waits. */
    public boolean hasOlderThan(long timeNs) {
        Envelope oldest = behind.isEmpty() ? unconfirmed.oldest() : behind.peek().request;
        return oldest != null && oldest.arrivedBefore(timeNs);
    }

    public int doWork() {
        int workCount = 0;
        for (; !behind.isEmpty(); workCount++) {
            Behind first = behind.peek();
            if (first.logIndex <= state.machine().appliedIndex()) {
                server.serve(behind.poll().request);
            } else if (!raft.isLeader() || raft.term() != first.term) {
                server.drop(behind.poll().request);
            } else {
                break;
            }
        }
        return workCount + unconfirmed.serve(Long.MAX_VALUE, this);
    }

    /** Takes a confirmed keep-alive. The commit index is at least its read index. */
    @Override
    public int serve(Envelope request) {
        long appliedIndex = state.machine().appliedIndex();
        long commitIndex = raft.commitIndex();
        long leaseId = leaseId(request);
        if (appliedIndex >= commitIndex
                || LeaseRequests.isConfirmation(request)
                || (isKnown.test(leaseId) && !endings.mayAffect(leaseId, appliedIndex, commitIndex))) {
            return server.serve(request);
        }
        if (!behind.offer(new Behind(request, commitIndex, raft.term()))) {
            server.expire(request);
        }
        return 1;
    }

    @Override
    public void drop(Envelope request) {
        server.drop(request);
    }

    @Override
    public void expire(Envelope request) {
        server.expire(request);
    }

    public int expire(long nowNs) {
        int workCount = unconfirmed.expire(nowNs - Envelope.TIMEOUT_NS, server);
        for (; behind.hasExpired(nowNs); workCount++) {
            server.expire(behind.poll().request);
        }
        return workCount;
    }

    public void dropAll() {
        unconfirmed.dropAll(server);
        while (!behind.isEmpty()) {
            server.drop(behind.poll().request);
        }
    }
}
