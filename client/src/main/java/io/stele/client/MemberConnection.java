package io.stele.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.ClientContext.Endpoint;
import io.stele.client.Request.Trait;
import io.stele.transport.HeapBuffer;
import io.stele.transport.ReadConfirmation.Verdict;
import io.stele.transport.ReplySplitter;
import io.stele.transport.RequestFrame;
import io.stele.transport.SendResult;
import io.stele.transport.TraceParent;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.ErrorReplyDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.ProbeReplyDecoder;
import io.stele.transport.codec.PutReplyDecoder;
import io.stele.transport.codec.PutRequestEncoder;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * One connection to a server, and the requests that await its replies.
 *
 * <pre>
 *   correlationId:  | generation | slot |     a late reply to an abandoned request has an old generation and is dropped
 * </pre>
 *
 * <p>The caller takes a slot. Once the network thread has seen the request, only that thread touches the slot, so a
 * reply, a timeout and a lost connection cannot race.
 */
final class MemberConnection implements ServerHandler {
    /**
     * Further slots for lease renewals. Requests chained in callbacks retake each freed slot at once, and would
     * otherwise let a lease expire.
     */
    static final int RENEWALS_MAX = 64;

    private static final String UNCONFIRMED = "the leader changed during the read";

    private static final int PROBES_SCHEMA_VERSION_MIN = 4;
    private static final int RAW_PUT_LENGTH_MAX = 64 * 1024;
    private static final long SWEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(25);

    /** All replies have the Raft term at the same offset. */
    private static final int TERM_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.raftTermEncodingOffset();

    private static final int REVISION_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.revisionEncodingOffset();

    private static final int VARIABLE_HEADER_LENGTH = PutRequestEncoder.keyHeaderLength();

    private static final class Pending {
        long correlationId;
        long token;
        long sentNs;
        long deadlineNs;
        boolean isWrite;
        boolean isProbe;
        boolean isSent;
        boolean wasUsed;
        Authenticator.Token authToken;
        ReplyHandler handler;

        /** The number of the probe that a linearizable get follows; otherwise 0. */
        long probeNumber;

        /** Whether the result needs the {@link ReadConfirmer}'s verdict. */
        boolean needsVerdict;

        /** The last frame of such a result, while it waits for that verdict; null until the slot has needed it. */
        PooledBuffer result;

        int resultLength;

        /** How long the member may be silent before this request goes to the leader. */
        long patienceNs = Long.MAX_VALUE;

        Pending(int slot) {
            correlationId = slot;
        }
    }

    private final ConnectionSlot connectionSlot;
    private final ConnectionOwner owner;
    private final Endpoint endpoint;
    private final long timeoutNs;
    private final int inFlightMax;
    private final Pending[] pendings;
    private final int slotMask;
    private final ArrayDeque<Pending> freeSlots = new ArrayDeque<>();
    private int createdCount;
    private int requestCount;
    private int probeCount;

    /** The slots that have ever been sent. Free slots are reused first, so sweeps skip most of a large table. */
    private final List<Pending> usedSlots = new ArrayList<>();

    /** Reserved for the leader lookup, so that a saturated server can still be asked. */
    private final Pending reserved;

    /** For raw puts, whose fixed fields stay zero. Guards the two encoders. */
    private final HeapBuffer putBuffer = new HeapBuffer();

    private final PutRequestEncoder putEncoder = new PutRequestEncoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final ErrorReplyDecoder errorDecoder = new ErrorReplyDecoder();

    /** The connection and the identity are set before callers can see the connection. */
    private ServerConnection connection;

    private ServerIdentity identity;
    private ConnectionToken credentials;
    private volatile InetAddress address;

    /** Null unless this is the leader's connection, and the client confirms gets. */
    private ReadConfirmer confirmer;

    private final ReadFlags readFlags = new ReadFlags();

    /** The slots whose results wait for a verdict. */
    private final ArrayDeque<Pending> unconfirmed = new ArrayDeque<>();

    private final Runnable releaseResults = this::releaseResults;

    /** As measured by probes; 0 before the first. */
    private volatile long roundTripNs;

    /** The highest revision in the member's replies. */
    private volatile long revision;

    private final Runnable sweep = this::sweep;
    private int sentCount;
    private boolean isSweeping;

    /** When the server last replied, or when the first of the pending requests was sent. */
    private long heardNs;

    private long sendingNs;
    private long sweptNs;

    /** Silence is counted only from this time, because no reply could be read while this process was paused. */
    private long awakeNs;

    /** Whether a write has succeeded since the last sweep. */
    private boolean hasWritten;

    private boolean hasHeard;
    private boolean hasReadFrame;
    private boolean hasWaited;
    private long silenceLimitNs;
    private boolean isRetired;
    private boolean isTlsFailure;

    MemberConnection(
            ConnectionSlot connectionSlot, ConnectionOwner owner, Endpoint endpoint, int inFlightMax, long timeoutNs) {
        this.connectionSlot = connectionSlot;
        this.owner = owner;
        this.endpoint = endpoint;
        awakeNs = connectionSlot.nanoTime();
        silenceLimitNs = connectionSlot.silenceLimitNs();
        this.timeoutNs = timeoutNs;
        this.inFlightMax = inFlightMax;
        pendings = new Pending[BitUtil.findNextPositivePowerOfTwo(2 * (inFlightMax + RENEWALS_MAX) + 1)];
        slotMask = pendings.length - 1;
        reserved = newSlot();
    }

    /** The revision in a reply's header; 0 if it has none. */
    static long revision(DirectBuffer reply, int offset) {
        return reply.getLong(offset + REVISION_OFFSET, LITTLE_ENDIAN);
    }

    /** The Raft term in a reply's header. */
    static long term(DirectBuffer reply, int offset) {
        return reply.getLong(offset + TERM_OFFSET, LITTLE_ENDIAN);
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** The chosen address of the endpoint's name; null if it has no name. */
    InetAddress address() {
        return address;
    }

    @Override
    public InetAddress chooseAddress(List<InetAddress> addresses) {
        address = connectionSlot.endpoints().choose(endpoint, addresses);
        return address;
    }

    ServerIdentity identity() {
        return identity;
    }

    boolean supportsAuth() {
        return credentials.isSupported();
    }

    boolean supportsIndexes() {
        return connection.wireVersion() >= IndexFrames.SCHEMA_VERSION_MIN;
    }

    boolean supportsProbes() {
        return !isEtcd() && connection.wireVersion() >= PROBES_SCHEMA_VERSION_MIN;
    }

    /** Whether the request is within the server's frame limit. */
    boolean fits(Request call) {
        return call.body.length() <= identity.frameLengthMax();
    }

    void confirmReadsWith(ReadConfirmer value) {
        confirmer = value;
    }

    ReadConfirmer confirmer() {
        return confirmer;
    }

    long roundTripNs() {
        return roundTripNs;
    }

    long revision() {
        return revision;
    }

    /** The time until a missing answer of this member is noticed: a round trip, and then a sweep. */
    long detourNs() {
        return roundTripNs + SWEEP_INTERVAL_NS;
    }

    boolean isEtcd() {
        return LinkConnection.isEtcd(connection);
    }

    boolean carriesStreams() {
        return connectionSlot.carriesStreams();
    }

    // ---- any thread

    /** Sends an encoded request under a new correlation ID. Returns a {@link SendResult}. */
    int send(DirectBuffer request, int offset, int length, boolean isWrite, ReplyHandler handler, long token) {
        if (length > identity.frameLengthMax()) {
            throw new IllegalArgumentException("a request of " + length + " bytes exceeds the server's limit");
        }
        request.boundsCheck(offset, length);
        if (length < MessageHeaderEncoder.ENCODED_LENGTH + Long.BYTES) {
            throw new IllegalArgumentException("a request of " + length + " bytes has no correlation ID");
        }
        return send(request, offset, length, take(inFlightMax, isWrite, handler, token), null);
    }

    /** Likewise for a call, which {@link #fits}. */
    int send(Request call) {
        return send(call, 0, false, Long.MAX_VALUE);
    }

    /** Sends a linearizable get. If the client confirms it, the member reads at its own commit index. */
    int sendBehindProbe(Request get, long probeNumber, boolean isConfirmedByClient) {
        return send(get, probeNumber, isConfirmedByClient, Long.MAX_VALUE);
    }

    /** Sends a serializable get, which goes to the leader after any failure, or after a silence of this length. */
    int sendNear(Request get, long patienceNs) {
        return send(get, 0, false, patienceNs);
    }

    private int send(Request call, long probeNumber, boolean needsVerdict, long patienceNs) {
        RequestBody body = call.body;
        call.attempts.begin(identity, connectionSlot.authenticator().token());
        Pending pending;
        synchronized (this) {
            pending = take(inFlightMax + (call.is(Trait.PRIORITY) ? RENEWALS_MAX : 0), body.isWrite(), call, 0);
            if (pending == null) {
                return SendResult.BACK_PRESSURED;
            }
            pending.probeNumber = probeNumber;
            pending.needsVerdict = needsVerdict;
            pending.patienceNs = patienceNs;
            if (body.isPointRead() && !body.isSerializable()) { // an earlier attempt may have had the other form
                readFlags.confirmedByClient(body.frame, needsVerdict);
            }
        }
        return send(body.frame, 0, body.length(), pending, call.traceParent());
    }

    /** Probes and requests for a read index have as many slots again, so that they take none from the application. */
    int sendProbe(DirectBuffer request, ReplyHandler handler, long token) {
        return send(request, 0, request.capacity(), takeForProbe(handler, token), null);
    }

    /** Sends the leader lookup in the reserved slot. Only one may be pending. */
    int sendLookup(DirectBuffer request, ReplyHandler handler) {
        reserved.handler = handler;
        return send(request, 0, request.capacity(), reserved, null);
    }

    private int send(DirectBuffer request, int offset, int length, Pending pending, TraceParent parent) {
        if (pending == null) {
            return SendResult.BACK_PRESSURED;
        }
        int result = presentToken(pending);
        try {
            if (result == SendResult.QUEUED) {
                result = parent == null
                        ? connection.send(request, offset, length, pending.correlationId)
                        : connection.send(request, offset, length, pending.correlationId, parent);
            }
        } catch (OutOfMemoryError e) { // no buffer for a long request until others have been sent
            result = SendResult.BACK_PRESSURED;
        }
        if (result != SendResult.QUEUED) {
            releaseSlot(pending);
        }
        return result;
    }

    /** Sends a put without options and without allocating. */
    int put(
            DirectBuffer key,
            int keyOffset,
            int keyLength,
            DirectBuffer value,
            int valueOffset,
            int valueLength,
            ReplyHandler handler,
            long token) {
        int length = MessageHeaderEncoder.ENCODED_LENGTH
                + PutRequestEncoder.BLOCK_LENGTH
                + 2 * VARIABLE_HEADER_LENGTH
                + keyLength
                + valueLength;
        if (length > RAW_PUT_LENGTH_MAX) {
            throw new IllegalArgumentException("too long for a raw put: encode it and use send");
        }

        key.boundsCheck(keyOffset, keyLength);
        value.boundsCheck(valueOffset, valueLength);
        Pending pending = take(inFlightMax, true, handler, token);
        if (pending == null) {
            return SendResult.BACK_PRESSURED;
        }
        synchronized (putBuffer) {
            putEncoder
                    .wrapAndApplyHeader(putBuffer, 0, headerEncoder)
                    .putKey(key, keyOffset, keyLength)
                    .putValue(value, valueOffset, valueLength);
            return send(putBuffer, 0, length, pending, null);
        }
    }

    private int presentToken(Pending pending) {
        int result = credentials.present();
        pending.authToken = credentials.presented();
        return result;
    }

    private synchronized Pending take(int limit, boolean isWrite, ReplyHandler handler, long token) {
        if (requestCount >= limit) {
            return null;
        }
        requestCount++;
        return occupy(false, isWrite, handler, token);
    }

    private synchronized Pending takeForProbe(ReplyHandler handler, long token) {
        if (probeCount >= inFlightMax + RENEWALS_MAX) {
            return null;
        }
        probeCount++;
        return occupy(true, false, handler, token);
    }

    private synchronized boolean hasRequests() {
        return requestCount > 0;
    }

    private Pending occupy(boolean isProbe, boolean isWrite, ReplyHandler handler, long token) {
        Pending pending = freeSlots.isEmpty() ? newSlot() : freeSlots.pop();
        pending.isProbe = isProbe;
        pending.isWrite = isWrite;
        pending.handler = handler;
        pending.token = token;
        return pending;
    }

    private Pending newSlot() {
        pendings[createdCount] = new Pending(createdCount);
        return pendings[createdCount++];
    }

    private synchronized void releaseSlot(Pending pending) {
        pending.handler = null;
        pending.isSent = false;
        pending.probeNumber = 0;
        pending.needsVerdict = false;
        pending.patienceNs = Long.MAX_VALUE;
        pending.correlationId += pendings.length;
        if (pending == reserved) {
            return;
        }
        if (pending.isProbe) {
            probeCount--;
        } else {
            requestCount--;
        }
        freeSlots.push(pending);
    }

    void close() {
        ServerConnection current = connection;
        if (current != null) {
            current.close();
        }
    }

    void schedule(Runnable task, long delayNs) {
        connection.schedule(task, delayNs);
    }

    /** The {@link ReadConfirmer} may have a verdict on results that wait for one. */
    void releaseResultsSoon() {
        connection.execute(releaseResults);
    }

    /** Stops taking requests, and closes the connection after the last pending reply. */
    void retire() {
        connection.schedule(this::retireNow, 0);
    }

    // ---- network thread

    private void retireNow() {
        isRetired = true;
        if (sentCount == 0) {
            connection.close();
        }
    }

    /** Fails the requests that can safely be retried elsewhere, and keeps waiting for the rest. */
    void abandon() {
        for (int i = 0; i < usedSlots.size(); i++) {
            Pending pending = usedSlots.get(i);
            if (pending.isSent
                    && (pending.isProbe
                            || (pending.handler instanceof Request call && call.isRepeatable() && call.restart()))) {
                fail(pending, ErrorCode.UNAVAILABLE, "no answer in time from " + endpoint);
            }
        }
        retireNow();
    }

    @Override
    public boolean onGoodbye(String text) {
        owner.onServerStopping(this);
        return true;
    }

    @Override
    public void onConnected(ServerConnection value, ServerIdentity server) {
        connection = value;
        identity = server;
        credentials = new ConnectionToken(connectionSlot.authenticator(), value);
        owner.opened(this);
    }

    @Override
    public void onSending(long nowNs) {
        sendingNs = nowNs;
    }

    @Override
    public void onSent(long correlationId) {
        Pending pending = pendings[(int) correlationId & slotMask];
        assert pending.correlationId == correlationId;
        long nowNs = sendingNs;
        if (!pending.wasUsed) {
            pending.wasUsed = true;
            usedSlots.add(pending);
        }
        pending.isSent = true;
        pending.sentNs = nowNs;
        pending.deadlineNs = pending.handler instanceof Request call ? call.deadline.atNs() : nowNs + timeoutNs;
        if (confirmer != null && confirmer.equals(pending.handler)) {
            confirmer.onSent(pending.token);
        }
        if (sentCount++ == 0) {
            heardNs = nowNs;
        }
        if (!isSweeping) {
            isSweeping = true;
            sweptNs = nowNs;
            connection.schedule(sweep, SWEEP_INTERVAL_NS);
        }
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        hasReadFrame = true;
        owner.onTerm(this, term(buffer, offset));
        if (revision(buffer, offset) > revision) {
            revision = revision(buffer, offset);
        }
        long correlationId = ReplySplitter.correlationId(buffer, offset);
        Pending pending = pendings[(int) correlationId & slotMask];
        if (pending == null) {
            return; // no request has had this ID
        }
        // A member's I/O threads answer probes even while it hangs, so they do not show that it serves requests.
        hasHeard |= pending != reserved && (!pending.isProbe || (owner.isAuxiliary() && !hasRequests()));
        if (pending.correlationId != correlationId || !pending.isSent) {
            return; // the request has timed out or was abandoned
        }
        if (RequestFrame.templateId(buffer, offset) == ProbeReplyDecoder.TEMPLATE_ID) {
            onRoundTrip(Math.max(1, connectionSlot.nanoTime() - pending.sentNs));
        }
        if (!(pending.handler instanceof Request call) || accepts(pending, call, buffer, offset, length)) {
            deliver(pending, buffer, offset, length);
        }
    }

    /** Queues and pauses only ever lengthen a sample, so the estimate falls at once and rises slowly. */
    private void onRoundTrip(long sampleNs) {
        long knownNs = roundTripNs;
        roundTripNs = knownNs == 0 ? sampleNs : Math.min(sampleNs, knownNs + (sampleNs - knownNs) / 8);
    }

    /** Returns false if the frame is dropped instead, or has to wait for a verdict. */
    private boolean accepts(Pending pending, Request call, DirectBuffer buffer, int offset, int length) {
        boolean isError = RequestFrame.templateId(buffer, offset) == ErrorReplyDecoder.TEMPLATE_ID;
        if (isError && owner.isAuxiliary()) {
            revision = 0; // it gets no further get before its next answer to a probe
            fail(pending, ErrorCode.UNAVAILABLE, "a read failed at " + endpoint);
            return false;
        }
        if (isTooOld(call, buffer, offset)) {
            verifyTimeline();
            owner.onSuspect(this);
            done(pending);
            call.onFailure(0, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, Timeline.BEHIND);
            return false;
        }
        if (!isError && !call.tryCharge(length)) {
            if (ReplySplitter.isPartial(buffer, offset)) {
                restartTimeout(pending); // the next attempt needs the whole length
            } else {
                cancel(pending);
                call.onReplyDropped(revision(buffer, offset));
            }
            return false;
        }
        if (pending.probeNumber == 0 || ReplySplitter.isPartial(buffer, offset)) {
            return true;
        }
        if (!pending.needsVerdict) {
            confirmer.onPlainResult(pending.probeNumber);
            return true;
        }
        Verdict verdict = confirmer.verdict(pending.probeNumber); // an error may come from an old state too
        if (verdict == Verdict.VOID) {
            fail(pending, ErrorCode.UNAVAILABLE, UNCONFIRMED);
        } else if (verdict == Verdict.OPEN) {
            holdResult(pending, buffer, offset, length);
        }
        return verdict == Verdict.STANDS;
    }

    /**
     * The request keeps its slot, so it times out and fails over as if the result had not arrived. The next sweep at
     * the latest asks the leader for its quorum. From then on, the get has as much time as a put had when it was sent.
     */
    private void holdResult(Pending pending, DirectBuffer buffer, int offset, int length) {
        pending.deadlineNs += Math.max(0, sweptNs + SWEEP_INTERVAL_NS - pending.sentNs);
        if (pending.result == null) {
            pending.result = new PooledBuffer(connectionSlot.requests());
        }
        pending.result.reserve(0, length);
        pending.result.bytes.putBytes(0, buffer, offset, length);
        pending.resultLength = length;
        unconfirmed.add(pending);
    }

    private void releaseResults() {
        for (int left = unconfirmed.size(); left > 0 && !unconfirmed.isEmpty(); left--) {
            Pending pending = unconfirmed.poll();
            Verdict verdict = confirmer.verdict(pending.probeNumber);
            if (verdict == Verdict.OPEN) {
                unconfirmed.add(pending);
                continue;
            }
            int length = pending.resultLength;
            pending.resultLength = 0;
            if (verdict == Verdict.STANDS) {
                deliver(pending, pending.result.bytes, 0, length);
            } else {
                fail(pending, ErrorCode.UNAVAILABLE, UNCONFIRMED);
            }
            pending.result.release();
        }
        connectionSlot.onRepliesRead();
    }

    private void deliver(Pending pending, DirectBuffer buffer, int offset, int length) {
        ReplyHandler handler = pending.handler;
        long token = pending.token;
        long correlationId = pending.correlationId;
        boolean isRaw = !pending.isProbe && !(handler instanceof Request);
        if (RequestFrame.templateId(buffer, offset) == ErrorReplyDecoder.TEMPLATE_ID) {
            errorDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
            ErrorCode code = errorDecoder.code();
            Outcome outcome = pending.isWrite ? outcomeOfWrite(code) : Outcome.NOT_APPLIED;
            String text = errorDecoder.text();
            if (outcome == Outcome.APPLIED) {
                connectionSlot.timeline().onRevision(identity.clusterId(), revision(buffer, offset));
            }
            if (code == ErrorCode.UNAVAILABLE) {
                owner.onSuspect(this);
            } else if (isRaw && connectionSlot.authenticator().canRecover(pending.authToken, text)) {
                // Raw requests are not retried, but later ones need a valid token.
                var unused = connectionSlot.authenticator().refresh(pending.authToken);
            }
            done(pending);
            handler.onFailure(token, code, outcome, text);
            return;
        }
        if (isRaw) {
            connectionSlot.timeline().onRevision(identity.clusterId(), revision(buffer, offset));
        }
        hasWritten |= pending.isWrite;
        boolean isPartial = ReplySplitter.isPartial(buffer, offset);
        if (!isPartial) {
            done(pending);
        }
        handler.onReply(token, buffer, offset, length);
        if (isPartial && pending.correlationId == correlationId) {
            restartTimeout(pending); // the handler's time does not count against the server
        }
    }

    /** etcd is exempt, because its gRPC proxy answers from a cache, with the revision of the cached reply. */
    private boolean isTooOld(Request call, DirectBuffer reply, int offset) {
        return call.isTooOld(reply, offset)
                && !isEtcd()
                && (RequestFrame.templateId(reply, offset) != ErrorReplyDecoder.TEMPLATE_ID
                        || errorDecoder
                                        .wrapAndApplyHeader(reply, offset, headerDecoder)
                                        .code()
                                == ErrorCode.OUT_OF_RANGE);
    }

    /** etcd sends a long result as one message, so the arrival of its bytes stands for that of chunks. */
    void onReceiving(long correlationId) {
        heard();
        Pending pending = pendings[(int) correlationId & slotMask];
        if (pending != null && pending.correlationId == correlationId && pending.isSent) {
            restartTimeout(pending);
        }
    }

    void verifyTimeline() {
        connectionSlot.timeline().verify();
    }

    private void restartTimeout(Pending pending) {
        pending.deadlineNs = connectionSlot.nanoTime()
                + (pending.handler instanceof Request call && call.deadline.isOwn()
                        ? call.deadline.timeoutNs()
                        : timeoutNs);
    }

    /** Bytes without a whole frame are part of a long reply, which shows life too. */
    @Override
    public void onRepliesRead() {
        if (hasHeard || !hasReadFrame) {
            heard();
        }
        hasHeard = false;
        hasReadFrame = false;
        connectionSlot.onRepliesRead();
    }

    /** Records that the server is responsive. */
    void heard() {
        heardNs = connectionSlot.nanoTime();
    }

    /** The outcome of a write, judging by the error reply just decoded. */
    private Outcome outcomeOfWrite(ErrorCode code) {
        if (errorDecoder.flags().applied()) {
            return Outcome.APPLIED;
        }
        return errorDecoder.flags().notApplied() || isDefinite(code) ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
    }

    /** Whether this error proves that the write was not applied and never will be. */
    static boolean isDefinite(ErrorCode code) {
        return switch (code) {
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    UNAUTHENTICATED -> true;
            case OK,
                    CANCELLED,
                    UNKNOWN,
                    DEADLINE_EXCEEDED,
                    ABORTED,
                    RESOURCE_EXHAUSTED, // also returned when only the reply was too long
                    INTERNAL,
                    UNAVAILABLE,
                    DATA_LOSS,
                    SBE_UNKNOWN,
                    NULL_VAL -> false;
        };
    }

    private void done(Pending pending) {
        if (pending.resultLength > 0) {
            unconfirmed.remove(pending);
            pending.resultLength = 0;
            pending.result.release();
        }
        sentCount--;
        releaseSlot(pending);
        if (isRetired && sentCount == 0) {
            connection.close();
        }
    }

    @Override
    public void onUnsent(long correlationId) {
        Pending pending = pendings[(int) correlationId & slotMask];
        ReplyHandler handler = pending.handler;
        long token = pending.token;
        releaseSlot(pending);
        if (handler instanceof Request call) {
            call.attempts.onLost();
        }
        handler.onFailure(
                token, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "connection lost before the request was sent");
    }

    @Override
    public void onTlsFailure(String text) {
        isTlsFailure = true;
    }

    boolean isTlsFailure() {
        return isTlsFailure;
    }

    @Override
    public void onClosed(String text) {
        // Detach the connection first, so that the retries below do not pick it again.
        owner.closed(this, text);
        for (int i = 0; i < usedSlots.size(); i++) {
            Pending pending = usedSlots.get(i);
            if (pending.isSent) {
                fail(pending, ErrorCode.UNAVAILABLE, "connection lost: " + text);
            }
        }
    }

    private void sweep() {
        long nowNs = connectionSlot.nanoTime();
        boolean wasPaused = nowNs - sweptNs > 4 * SWEEP_INTERVAL_NS;
        sweptNs = nowNs;
        if (wasPaused) {
            awakeNs = nowNs
                    - silenceLimitNs / 2; // a server that stays silent is asked for the leader before any failover
        }
        if (wasPaused && !hasWaited) { // replies may be waiting unread in the socket
            hasWaited = true;
            connection.schedule(sweep, SWEEP_INTERVAL_NS);
            return;
        }
        hasWaited = false;
        if (hasWritten && isEtcd()) {
            hasWritten = false;
            restartHeldTimeouts(nowNs);
        }
        boolean isDead = false;
        long patienceNs = Long.MAX_VALUE;
        for (int i = 0; i < usedSlots.size(); i++) {
            Pending pending = usedSlots.get(i);
            if (!pending.isSent) {
                continue;
            }
            patienceNs = Math.min(patienceNs, pending.patienceNs);
            if (pending.needsVerdict) {
                confirmer.onPending(pending.probeNumber);
            }
            // A probe may wait behind long replies, as do the gets that depend on it.
            boolean mayExpire = !pending.isProbe || nowNs - heardNs > timeoutNs;
            if (mayExpire && pending.deadlineNs - nowNs < 0 && !detachCall(pending)) {
                isDead |= !isHeld(pending) && heardNs - pending.sentNs <= 0;
                fail(pending, ErrorCode.DEADLINE_EXCEEDED, Request.TIMED_OUT);
            }
        }
        if (owner.watchesSilence() && sentCount > 0) {
            checkSilence(Math.min(nowNs - heardNs, nowNs - awakeNs), patienceNs);
        } else if (!owner.watchesSilence() && !isRetired && isDead) {
            owner.leave(this); // the host may be gone, and TCP would retransmit for 15 minutes
        }
        isSweeping = sentCount > 0;
        if (isSweeping) {
            connection.schedule(sweep, SWEEP_INTERVAL_NS);
        } else if (!connection.isWritable()) {
            connection.close(); // the expired request is still unsent, and blocks all later ones
        }
    }

    /** As in the {@link CapacityQueue}, the client's timeout does not run while a request waits and others succeed. */
    private void restartHeldTimeouts(long nowNs) {
        for (Pending pending : usedSlots) {
            if (pending.isSent
                    && pending.handler instanceof Request call
                    && !call.deadline.isOwn()
                    && isHeld(pending)) {
                call.deadline.onProgress(nowNs);
                pending.deadlineNs = call.deadline.atNs();
            }
        }
    }

    private boolean isHeld(Pending pending) {
        return connection instanceof LinkConnection linked && linked.isHeld(pending.correlationId);
    }

    /**
     * Fails an overdue call that has a timeout of its own. That timeout says nothing about the server's health, so the
     * request stays pending until the client's timeout. One that is held must not be sent any more, and one
     * whose result waits for a verdict has been answered.
     */
    private boolean detachCall(Pending pending) {
        if (!(pending.handler instanceof Request call)
                || !call.deadline.isOwn()
                || isHeld(pending)
                || pending.resultLength > 0) {
            return false;
        }
        pending.handler = SteleClient.IGNORE_REPLY;
        pending.deadlineNs = pending.sentNs + timeoutNs;

        call.onFailure(
                0,
                ErrorCode.DEADLINE_EXCEEDED,
                call.body.isWrite() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                Request.TIMED_OUT);
        return true;
    }

    private void checkSilence(long silentNs, long patienceNs) {
        if (silentNs > Math.min(silenceLimitNs, patienceNs)) {
            silenceLimitNs *= 2; // in case there is no other server to fail over to
            if (isRetired) {
                abandon(); // a retired connection gets no leader lookup
            } else {
                owner.onSilent(this);
            }
        } else if (silentNs > silenceLimitNs / 2) {
            owner.onSuspect(this); // a server that is busy with a long request still answers the lookup
        }
    }

    private void fail(Pending pending, ErrorCode code, String text) {
        ReplyHandler handler = pending.handler;
        long token = pending.token;
        Outcome outcome = pending.isWrite && !isHeld(pending) ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        if (handler instanceof Request call && code == ErrorCode.UNAVAILABLE) {
            call.attempts.onLost();
        }
        cancel(pending);
        handler.onFailure(token, code, outcome, text);
    }

    /** Further frames of the reply are dropped. */
    private void cancel(Pending pending) {
        if (connection instanceof LinkConnection linked) {
            linked.cancel(pending.correlationId);
        }
        done(pending);
    }
}
