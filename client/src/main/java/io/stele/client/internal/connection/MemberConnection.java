package io.stele.client.internal.connection;

import io.stele.client.Outcome;
import io.stele.client.ReplyHandler;
import io.stele.client.SteleException;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.codec.ReadFlags;
import io.stele.client.internal.codec.ReplyFields;
import io.stele.client.internal.codec.RequestBody;
import io.stele.client.internal.dial.ConnectionHandler;
import io.stele.client.internal.dial.LinkConnection;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.request.Timeline;
import io.stele.client.internal.settings.Endpoint;
import io.stele.client.internal.value.Values;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.ProbeReplyDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerIdentity;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a server: it sends requests, and passes each reply to its handler. {@link PendingRequests} has
 * their slots, {@link RequestTimeouts} and {@link Silence} their times, and {@link UnconfirmedResults} the results that
 * wait. It may also have {@link CarriedWatches}.
 */
public final class MemberConnection implements ConnectionHandler {
    final RequestTimeouts timeouts;
    public final RawPuts rawPuts = new RawPuts(this);

    private final Connections connections;
    private final ClientCore client;

    private final Endpoint endpoint;
    private final PendingRequests pendings;
    private final Silence silence;
    private final UnconfirmedResults unconfirmed;
    private final CarriedWatches watches = new CarriedWatches(this);
    private final Runnable releaseResults = this::releaseResults;
    private final ReadFlags readFlags = new ReadFlags();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final ErrorReplyDecoder errorDecoder = new ErrorReplyDecoder();

    /** The connection and the identity are set before callers can see the connection. */
    private ServerConnection connection;

    private volatile ServerIdentity identity;
    private ConnectionToken credentials;
    private volatile @Nullable InetAddress address;
    private volatile ConnectionOwner owner;

    /** When the dial began, or its handshake last made progress. */
    private volatile long progressNs;

    /** Null unless the client may confirm the gets on this connection. */
    private @Nullable ReadConfirmer confirmer;

    /** As measured by probes; 0 before the first. */
    private volatile long roundTripNs;

    /** The highest revision in the member's replies. */
    private final AtomicLong revision = new AtomicLong();

    private final long dialledNs;
    private volatile long handshakeNs;
    private volatile boolean isAnswering;
    private volatile Runnable giveUp = () -> {};
    private long sendingNs;
    private boolean isRetired;
    private boolean isClosed;
    private volatile boolean isAbandoned;
    private boolean isTlsFailure;

    MemberConnection(Connections connections, ConnectionOwner owner, Endpoint endpoint) {
        this.connections = connections;
        client = connections.client;
        this.owner = owner;
        this.endpoint = endpoint;
        dialledNs = nanoTime();
        progressNs = dialledNs;
        pendings = new PendingRequests(client.settings.inFlightMax);
        silence = new Silence(connections.silenceLimitNs(), nanoTime());
        timeouts = new RequestTimeouts(this, pendings, silence, client.settings, connections.traffic);
        unconfirmed = new UnconfirmedResults(this, client.arrays);
    }

    public ConnectionOwner owner() {
        return owner;
    }

    void handOver(ConnectionOwner next) {
        owner = next;
    }

    /** How long it took to open the connection. */
    long handshakeNs() {
        return handshakeNs;
    }

    /** Whether the host has accepted the connection, although the handshake may not have ended. */
    boolean isAccepted() {
        return progressNs != dialledNs;
    }

    /** Whether the server has sent a part of its handshake, and so is not paused. */
    boolean isAnswering() {
        return isAnswering;
    }

    long progressNs() {
        return progressNs;
    }

    @Override
    public void onDialling(Runnable task) {
        giveUp = task;
    }

    /** Ends the handshake if that is possible. Otherwise the owner still learns that the connection has opened. */
    void giveUpDial() {
        giveUp.run();
    }

    @Override
    public void onHandshakeProgress(boolean isReceived) {
        if (isReceived) {
            isAnswering = true;
        }
        progressNs = nanoTime();
    }

    /** Whether writes are pending whose replies are still expected. */
    boolean hasWrites() {
        return pendings.hasWrites() && !isAbandoned;
    }

    /** Whether nothing has arrived since the owner was told of an unanswered ping. */
    boolean isUnanswered() {
        return silence.isUnanswered();
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** The chosen address of the endpoint's name; null if it has no name. */
    public @Nullable InetAddress address() {
        return address;
    }

    @Override
    public InetAddress chooseAddress(List<InetAddress> addresses) {
        address = connections.endpoints.choose(endpoint, addresses);
        return address;
    }

    ServerIdentity identity() {
        return identity;
    }

    /** Whether the request is within the server's frame limit. */
    boolean fits(Request call) {
        return call.body.length() <= identity.frameLengthMax();
    }

    void confirmReadsWith(ReadConfirmer value) {
        confirmer = value;
    }

    boolean hasConfirmer() {
        return confirmer != null;
    }

    ReadConfirmer confirmer() {
        return Objects.requireNonNull(confirmer);
    }

    long roundTripNs() {
        return roundTripNs;
    }

    long revision() {
        return revision.get();
    }

    /** The time until a missing answer of this member is noticed: a round trip, and then a sweep. */
    long detourNs() {
        return roundTripNs + RequestTimeouts.SWEEP_INTERVAL_NS;
    }

    public boolean isEtcd() {
        return LinkConnection.isEtcd(connection);
    }

    @Override
    public boolean carriesRequests() {
        return true;
    }

    @Override
    public boolean carriesStreams() {
        return client.isForStreams() || client.settings.directCallbacks;
    }

    private long nanoTime() {
        return client.settings.scheduler.nanoTime();
    }

    // ---- any thread

    /** Sends an encoded request under a new correlation ID. Returns a {@link SendResult}. */
    public int send(DirectBuffer request, int offset, int length, boolean isWrite, ReplyHandler handler, long token) {
        if (length > identity.frameLengthMax()) {
            throw new IllegalArgumentException("a request of " + length + " bytes exceeds the server's limit");
        }
        request.boundsCheck(offset, length);
        if (length < MessageHeaderEncoder.ENCODED_LENGTH + Long.BYTES) {
            throw new IllegalArgumentException("a request of " + length + " bytes has no correlation ID");
        }
        return sendValid(request, offset, length, isWrite, handler, token);
    }

    /** Likewise for a request that the client has encoded itself. */
    int sendValid(DirectBuffer request, int offset, int length, boolean isWrite, ReplyHandler handler, long token) {
        return send(request, offset, length, pendings.take(isWrite, false, handler, token), null);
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
        call.attempts.begin(identity, client.authenticator().token());
        Pending pending = pendings.take(body.isWrite(), call.is(Trait.PRIORITY), call, 0);
        if (pending == null) {
            return SendResult.BACK_PRESSURED;
        }
        pending.probeNumber = probeNumber;
        pending.needsVerdict = needsVerdict;
        pending.patienceNs = patienceNs;
        if (body.isPointRead() && !body.isSerializable()) { // an earlier attempt may have had the other form
            synchronized (readFlags) {
                readFlags.confirmedByClient(body.frame, needsVerdict);
            }
        }
        return send(body.frame, 0, body.length(), pending, call.traceParent());
    }

    int sendProbe(DirectBuffer request, ReplyHandler handler, long token) {
        return send(request, 0, request.capacity(), pendings.takeForProbe(handler, token), null);
    }

    /** Sends the connection's own question, such as the leader lookup. Only one can be pending. */
    int sendReserved(DirectBuffer request, ReplyHandler handler) {
        return send(request, 0, request.capacity(), pendings.takeReserved(handler), null);
    }

    private int send(
            DirectBuffer request, int offset, int length, @Nullable Pending pending, @Nullable TraceParent parent) {
        if (pending == null) {
            return SendResult.BACK_PRESSURED;
        }
        int result = credentials.present();
        pending.authToken = credentials.presented();
        pending.length = length;
        try {
            if (result == SendResult.QUEUED) {
                result = transmit(request, offset, length, pending, parent);
            }
        } catch (OutOfMemoryError e) { // no buffer for a long request until others have been sent
            result = SendResult.BACK_PRESSURED;
        }
        if (result != SendResult.QUEUED) {
            pendings.release(pending);
        }
        return result;
    }

    /** The connection's own questions have no caller, and so leave its timeout as it is. */
    private int transmit(DirectBuffer request, int offset, int length, Pending pending, @Nullable TraceParent parent) {
        if (pending.isProbe() || pending.kind == Pending.Kind.RESERVED) {
            return connection.send(request, offset, length, pending.correlationId);
        }
        long timeoutNs = client.settings.requestTimeoutNs;
        long spentNs = 0;
        if (pending.handler instanceof Request call) {
            long nowNs = nanoTime();
            timeoutNs = Math.max(0, call.toldTimeoutNs(nowNs));
            spentNs = timeoutNs == Long.MAX_VALUE ? 0 : call.deadline.spentNs(nowNs);
        }
        return parent == null
                ? connection.send(request, offset, length, pending.correlationId, timeoutNs, spentNs)
                : connection.send(request, offset, length, pending.correlationId, timeoutNs, spentNs, parent);
    }

    /** Sends a request of a {@link WatchLink}. The timeout of the connection's last call must not apply to it. */
    int sendForWatches(DirectBuffer request, int offset, int length, long correlationId) {
        int result = credentials.present();
        return result == SendResult.QUEUED
                ? connection.send(request, offset, length, correlationId, Long.MAX_VALUE, 0)
                : result;
    }

    /** The link learns whether this connection carries it. */
    public void attach(WatchLink link) {
        connection.execute(() -> {
            if (isRetired || isClosed) {
                link.onClosed("the requests have left " + endpoint);
            } else {
                watches.attach(link);
            }
        });
    }

    void detach(WatchLink link) {
        connection.execute(() -> {
            watches.detach(link);
            closeIfUnused();
        });
    }

    public boolean hasRequests() {
        return pendings.hasRequests();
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

    /** Stops taking requests, and closes the connection after the last pending reply, once its watches have moved. */
    void retire() {
        connection.schedule(this::retireNow, 0);
    }

    /** Likewise, but first fails the requests that can safely be retried elsewhere. */
    void abandonSoon() {
        connection.execute(this::abandon);
    }

    // ---- network thread

    private void retireNow() {
        isRetired = true;
        closeIfUnused();
    }

    private void closeIfUnused() {
        if (isRetired && pendings.sentCount() == 0 && watches.isEmpty()) {
            connection.close();
        }
    }

    boolean isRetired() {
        return isRetired;
    }

    boolean isWritable() {
        return connection.isWritable();
    }

    /** Fails the requests that can safely be retried elsewhere, and keeps waiting for the rest. */
    void abandon() {
        isAbandoned = true;
        watches.endAll("no answer in time from " + endpoint);
        List<Pending> used = pendings.used();
        for (int i = 0; i < used.size(); i++) {
            Pending pending = used.get(i);
            if (pending.isSent
                    && (pending.isProbe()
                            || pending.kind == Pending.Kind.RESERVED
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
    @Initializer
    public void onConnected(ServerConnection value, ServerIdentity server) {
        handshakeNs = nanoTime() - dialledNs;
        connection = value;
        identity = server;
        credentials = new ConnectionToken(client.authenticator(), value);
        owner.opened(this);
    }

    @Override
    public void onTimeline(ServerIdentity server) {
        identity = server;
        owner.onTimeline(this);
        watches.onTimeline(server);
    }

    @Override
    public void onSending(long nowNs) {
        sendingNs = nowNs;
    }

    @Override
    public void onSent(long correlationId) {
        if (CarriedWatches.owns(correlationId)) {
            return;
        }
        Pending pending = Objects.requireNonNull(pendings.slot(correlationId));
        assert pending.correlationId == correlationId;
        pendings.onSent(pending, sendingNs);
        if (confirmer != null) {
            confirmer.onSent(pending);
        }
        timeouts.onSent(pending, sendingNs);
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        long correlationId = ReplySplitter.correlationId(buffer, offset);
        int templateId = RequestFrame.templateId(buffer, offset);
        if (CarriedWatches.owns(correlationId, templateId)) {
            silence.onFrame(templateId == WatchEventsDecoder.TEMPLATE_ID); // replies may be queued behind events
            watches.onFrame(correlationId, buffer, offset, length);
            return;
        }
        timeouts.onReceived(length);
        owner.onTerm(this, ReplyFields.term(buffer, offset));
        if (ReplyFields.revision(buffer, offset) > revision.get()) {
            revision.lazySet(ReplyFields.revision(buffer, offset));
        }
        Pending pending = pendings.slot(correlationId);
        silence.onFrame(pending != null && showsLife(pending));
        if (pending == null || pending.correlationId != correlationId || !pending.isSent) {
            return; // no request has had this ID, or it has timed out or was abandoned
        }
        if (templateId == ProbeReplyDecoder.TEMPLATE_ID) {
            onRoundTrip(Math.max(1, nanoTime() - pending.sentNs));
        }
        if (!(pending.handler instanceof Request call) || accepts(pending, call, buffer, offset, length)) {
            deliver(pending, buffer, offset, length);
        }
    }

    /** A member's I/O threads answer probes even while it hangs, so they do not show that it serves requests. */
    private boolean showsLife(Pending answered) {
        return answered.isProbe()
                ? owner.isAuxiliary() && !pendings.hasRequests()
                : answered.kind != Pending.Kind.RESERVED;
    }

    /** Queues and pauses only ever lengthen a sample, so the estimate falls at once and rises slowly. */
    private void onRoundTrip(long sampleNs) {
        long knownNs = roundTripNs;
        roundTripNs = knownNs == 0 ? sampleNs : Math.min(sampleNs, knownNs + (sampleNs - knownNs) / 8);
    }

    /** Returns false if the frame is dropped instead, or has to wait for a verdict. */
    private boolean accepts(Pending pending, Request call, DirectBuffer buffer, int offset, int length) {
        boolean isError = ReplyFields.isError(buffer, offset);
        if (isError && owner.isAuxiliary()) {
            revision.set(0); // it gets no further get before its next answer to a probe
            fail(pending, ErrorCode.UNAVAILABLE, "a read failed at " + endpoint);
            return false;
        }
        if (isTooOld(call, buffer, offset)) {
            verifyTimeline();
            timeouts.reportIfLate(pending, nanoTime());
            owner.onSuspect(this);
            done(pending);
            call.onFailure(0, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, Timeline.BEHIND);
            return false;
        }
        boolean isPartial = ReplySplitter.isPartial(buffer, offset);
        if (!isError && !call.tryCharge(length)) {
            if (isPartial) {
                timeouts.restart(pending); // the next attempt needs the whole length
            } else {
                cancel(pending);
                call.onReplyDropped(ReplyFields.revision(buffer, offset));
            }
            return false;
        }
        return pending.probeNumber == 0 || isPartial || unconfirmed.stands(pending, buffer, offset, length);
    }

    private void releaseResults() {
        unconfirmed.release();
        client.onRepliesRead();
    }

    void deliver(Pending pending, DirectBuffer buffer, int offset, int length) {
        ReplyHandler handler = Objects.requireNonNull(pending.handler);
        long token = pending.token;
        long correlationId = pending.correlationId;
        boolean isRaw = !pending.isProbe() && !(handler instanceof Request);
        if (ReplyFields.isError(buffer, offset)) {
            deliverError(pending, isRaw, buffer, offset);
            return;
        }
        if (isRaw) {
            client.timeline().onRevision(identity, ReplyFields.revision(buffer, offset));
        }
        if (pending.isWrite()) {
            timeouts.onWritten();
        }
        boolean isPartial = ReplySplitter.isPartial(buffer, offset);
        if (!isPartial) {
            done(pending);
        }
        handler.onReply(token, buffer, offset, length);
        if (isPartial && pending.correlationId == correlationId) {
            timeouts.restart(pending); // the handler's time does not count against the server
        }
    }

    private void deliverError(Pending pending, boolean isRaw, DirectBuffer buffer, int offset) {
        ReplyHandler handler = Objects.requireNonNull(pending.handler);
        long token = pending.token;
        errorDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        ErrorCode code = errorDecoder.code();
        Outcome outcome = pending.isWrite() ? ReplyFields.outcomeOfWrite(errorDecoder) : Outcome.NOT_APPLIED;
        boolean isOverloaded = errorDecoder.flags().more();
        boolean isBehind = errorDecoder.flags().learner();
        boolean isCompacted = errorDecoder.flags().previous();
        boolean hasSucceeded = errorDecoder.flags().succeeded();
        long writtenAt = ReplyFields.revision(buffer, offset);
        String text = errorDecoder.text();

        if (outcome == Outcome.APPLIED && handler instanceof Request call) {
            call.onRevision(writtenAt);
        } else if (outcome == Outcome.APPLIED) {
            client.timeline().onRevision(identity, writtenAt);
        }
        ApiError error = ErrorTexts.etcdError(text);
        if (isBehind) {
            owner.onBehind(this);
        } else if (code == ErrorCode.UNAVAILABLE) {
            timeouts.reportIfLate(pending, nanoTime());
            owner.onSuspect(this);
        } else if (error == ApiError.NOT_LEADER || error == ApiError.NOT_FOR_LEARNER) {
            owner.onWrongMember(this);
        } else if (isRaw && client.authenticator().canRecover(pending.authToken, text)) {
            // Raw requests are not retried, but later ones need a valid token.
            var unused = client.authenticator().refresh(pending.authToken);
        }
        done(pending);
        if (isOverloaded && handler instanceof Request call) { // a retry would add to the load, and overtake writes
            call.refuse(code, SteleException.Reason.TOO_MANY_REQUESTS, text);
        } else if (isCompacted && handler instanceof Request call) {
            call.failAfterRun(Values.resultCompacted(outcome, hasSucceeded, writtenAt));
        } else if (outcome == Outcome.APPLIED && handler instanceof Request call) {
            call.failAfterRun(code, text);
        } else {
            handler.onFailure(token, code, outcome, text);
        }
    }

    /** etcd is exempt, because its gRPC proxy answers from a cache, with the revision of the cached reply. */
    private boolean isTooOld(Request call, DirectBuffer reply, int offset) {
        return call.isTooOld(reply, offset)
                && !isEtcd()
                && (!ReplyFields.isError(reply, offset)
                        || errorDecoder
                                        .wrapAndApplyHeader(reply, offset, headerDecoder)
                                        .code()
                                == ErrorCode.OUT_OF_RANGE);
    }

    /** etcd sends a long result as one message, so the arrival of its bytes stands for that of chunks. */
    @Override
    public void onReceiving(long correlationId) {
        heard();
        Pending pending = pendings.slot(correlationId);
        if (pending != null && pending.correlationId == correlationId && pending.isSent) {
            timeouts.restart(pending);
        }
    }

    @Override
    public void verifyTimeline() {
        client.timeline().verify();
    }

    @Override
    public void onBusy() {
        silence.onFrame(true);
    }

    @Override
    public void onRepliesRead() {
        if (silence.endRead()) {
            heard();
        }
        watches.onRead();
        client.onRepliesRead();
    }

    /** Records that the server is responsive. */
    void heard() {
        silence.onHeard(nanoTime());
    }

    @Override
    public void onUnsent(long correlationId) {
        if (CarriedWatches.owns(correlationId)) {
            return;
        }
        Pending pending = Objects.requireNonNull(pendings.slot(correlationId));
        ReplyHandler handler = Objects.requireNonNull(pending.handler);
        long token = pending.token;
        pendings.release(pending);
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
        isClosed = true;
        watches.endAll(text);
        List<Pending> used = pendings.used();
        for (int i = 0; i < used.size(); i++) {
            if (used.get(i).isSent) {
                fail(used.get(i), ErrorCode.UNAVAILABLE, "connection lost: " + text);
            }
        }
    }

    /** Whether the request still waits in the link to etcd, which has seen nothing of it. */
    boolean isHeld(Pending pending) {
        return connection instanceof LinkConnection linked && linked.isHeld(pending.correlationId);
    }

    void fail(Pending pending, ErrorCode code, String text) {
        ReplyHandler handler = Objects.requireNonNull(pending.handler);
        long token = pending.token;
        Outcome outcome = pending.isWrite() && !isHeld(pending) ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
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

    private void done(Pending pending) {
        unconfirmed.forget(pending);
        pendings.release(pending);
        closeIfUnused();
    }
}
