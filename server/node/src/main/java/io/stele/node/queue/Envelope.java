package io.stele.node.queue;

import io.stele.machine.auth.Principal;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.TimingsFlag;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.server.limit.LoadShedder;
import io.stele.transport.server.port.Caller;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One request, from any entry path, from its arrival until its reply.
 *
 * <p>Envelopes are pooled by the {@link Responder}. Exactly one queue or handler holds an open envelope, and it must
 * not be used after it has been completed. The request's bytes belong to the submitter: a holder that keeps the
 * envelope beyond the call uses {@link #retain} or {@link #keepHead}.
 */
public final class Envelope {
    /** How long a request waits while those ahead of it make no progress: etcd's default request timeout. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(7);

    /** Most reads fit, and are retained without allocation. */
    private static final int HEAD_LENGTH = 192;

    /** Approximate heap bytes of an envelope with its head. */
    private static final int FOOTPRINT_BYTES = 432;

    private static final int UNUSED_TOKEN_LENGTH_MAX = 64;
    private static final long NOT_AUTHORIZED = -1;
    private static final int STAGE_COUNT = Stage.values().length;

    private final UnsafeBuffer head = new UnsafeBuffer(new byte[HEAD_LENGTH]);
    private final long[] stageNs = new long[STAGE_COUNT];
    private RequestType type;
    private Origin origin;
    private Caller caller;
    private Principal principal;
    private ReplyListener listener;
    private long connectionId;
    private long correlationId;
    private int offset;
    private int length;
    private Stage stage;

    private DirectBuffer buffer;
    private int availableLength;
    private boolean ownsBuffer;
    private boolean wantsTimings;
    private long receivedNs;
    private long stageBeganNs;
    private long arrivedNs;
    private long expiresNs;
    private long callerTimeoutNs;
    private long callerSpentNs;
    private long authorizedIndex;
    private Account account;
    private Account addressAccount;
    private long addressHash;
    private long placeInLog;
    private double txnCost;
    private boolean isValidated;
    private TraceParent parentSpan;
    private TraceParent span;

    /** Begins a request that arrived at {@code nowNs}. */
    public Envelope open(Origin from, long connection, DirectBuffer request, int at, int requestLength, long nowNs) {
        assert !isOpen();
        type = RequestType.of(request, at);
        origin = from;
        caller = Caller.ANONYMOUS;
        principal = from == Origin.INTERNAL ? Principal.INTERNAL : Principal.ANONYMOUS;
        authorizedIndex = NOT_AUTHORIZED;
        connectionId = connection;
        account = null;
        addressAccount = null;
        addressHash = 0;
        txnCost = 0;
        isValidated = false;
        correlationId = ReplySplitter.correlationId(request, at);
        buffer = request;
        offset = at;
        length = requestLength;
        availableLength = requestLength;
        ownsBuffer = false;
        wantsTimings = TimingsFlag.isSet(request, at);
        Arrays.fill(stageNs, 0);
        stage = Stage.QUEUE;
        receivedNs = nowNs;
        stageBeganNs = nowNs;
        arrivedNs = nowNs;
        expiresNs = nowNs + TIMEOUT_NS;
        callerTimeoutNs = 0;
        callerSpentNs = 0;
        return this;
    }

    /** Sets the client's credentials, and the time at which the transport read the request (0 if unknown). */
    public Envelope from(Caller client, long readNs) {
        parentSpan = client.trace();
        caller = client.withTrace(null); // queues keep a caller's requests in order, whatever their traces
        if (readNs != 0) {
            receivedNs = readNs;
            stageBeganNs = readNs;
        }
        return this;
    }

    /**
     * Queues do not count a token's bytes, so a long one that proved nothing is replaced. The replacement is invalid
     * rather than empty: a resubmitted request must not fall back to the client certificate.
     */
    public void dropUnusedToken() {
        if (!principal.isUser() && caller.token().length() > UNUSED_TOKEN_LENGTH_MAX) {
            caller = caller.withToken("invalid");
        }
    }

    /** Sets the span of the follower that has forwarded the request. */
    public void parentSpan(TraceParent value) {
        parentSpan = value;
    }

    /** The caller's span, or null. */
    public TraceParent parentSpan() {
        return parentSpan;
    }

    public void span(TraceParent value) {
        span = value;
    }

    /** The request's own span; null unless it is sampled. */
    public TraceParent span() {
        return span;
    }

    /** Records that the request's bytes are valid in any state, so that a resubmission need not check them again. */
    public void markValidated() {
        isValidated = true;
    }

    public boolean isValidated() {
        return isValidated;
    }

    /** Sets the result of authentication. */
    public void authenticated(Principal value) {
        principal = value;
        authorizedIndex = NOT_AUTHORIZED;
    }

    /** Records that the state at this applied index allows the request. */
    public void authorizedAt(long appliedIndex) {
        authorizedIndex = appliedIndex;
    }

    public boolean wasAuthorized() {
        return authorizedIndex != NOT_AUTHORIZED;
    }

    public boolean isAuthorizedAt(long appliedIndex) {
        return authorizedIndex == appliedIndex;
    }

    /** Sets the account that is charged for the request, and that of its address; they are the same without a user. */
    public void chargeTo(Account payer, Account ofAddress) {
        account = payer;
        addressAccount = ofAddress;
    }

    /** Null until {@link #chargeTo}. */
    public Account account() {
        return account;
    }

    public Account addressAccount() {
        return addressAccount;
    }

    /** Sets what stands for the client's address in a forwarded request. It is 0 if the follower has not told it. */
    public void addressHash(long value) {
        addressHash = value;
    }

    public long addressHash() {
        return addressHash;
    }

    /** Sets the number of unapplied entries up to and including this request's. */
    public void placeInLog(long count) {
        placeInLog = count;
    }

    public long placeInLog() {
        return placeInLog;
    }

    /** Sets the estimated work of a proposed transaction, as a part of what one may take. */
    public void txnCost(double value) {
        txnCost = value;
    }

    public double txnCost() {
        return txnCost;
    }

    public Envelope listener(ReplyListener value) {
        listener = value;
        return this;
    }

    public boolean isOpen() {
        return buffer != null;
    }

    /** Whether it may be kept beyond the call that submitted it. */
    public boolean isRetained() {
        return isOpen() && ownsBuffer;
    }

    /** The row of the request table; null if there is none. */
    public RequestType type() {
        return type;
    }

    /** Whether it gets no reply of its own, not even an error. */
    public boolean isOneWay() {
        return type != null && !type.isAnswered();
    }

    public Origin origin() {
        return origin;
    }

    public Caller caller() {
        return caller;
    }

    public Principal principal() {
        return principal;
    }

    public long connectionId() {
        return connectionId;
    }

    public long correlationId() {
        return correlationId;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    public Stage stage() {
        return stage;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    /** Bytes of the request that {@link #buffer} holds: all of them, except after {@link #keepHead}. */
    public int availableLength() {
        return availableLength;
    }

    public boolean is(long connection, long correlation) {
        return connectionId == connection && correlationId == correlation;
    }

    public boolean isExpired(long nowNs) {
        return nowNs - expiresNs >= 0;
    }

    /** A request ahead of this one was answered at that time, so the {@link #TIMEOUT_NS} begins again. */
    public void onProgress(long progressNs) {
        if (progressNs + TIMEOUT_NS - expiresNs > 0) {
            expiresNs = progressNs + TIMEOUT_NS;
        }
    }

    public boolean arrivedBefore(long timeNs) {
        return arrivedNs - timeNs < 0;
    }

    /**
     * Whether it keeps the cluster or a lease alive, or is an operator's. Such a request waits behind no other reads
     * and writes, and is carried out however late.
     */
    public boolean isUrgent() {
        Permission permission = type.permission();
        return origin == Origin.INTERNAL
                || permission == Permission.INTERNAL
                || permission == Permission.LEASE_KEEP_ALIVE
                || permission == Permission.ROOT
                || permission == Permission.ALARM
                || caller.isProbe();
    }

    /**
     * Sets how long after its arrival the caller waits, or 0 without a limit, and how long it had waited before. That
     * decides only whether it is begun.
     */
    public Envelope callerWaits(long timeoutNs, long spentNs) {
        callerTimeoutNs = timeoutNs == 0 ? 0 : timeoutNs + Math.min(spentNs, Long.MAX_VALUE - timeoutNs);
        callerSpentNs = callerTimeoutNs - timeoutNs;
        return this;
    }

    /** Whether its caller has told its timeout, and the request may be refused for that. */
    public boolean hasDeadline() {
        return callerTimeoutNs != 0 && !isUrgent();
    }

    public long callerTimeoutNs() {
        return callerTimeoutNs;
    }

    /** How much longer a caller with a timeout waits. */
    public long remainingNs(long nowNs) {
        return callerTimeoutNs - callerSpentNs - (nowNs - receivedNs);
    }

    /** Whether it must not be begun, because it has no time left or was shed. */
    public boolean isLate(long nowNs) {
        return (remainingNs(nowNs) <= 0 && hasDeadline()) || isShed(nowNs);
    }

    /** Whether its account's queue has {@linkplain LoadShedder shed} it. */
    public boolean isShed(long nowNs) {
        return account != null
                && account.shedder().hasShed(callerTimeoutNs, remainingNs(nowNs), nowNs)
                && hasDeadline();
    }

    /** Its time was up, or its caller gave up, while it waited for its turn. */
    public void onMissed(long nowNs) {
        if (account != null && hasDeadline() && !isShed(nowNs)) {
            account.shedder().onMissed(callerTimeoutNs, remainingNs(nowNs), nowNs);
        }
    }

    /** Copies the request, so that it can be executed later. */
    public Envelope retain() {
        assert availableLength == length : "the request was dropped";
        if (!ownsBuffer) {
            copyTo(length <= HEAD_LENGTH ? head : LongBuffer.allocate(length), length);
        }
        return this;
    }

    /** Keeps only the beginning of a request that was proposed or forwarded: its flags, and its key for the log. */
    public Envelope keepHead() {
        if (!ownsBuffer || availableLength > HEAD_LENGTH) {
            copyTo(head, Math.min(length, HEAD_LENGTH));
        }
        return this;
    }

    /** Undoes {@link #keepHead} with a copy of the request's {@link #length} bytes, which belongs to the caller. */
    public Envelope restore(DirectBuffer request, int at) {
        buffer = request;
        offset = at;
        availableLength = length;
        ownsBuffer = false;
        isValidated = false;
        return this;
    }

    /** Heap bytes while it is retained; queues are bounded by their sum. */
    public int footprint() {
        return FOOTPRINT_BYTES + (length > HEAD_LENGTH ? length : 0);
    }

    /** Ends the current stage. Cycle time may lag behind an earlier clock reading, so time is kept from going back. */
    public void enter(Stage next, long nowNs) {
        long elapsedNs = Math.max(0, nowNs - stageBeganNs);
        stageNs[stage.index()] += elapsedNs;
        stageBeganNs += elapsedNs;
        stage = next;
    }

    /** Counts time of the current stage as that of another one. */
    public void reassign(Stage to, long durationNs) {
        stageNs[to.index()] += durationNs;
        stageBeganNs += durationNs;
    }

    public long stageNs(Stage of) {
        return stageNs[of.index()];
    }

    /** The sum of the stages that have ended. */
    public long totalNs() {
        return stageBeganNs - receivedNs;
    }

    boolean wantsTimings() {
        return wantsTimings;
    }

    /** Calls the listener, if there is one; only the first call counts. */
    void notifyListener(ErrorCode outcome, DirectBuffer reply, int replyOffset) {
        ReplyListener notified = listener;
        if (notified != null) {
            listener = null;
            notified.onReply(this, outcome, reply, replyOffset);
        }
    }

    void close() {
        caller = Caller.ANONYMOUS;
        buffer = null;
        parentSpan = null;
        span = null;
    }

    private void copyTo(UnsafeBuffer target, int count) {
        target.putBytes(0, buffer, offset, count);
        buffer = target;
        offset = 0;
        availableLength = count;
        ownsBuffer = true;
    }
}
