package io.stele.node.request;

import io.stele.machine.request.Effect;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.RouteRule;
import io.stele.node.envelope.Envelope;
import io.stele.node.envelope.Origin;
import io.stele.node.envelope.PeerConnections;
import io.stele.node.envelope.ReplyMeter;
import io.stele.node.envelope.Responder;
import io.stele.node.envelope.Stage;
import io.stele.node.read.CallerHits;
import io.stele.node.usage.Account;
import io.stele.node.usage.Accounts;
import io.stele.node.usage.Contention;
import io.stele.node.usage.Share;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.settings.UserLimits;
import io.stele.transport.client.MemoryAccount;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Shares the node's time between accounts, and enforces their limits.
 *
 * <p>A request waits behind whatever the node has taken on before it. So while an account is {@link Contention heavy},
 * the node takes on only a window of its reads and writes, and the rest wait here in their order. The heavy accounts'
 * windows together are worth a fraction of the time that a write takes anyway. Their long reads rest between slices.
 * Lease renewals, health checks and other requests without keys never wait here.
 */
final class FairShare implements ReplyMeter {
    /** Beyond this many waiting requests of one account, further ones are refused. */
    static final int QUEUED_MAX = 16 * 1024;

    /** Heap bytes of all waiting requests. Beyond it they start early, and the node's back pressure applies. */
    private static final int BYTES_MAX = 32 * 1024 * 1024;

    private static final int RELEASED_PER_CYCLE_MAX = 512;
    private static final int WINDOW_SHARE = 2;
    private static final long LATENCY_NS_MIN = TimeUnit.MICROSECONDS.toNanos(400);
    private static final long LATENCY_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int LATENCY_WEIGHT = 64;
    /** The gateway and the kernel spend more on a slice than the node does, so a rest is several times as long. */
    private static final int REST_FACTOR = 4;

    private static final long REST_NS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    private static final class Backlog {
        private final Account account;
        private final RequestQueue<Envelope> requests;
        private final Pace pace = new Pace();
        private long startedCount;

        /** When one of the account's requests was last answered in time. */
        private long progressNs;

        Backlog(Account account, RequestQueue<Envelope> requests, long nowNs) {
            this.account = account;
            this.requests = requests;
            progressNs = nowNs;
        }
    }

    private final Accounts accounts;
    private final Billing billing;
    private final Contention contention;
    private final Responder responder;
    private final Supplier<UserLimits> limits;
    private final Consumer<Envelope> release;
    private final ArrayList<Backlog> backlogs = new ArrayList<>();
    private final MemoryAccount memory = new MemoryAccount(BYTES_MAX);
    private long cycle;
    private long latencyNs = LATENCY_NS_MIN;
    private long wakeNs;

    /** {@code release} takes over a request that has waited. */
    FairShare(
            PeerConnections connections,
            Responder responder,
            Supplier<UserLimits> limits,
            Consumer<Envelope> release,
            long nowNs) {
        accounts = new Accounts(nowNs);
        this.responder = responder;
        this.limits = limits;
        this.release = release;
        billing = new Billing(accounts, connections);
        contention = new Contention(nowNs);
        wakeNs = nowNs;
    }

    Accounts accounts() {
        return accounts;
    }

    void onCycle(long nowNs) {
        cycle++;
        accounts.onCycle(nowNs);
        contention.onCycle(nowNs);
    }

    /** True if the authorized request may proceed now; otherwise it waits here or has been failed. */
    boolean admit(Envelope request, long nowNs) {
        if (!Billing.isBilled(request) || !request.markScheduled()) {
            return true;
        }
        RequestType type = request.type();
        Account account = billing.payer(request);
        boolean isBulk = isRead(type) || type.routeRule() == RouteRule.PROPOSE;
        if (isBulk || type == RequestType.LEASE_KEEP_ALIVE) {
            contention.onActivity(account.share(), Account.cost(1, request.length(), 0), nowNs);
        }
        boolean isLimited = request.origin() == Origin.CLIENT && (isBulk || type.permission() == Permission.WATCH);
        if (isLimited && !account.admits(limits.get(), isRead(type), nowNs)) {
            responder.refuse(request, Limit.USER_RATE);
            return false;
        }
        if (!isBulk) {
            return true;
        }
        Backlog backlog = backlogOf(account);
        if ((backlog == null || backlog.requests.isEmpty()) && hasCapacity(account.share())) {
            reserve(request);
            return true;
        }
        enqueue(backlog, request, nowNs);
        return false;
    }

    /** Counts a caller's hits towards its usage and its load, and returns its account. They were under no limit. */
    Account onHits(CallerHits hits, long nowNs) {
        Account account = billing.add(hits);
        contention.onActivity(account.share(), Account.cost(hits.count(), hits.requestBytes(), 0), nowNs);
        account.share().onReplies(hits.count(), Account.cost(0, hits.replyBytes(), hits.executionNs()));
        return account;
    }

    boolean isHeavy(Account account) {
        return contention.isHeavy(account.share());
    }

    private static boolean isRead(RequestType type) {
        return type == RequestType.RANGE
                || type == RequestType.TXN
                || type == RequestType.SELECT
                || type == RequestType.LEASE_LEASES;
    }

    private Backlog backlogOf(Account account) {
        for (int i = 0; i < backlogs.size(); i++) {
            if (backlogs.get(i).account == account) {
                return backlogs.get(i);
            }
        }
        return null;
    }

    private boolean hasCapacity(Share share) {
        return !contention.isHeavy(share)
                || share.outstanding(cycle) < latencyNs / WINDOW_SHARE / contention.heavyCount();
    }

    private void reserve(Envelope request) {
        Share share = request.account().share();
        long cost = share.estimate(request.length());
        request.reserve(cost);
        share.onStarted(cost, cycle);
    }

    private void enqueue(Backlog existing, Envelope request, long nowNs) {
        Backlog backlog = existing;
        if (backlog == null) {
            backlog = new Backlog(request.account(), RequestQueue.of(memory), nowNs);
            backlogs.add(backlog);
        } else if (backlog.pace.refusesNew(request, backlog.requests.count(), nowNs)) {
            responder.refuseAsLate(request, nowNs);
            return;
        } else if (backlog.requests.count() >= QUEUED_MAX) {
            responder.refuse(request, Limit.USER_QUEUE);
            return;
        }
        backlog.requests.add(request.retain());
        while (memory.isFull() && !backlog.requests.isEmpty()) {
            startOldest(backlog, nowNs);
        }
    }

    private void startOldest(Backlog backlog, long nowNs) {
        Envelope request = backlog.requests.poll();
        if (backlog.pace.refusesOldest(request, 0, nowNs)) {
            responder.refuseAsLate(request, nowNs);
        } else if (!responder.endIfAbandoned(request)) {
            backlog.startedCount++;
            reserve(request);
            release.accept(request);
        }
    }

    /**
     * Starts the waiting requests that fit their account's window, while {@code nodeHasCapacity}, and fails those that
     * have timed out.
     */
    int doWork(BooleanSupplier nodeHasCapacity, long nowNs) {
        int workCount = 0;
        for (int i = backlogs.size() - 1; i >= 0; i--) {
            Backlog backlog = backlogs.get(i);
            for (int count = 0; count < RELEASED_PER_CYCLE_MAX && !backlog.requests.isEmpty(); count++, workCount++) {
                backlog.requests.peek().onProgress(backlog.progressNs);
                if (backlog.requests.hasExpired(nowNs)) {
                    responder.fail(backlog.requests.poll(), ApiError.TIMEOUT);
                } else if (hasCapacity(backlog.account.share()) && nodeHasCapacity.getAsBoolean()) {
                    startOldest(backlog, nowNs);
                } else {
                    break;
                }
            }
            backlog.pace.onCycle(!backlog.requests.isEmpty(), backlog.startedCount, nowNs);
            if (backlog.requests.isEmpty() && !contention.isHeavy(backlog.account.share())) {
                backlogs.remove(i);
            }
        }
        return workCount;
    }

    /** Removes a request that its client has cancelled; null if it does not wait here. */
    Envelope remove(long connectionId, long correlationId) {
        for (Backlog backlog : backlogs) {
            Envelope found = backlog.requests.remove(connectionId, correlationId);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Frees the request's part of the window: it has been executed, or waits for its client. False if it had none. */
    static boolean settle(Envelope request) {
        long cost = request.reserve(0);
        if (cost != 0) {
            request.account().share().onSettled(cost);
        }
        return cost != 0;
    }

    @Override
    public void onReply(Envelope request, long executionNs, int length, boolean isLast, long nowNs) {
        if (!Billing.isBilled(request)) {
            return;
        }
        billing.add(request, executionNs, length, isLast);
        Account account = request.account();
        Backlog backlog = settle(request) ? backlogOf(account) : null;
        if (backlog != null && !request.isExpired(nowNs)) {
            backlog.progressNs = nowNs;
        }
        long cost = Account.cost(0, length, executionNs);
        account.share().onReply(cost);
        if (isRead(request.type())) {
            account.onRead(length, nowNs);
        }
        if (!isLast) {
            contention.onActivity(account.share(), 0, nowNs);
            if (contention.isHeavy(account.share())) {
                account.share().rest(Math.min(REST_NS_MAX, cost * REST_FACTOR * contention.heavyCount()), nowNs);
            }
        }
        long waitedNs = request.stageNs(Stage.FSYNC) + request.stageNs(Stage.REPLICATION);
        if (waitedNs > 0 && request.type().effect() != Effect.NONE) {
            latencyNs += (Math.max(LATENCY_NS_MIN, Math.min(LATENCY_NS_MAX, waitedNs)) - latencyNs) / LATENCY_WEIGHT;
        }
    }

    /** Whether the next slice of a long read has to wait, for the sake of others or for its account's limit. */
    boolean mustRest(Envelope read, long nowNs) {
        Account account = read.account();
        long delayNs = account == null ? 0 : Math.max(account.share().restNs(nowNs), account.readDelayNs(nowNs));
        if (delayNs > 0 && (wakeNs - nowNs <= 0 || delayNs < wakeNs - nowNs)) {
            wakeNs = nowNs + delayNs;
        }
        return delayNs > 0;
    }

    /** Time until a rest ends; 0 if there is none. */
    long delayNs(long nowNs) {
        return Math.max(0, wakeNs - nowNs);
    }
}
