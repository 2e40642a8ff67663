package io.stele.node.request;

import io.stele.consensus.Proposer;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Trait;
import io.stele.machine.request.WaitQueue;
import io.stele.node.auth.AccessControl;
import io.stele.node.diagnostics.Diagnostics;
import io.stele.node.diagnostics.NodeCounters;
import io.stele.node.diagnostics.Reports;
import io.stele.node.lease.KeepAliveQueue;
import io.stele.node.lease.LeaseKeeper;
import io.stele.node.lease.LeaseRequests;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.Peers;
import io.stele.node.platform.CycleTime;
import io.stele.node.platform.Wakeable;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.InternalRequests;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.ReadBarrier;
import io.stele.node.queue.RequestObserver;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.queue.UsageMeter;
import io.stele.node.read.HitReader;
import io.stele.node.read.IoThreadReads;
import io.stele.node.read.LinearizableReads;
import io.stele.node.read.LongReplies;
import io.stele.node.read.ReplicaLag;
import io.stele.node.read.ViewPublisher;
import io.stele.node.recovery.ServedTimeline;
import io.stele.node.recovery.TimelineCheck;
import io.stele.node.recovery.TimelineRequests;
import io.stele.node.state.StateView;
import io.stele.node.write.Completions;
import io.stele.node.write.ForwardedRequests;
import io.stele.node.write.HeldRequests;
import io.stele.node.write.MemberRequests;
import io.stele.node.write.Proposals;
import io.stele.node.write.QuotaGuard;
import io.stele.node.write.WritePath;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.MemberOperation;
import io.stele.storage.file.StorageException;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.port.Caller;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Owns the client link and every request until its reply. All entry paths end in {@link #submit(Envelope)}:
 *
 * <pre>
 *   envelope → validate → authenticate and authorize → rate limits → route
 *       read:   execute, locally or after a read index
 *       write:  forward to the leader, or check the quota → fair queue → WAL → commit → authorize → apply → reply
 * </pre>
 *
 * <p>Once a caller's read has taken that path, the I/O threads answer its hits: see {@link IoThreadReads}.
 */
public final class RequestPipeline implements InternalRequests, AutoCloseable {
    /** Requests polled in one cycle; bounds how long the other phases wait. */
    private static final int REQUESTS_PER_CYCLE = 512;

    private final ClientLink clients;
    private final Runnable flushClients;
    private final StateView state;
    private final CycleTime time;
    private final Proposer raft;
    private final Diagnostics diagnostics;
    private final NodeCounters counters;

    private final Responder responder;
    private final ClientHandler ingress = new Ingress();
    private long polledNs;

    // Admission
    private final ReplicaLag replica;
    private final CatchUp catchUp;
    private final Admission admission;
    private final AccessControl access;
    private final UsageMeter usage;

    // Reads
    private final LinearizableReads reads;

    /** Reads whose client confirms the leadership itself. Their read index is this member's commit index. */
    private final LinearizableReads committedReads = new LinearizableReads(0);

    private final LinearizableReads.Server readServer = new ReadServer();
    private final LongReplies longReplies;
    private final ViewPublisher views;
    private final IoThreadReads ioThreads;

    // Writes
    private final WritePath writes;
    private final HeldRequests held;
    private final Proposals proposals;
    private final ForwardedRequests forwarded;
    private final MemberRequests members;
    private final FeatureGate gate;

    // Leases and watches
    private final LeaseKeeper leaseKeeper;
    private final KeepAliveQueue keepAlives;
    private final LongPredicate hasKeepAliveFromBefore;
    private final LeaseRequests leases;
    private final WatchRequests watches;

    private final Handlers handlers;

    public RequestPipeline(
            ClientLink clients,
            StateView state,
            CycleTime time,
            NodeConfig config,
            ReplicatedLog log,
            Peers peers,
            Diagnostics diagnostics,
            TimelineCheck timelineCheck) {
        this.clients = clients;
        flushClients = clients::flush;
        this.state = state;
        this.time = time;
        raft = log.proposer();
        this.diagnostics = diagnostics;
        counters = diagnostics.counters();

        // 1. What every step is built from.
        PeerConnections connections = new PeerConnections(clients, peers, time);
        RequestObserver observer = diagnostics.requestObserver(connections);
        responder = new Responder(connections, raft, state, config.frameLengthMax(), time.source(), observer);
        var context = new PipelineContext(config, log, state, peers, time, connections, responder, this::submit);

        // 2. Admission: whether this member serves the request, its user, and the account that pays.
        ServedTimeline timeline = new ServedTimeline(clients::reportTimeline, log, state);
        replica = new ReplicaLag(config, raft, state, new ReadBarrier(responder, context.submit()), time.source());
        catchUp = new CatchUp(context, timeline::onCaughtUp);
        admission = new Admission(context, replica, catchUp);
        access = new AccessControl(context, clients::onAuthenticated);
        usage = new UsageMeter(connections, responder, access::limits, time.nanoTime());
        responder.meter(usage);

        // 3. Reads, on this thread and on the I/O threads.
        reads = new LinearizableReads(config.bootId());
        longReplies = new LongReplies(context, usage::mustRest);
        views = new ViewPublisher(log, state, admission::servesAsFollower, timeline::update);
        ioThreads = new IoThreadReads(context, readerContext(config), access, usage, diagnostics);

        // 4. Writes.
        writes = new WritePath(context, longReplies, replica, counters, clients::holdBack, this::onArrival);
        held = writes.held();
        proposals = writes.proposals();
        forwarded = writes.forwarded();
        members = writes.members();
        gate = new FeatureGate(context, writes.heldChanges());

        // 5. Leases and watches.
        leaseKeeper = new LeaseKeeper(config, raft, state, this, time);
        keepAlives = new KeepAliveQueue(log, state, config.bootId() ^ Long.MIN_VALUE, leaseKeeper::knows, readServer);
        hasKeepAliveFromBefore = keepAlives::hasOlderThan;
        leases = new LeaseRequests(context, leaseKeeper, keepAlives, counters);
        watches = new WatchRequests(context, replica);

        // 6. The handlers of all that does not go through the log. Only then may other threads see the pipeline.
        handlers = handlers(context, new TimelineRequests(timelineCheck, responder));
        clients.readOnIoThreads(ioThreads);
    }

    private Handlers handlers(PipelineContext context, TimelineRequests timelineRequests) {
        var shared = new Handlers.Shared(
                watches,
                leases,
                members,
                reads,
                committedReads,
                held,
                writes.heldChanges(),
                access,
                usage,
                longReplies,
                timelineRequests);
        Reports reports = diagnostics.reports(responder, watches.hub(), writes::pendingCount, replica::isBehind);
        return new Handlers(context, shared, reports, counters);
    }

    private HitReader.Context readerContext(NodeConfig config) {
        return new HitReader.Context(
                raft.memberId(),
                views,
                reads.tickets(),
                time.source(),
                time.quota().shareNs(),
                config.electionTimeoutNs());
    }

    public ViewPublisher views() {
        return views;
    }

    /** Moves password and signature checks to threads. A node that runs without threads never calls it. */
    public void startThreads(Wakeable node) {
        access.startThreads(node);
    }

    // The path of a request

    /** Takes over a new request of a client or a follower. */
    private void onArrival(Envelope request) {
        diagnostics.onArrival(request);
        submit(request);
    }

    /** Takes over an envelope. A request that had to wait for a leader is submitted, and checked, again. */
    private void submit(Envelope request) {
        assert request.isOpen() : "a request was submitted after its reply";
        assert request.availableLength() == request.length() : "only the head of a submitted request is left";
        if (catchUp.holds(request, time.nanoTime())) {
            return;
        }
        try {
            ApiError refusal = admission.refusal(request);
            if (refusal != null) {
                access.onRefused(request, time.nanoTime());
                admission.refuse(request, refusal);
            } else if (access.admit(request, time.nanoTime())) {
                request.dropUnusedToken();
                if (usage.admit(request, time.nanoTime())) {
                    routeIfSupported(request);
                }
            }
        } catch (StorageException e) {
            throw failOnDamage(request, e);
        }
    }

    private void routeIfSupported(Envelope request) {
        if (gate.allows(request)) {
            route(request, time.nanoTime());
        } else {
            gate.holdOrFail(request, time.nanoTime());
        }
    }

    @Override
    public void submit(DirectBuffer request, int length) {
        submit(responder.openInternal(request, length, time.nanoTime()));
    }

    @Override
    public boolean tryPropose(DirectBuffer buffer, int length) {
        Envelope request = responder.openInternal(buffer, length, time.nanoTime());
        boolean isProposed =
                admission.unavailability(request) == null && gate.allows(request) && proposals.tryPropose(request);
        responder.release(request, isProposed ? ErrorCode.OK : ErrorCode.UNAVAILABLE);
        return isProposed;
    }

    /** Any thread. */
    public void inviteMember(String peerUrls) {
        members.invite(MemberOperation.ADD_AUTO_PROMOTED, peerUrls);
    }

    /** Any thread. */
    public void inviteReplica(String peerUrls) {
        members.invite(MemberOperation.ADD_REPLICA, peerUrls);
    }

    private void route(Envelope request, long nowNs) {
        assert request.isOpen() : "a request was routed after its reply";
        assert request.origin() == Origin.INTERNAL
                        || request.origin() == Origin.FORWARDED
                        || request.type().permission() == Permission.PUBLIC
                        || request.wasAuthorized()
                : "a client's " + request.type() + " was routed without authorization";
        Route route = admission.route(request);
        if (route != Route.PROPOSE && request.type().has(Trait.INDEXED)) {
            ioThreads.onAdmitted(request, nowNs);
        } else if (request.type() == RequestType.FOLLOW) {
            admission.onFollowRequest(request);
        }
        switch (route) {
            case LOCAL -> {
                if (!admission.awaitsCommit(request)) {
                    request.enter(Stage.APPLY, nowNs);
                    execute(request, nowNs);
                } else if (!committedReads.add(request, nowNs)) {
                    responder.fail(request, ApiError.TOO_MANY_REQUESTS);
                }
            }
            case READ_INDEX -> awaitReadIndex(request, nowNs);
            case LEADER_READ_INDEX -> {
                if (raft.isLeader()) {
                    awaitReadIndex(request, nowNs);
                } else {
                    forward(request, nowNs);
                }
            }
            case PROPOSE -> {
                if (request.isLate(nowNs)) {
                    responder.refuseAsLate(request, nowNs);
                } else if (raft.isLeader()) {
                    proposals.propose(request, nowNs);
                } else if (proposals.exceedsOwnQuota(request)) {
                    responder.fail(request, ApiError.NO_SPACE);
                } else {
                    forward(request, nowNs);
                }
            }
            case RECONFIGURE -> reconfigure(request, nowNs);
        }
    }

    private int execute(Envelope request, long nowNs) {
        assert !state.isFenced() || admission.isServedDespiteCorruption(request)
                : "a fenced member is about to serve " + request.type();
        if (request.type().has(Trait.REPORTS_USAGE)) {
            ioThreads.beforeReport();
        }
        return handlers.execute(request, nowNs);
    }

    private void awaitReadIndex(Envelope request, long nowNs) {
        if (request.type().queue() == WaitQueue.KEEP_ALIVES) {
            leases.onKeepAliveArrived(request, nowNs);
        } else if (!reads.add(request, nowNs)) {
            responder.fail(request, ApiError.TOO_MANY_REQUESTS);
        }
    }

    private void reconfigure(Envelope request, long nowNs) {
        members.anticipateUpdate(request, nowNs);
        if (!raft.isLeader()) {
            forward(request, nowNs);
        } else if (!members.change(request, nowNs)) {
            writes.heldChanges().hold(request, ApiError.NO_LEADER, nowNs);
        }
    }

    private void forward(Envelope request, long nowNs) {
        assert !raft.isLeader() : "a leader is about to forward " + request.type();
        if (request.origin() == Origin.FORWARDED) {
            forwarded.sendBack(request);
            return;
        }
        ApiError error = held.isAheadOf(request) && request.type().queue().keepsOrder()
                ? ApiError.TOO_MANY_REQUESTS
                : forwarded.forward(request, nowNs);
        if (error == ApiError.TOO_MANY_REQUESTS) {
            held.holdBackPressured(request, nowNs);
        } else if (error != null) {
            held.hold(request, error, nowNs);
        }
    }

    /** A damaged page interrupted the request while no queue held it. */
    private StorageException failOnDamage(Envelope request, StorageException damage) {
        if (request.isOpen()) {
            responder.fail(request, ApiError.UNHEALTHY);
        }
        return damage;
    }

    // The duty cycle, in order

    /** Polls clients. The writes of those with too large a backlog wait there. */
    public int poll(long nowNs) {
        usage.accounts().onCycle(nowNs);
        writes.holdBackWriters();
        polledNs = nowNs;
        clients.requireAuthentication(state.machine().auth().isEnabled());
        return clients.poll(ingress, REQUESTS_PER_CYCLE);
    }

    /** Whether the disk, the quota or a physical compaction waits for the space of compacted versions. */
    public boolean needsSpace() {
        return writes.spaceDemand().isAnyOpen();
    }

    /** Resubmits waiting requests, and requests one read index for this cycle's linearizable reads. */
    public int dispatch(long nowNs) {
        int workCount = catchUp.doWork(nowNs) + writes.resubmit(REQUESTS_PER_CYCLE, nowNs);
        workCount += access.doWork(nowNs) + leases.doWork(nowNs);
        ioThreads.collectHalfFull();
        ioThreads.removeOldPermits(nowNs);
        if (committedReads.wantsClosing()) {
            committedReads.onConfirmed(committedReads.closeBatch(nowNs), raft.commitIndex(), nowNs);
            workCount++;
        }
        return workCount + requestReadIndex(reads, nowNs) + requestReadIndex(keepAlives.unconfirmed(), nowNs);
    }

    private int requestReadIndex(LinearizableReads queue, long nowNs) {
        if (!queue.wantsClosing()) {
            return 0;
        }
        raft.requestRead(queue.closeBatch(nowNs));
        return 1;
    }

    /** Acts on what was applied: lease timers, watch events, finished compactions and membership changes. */
    public int afterApply(boolean isNodeBusy, long nowNs) {
        int workCount = writes.afterApply(nowNs)
                + leaseKeeper.doWork(polledNs, hasKeepAliveFromBefore)
                + watches.deliver(isNodeBusy, nowNs);
        return workCount + (state.isFenced() ? 0 : members.doWork(this, nowNs));
    }

    /** Serves confirmed reads, or their first slices. */
    public int serve(long nowNs) {
        return keepAlives.doWork()
                + reads.serve(state.machine().appliedIndex(), readServer)
                + committedReads.serve(state.machine().appliedIndex(), readServer)
                + ioThreads.wakeReaders(false)
                + forwarded.doWork(nowNs)
                + responder.retry();
    }

    /** Sends the replies that their connections had no room for. */
    public int retryReplies() {
        return responder.retry();
    }

    /** Serves deferred reads, and slices of long reads and of unsynced watchers. */
    public int continueReads(boolean isNodeBusy, long nowNs) {
        int workCount = handlers.doWork(nowNs);
        return workCount + watches.catchUp(isNodeBusy || workCount > 0, nowNs);
    }

    /** Times requests out. Call after {@link #serve}: after a pause, results and deadlines arrive together. */
    public int expire(long nowNs) {
        access.onTick(nowNs);
        ioThreads.onTick(nowNs);
        longReplies.giveWay(writes.spaceDemand(), nowNs);
        return writes.expire(nowNs)
                + reads.expire(nowNs - Envelope.TIMEOUT_NS, readServer)
                + committedReads.expire(nowNs - Envelope.TIMEOUT_NS, readServer)
                + ioThreads.wakeReaders(true)
                + keepAlives.expire(nowNs)
                + leases.expire(nowNs)
                + replica.onTick(nowNs);
    }

    public void flush() {
        clients.reportLeader(raft.leaderId());
        clients.reportAnsweredWrites(held.answeredCount());
        watches.flush(flushClients);
    }

    // Events from the log, the peers and the state store

    public Completions completions() {
        return writes.completions();
    }

    public void onReadIndex(long requestId, long readIndex, long nowNs) {
        queueOf(requestId).onConfirmed(requestId, readIndex, nowNs);
    }

    public void onReadIndexFailed(long requestId) {
        queueOf(requestId).onDropped(requestId, readServer);
    }

    private LinearizableReads queueOf(long requestId) {
        return reads.hasIssued(requestId) ? reads : keepAlives.unconfirmed();
    }

    public void onForwardedRequest(long memberId, DirectBuffer frame, int offset, int length, long nowNs) {
        forwarded.onRequest(memberId, frame, offset, length, nowNs);
    }

    public void onForwardedReply(long memberId, DirectBuffer frame, int offset, int length, long nowNs) {
        forwarded.onReply(memberId, frame, offset, length, nowNs);
    }

    public void onPeerStopped(long memberId) {
        forwarded.onPeerStopped(memberId);
    }

    public void beforeSnapshotInstall() {
        handlers.abortScans();
    }

    public void afterSnapshotInstall() {
        views.publishState();
        writes.completions().onSnapshotInstalled(state.machine().appliedIndex());
        watches.onStateReplaced();
    }

    public void onFenced() {
        handlers.abortScans();
        reads.dropAll(readServer);
        committedReads.dropAll(readServer);
        keepAlives.dropAll();
    }

    // Status

    public QuotaGuard quota() {
        return proposals.quota();
    }

    /**
     * Whether this former leader follows its successor, and has not yet answered or returned all requests that it
     * accepted.
     */
    public boolean hasRequestsOfEarlierTerm() {
        return !raft.isLeader() && raft.leaderId() != 0 && (writes.pendingCount() > 0 || forwarded.isReturning());
    }

    /** Whether a client waits for an entry to be applied here, or has read lately and would notice a stale state. */
    public boolean servesClients() {
        return responder.hasOpenRequest()
                || reads.waitingCount() > 0
                || watches.hub().watchCount() > 0
                || ioThreads.hasReadLately(time.nanoTime());
    }

    /** See {@link CatchUp}. */
    public boolean hasCaughtUp() {
        return catchUp.isDone();
    }

    /** See {@link CatchUp#lacksState}. */
    public boolean lacksState() {
        return catchUp.lacksState();
    }

    /** See {@link ReplicaLag#currentAsOfNs}. */
    public OptionalLong currentAsOfNs() {
        return replica.currentAsOfNs();
    }

    /** See {@link ReplicaLag}. */
    public boolean isBehind() {
        return replica.isBehind();
    }

    public int openScanCount() {
        return handlers.openScanCount();
    }

    public long sharedWatchStepCount() {
        return watches.hub().sharedStepCount();
    }

    public int parkedReadCount() {
        return handlers.parkedReadCount();
    }

    /** Time until batched watch events or the next slice of a resting read are due; 0 if there are none. */
    public long nextOutputDelayNs() {
        long watchNs = watches.restingNs();
        long readNs = usage.delayNs(time.nanoTime());
        return watchNs == 0 || readNs == 0 ? watchNs + readNs : Math.min(watchNs, readNs);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(access, clients);
    }

    private final class Ingress implements ClientHandler {
        @Override
        public void onConnected(long connectionId) {
            counters.onConnected();
        }

        @Override
        public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
            Caller caller = clients.caller();
            Origin origin = caller.isPeerPort() ? Origin.PEER_PORT : Origin.CLIENT;
            Envelope request = responder.open(origin, connectionId, buffer, offset, length, time.nanoTime());
            access.onArrival(
                    request.from(caller, clients.receivedNs()).callerWaits(clients.timeoutNs(), clients.spentNs()));
            onArrival(request);
        }

        @Override
        public void onDisconnected(long connectionId) {
            counters.onDisconnected();
            admission.onDisconnected(connectionId);
            handlers.onDisconnected(connectionId);
            responder.onDisconnected(connectionId);
        }
    }

    private final class ReadServer implements LinearizableReads.Server {
        @Override
        public int serve(Envelope request) {
            try {
                return access.confirm(request) ? execute(request, time.nanoTime()) : 1;
            } catch (StorageException e) {
                throw failOnDamage(request, e);
            }
        }

        @Override
        public void drop(Envelope request) {
            counters.onReadIndexFailed();
            if (LeaseRequests.isConfirmation(request)) {
                leases.onConfirmationFailed(request);
            } else {
                held.hold(request, ApiError.LEADER_CHANGED, time.nanoTime());
            }
        }

        @Override
        public void expire(Envelope request) {
            counters.onReadIndexFailed();
            if (LeaseRequests.isConfirmation(request)) {
                leases.onConfirmationFailed(request);
            } else if (request.type().queue() == WaitQueue.KEEP_ALIVES) {
                leases.failKeepAlive(request, ApiError.TIMEOUT);
            } else {
                responder.fail(request, ApiError.TIMEOUT);
            }
        }
    }
}
