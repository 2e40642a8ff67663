package io.stele.transport.peer;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.aeron.status.PublicationErrorFrame;
import io.stele.protocol.SendResult;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;

/**
 * The peer link on Aeron UDP.
 *
 * <p>Each pair of members has one stream per {@link StreamKind} and direction. Every frame names its sender, so source
 * addresses and the order of joining do not matter. The media driver runs inside {@link #poll} and {@link #flush}, on
 * the polling thread, unless it has a {@link PeerThread}.
 *
 * <p>With https peer URLs the {@link DatagramLayer} encrypts the streams and authenticates Aeron's replies: see {@link
 * PeerKeys} and {@link KeyExchange}.
 *
 * <p>The driver is launched only when the first peer is added, unless {@link PeerLinkContext#listensAlone} is set.
 */
public final class AeronPeerLink implements PeerLink {
    /** Part of the wire protocol. */
    private static final String CLONE = "another process is this member";

    private static final long CARE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LAUNCH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** How often the link checks that the driver's files still exist. */
    private static final long FILES_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** The driver runs after about this many polled bytes, to tell their senders that the window has moved. */
    private static final int UNREPORTED_BYTES_MAX = 64 * 1024;

    private record Peer(PeerRoute route, PeerKeys keys, KeyRenewal renewal, DatagramPeer arrivals) {}

    private record Destination(long memberId, InetSocketAddress source, InetSocketAddress address) {}

    private final PeerLinkContext context;
    private final PeerCounters counters = new PeerCounters();
    private final RefusalLog refusalLog;
    private final FrameSealer sealer;
    private final FrameGate gate;
    private final PeerSessions sessions;
    private final PieceNumberer numberer = new PieceNumberer();
    private final PieceFilter pieces;
    private final KeyExchange keyExchange;
    private final PeerListeners listeners;
    private final IncomingStreams incoming = new IncomingStreams(this::onPiece, this::isRepairable, this::reset);
    private final DatagramLayer datagrams;
    private final Consumer<InetSocketAddress> absences = this::onAbsent;
    private final BufferBacking backing;
    private final Long2ObjectHashMap<Peer> peers = new Long2ObjectHashMap<>();
    private final List<Peer> inOrder = new ArrayList<>();
    private PeerDriver driver;
    private final LongArrayList rejectedAsDuplicate = new LongArrayList();
    private final LongArrayList resetPublications = new LongArrayList();
    private PeerHandler handler;
    private Image speaking;
    private RuntimeException failure; // thrown by the handler during this poll
    private long nowNs;
    private long nextCareNs;
    private long nextLaunchNs;
    private long nextFilesCheckNs;
    private long unreportedBytes;
    private long bytesSinceSpaceCheck;
    private int streamsOpened;

    /**
     * By destination, the socket number of a failed attempt to open streams. The next attempt reuses it, because the
     * driver keeps one socket for each number.
     */
    private final Map<Destination, Integer> unusedAttempts = new HashMap<>();

    private boolean isOwnUrlSecure;
    private boolean wasLaunched;
    private boolean hasUnflushed;
    private boolean isClosed;

    public AeronPeerLink(PeerLinkContext context) {
        this.context = context;
        refusalLog = new RefusalLog(context.log, context.clock);
        sealer = new FrameSealer(context.identity);
        gate = new FrameGate(context.identity, context.frameLengthMax, counters, this::onRefused, new GateOutlet());
        sessions = new PeerSessions(context.identity);
        datagrams = new DatagramLayer(context, counters, refusalLog, sessions, this::onSetup);
        pieces = new PieceFilter(gate, this::keysOf, this::isEncryptedBy);
        keyExchange = new KeyExchange(context.identity, context.clock, context.dialer::isRevoked);
        backing = new BufferBacking(context);
        listeners = new PeerListeners(context.listen, incoming, backing::add, this::onError);
        listeners.advertise(context.advertise);
        nextCareNs = context.clock.nanoTime();
        nextFilesCheckNs = nextCareNs;
    }

    /** To be served on the https peer ports. */
    public KeyExchange keyExchange() {
        return keyExchange;
    }

    @Override
    public void ownAddresses(List<PeerAddress> addresses) {
        isOwnUrlSecure = addresses.stream().anyMatch(PeerAddress::isSecure);
        listeners.advertise(addresses);
        context.dialer.onListed(addresses);
        for (Peer peer : inOrder) {
            peer.keys.onUrls(isOwnUrlSecure, peer.route.isSecure(), context.clock.nanoTime());
        }
    }

    @Override
    public void addPeer(long memberId, PeerAddress address) {
        addPeer(memberId, "", List.of(address));
    }

    @Override
    public void addPeer(long memberId, String name, List<PeerAddress> addresses) {
        nowNs = context.clock.nanoTime();
        Peer peer = peers.containsKey(memberId) ? peers.get(memberId) : register(memberId);
        peer.route.update(name, addresses, nowNs);
        peer.keys.onUrls(isOwnUrlSecure, peer.route.isSecure(), nowNs);
        refusalLog.addPeer(memberId, peer.route.label());
        if (driver == null && !wasLaunched) { // otherwise it has died, and polling relaunches it
            nextLaunchNs = nowNs + LAUNCH_INTERVAL_NS;
            launch();
        }
        if (driver != null) {
            peer.route.onTick(nowNs);
        }
    }

    @Override
    public void onAnnounced(long memberId, List<PeerAddress> addresses) {
        Peer peer = peers.get(memberId);
        if (peer != null) {
            peer.route.onAnnounced(addresses, context.clock.nanoTime());
        }
    }

    private Peer register(long memberId) {
        gate.addPeer(memberId);
        PeerKeys keys = new PeerKeys(context.dialer.hasCertificate(), () -> gate.acceptedBootId(memberId));
        PeerStream[] streams = {
            new PeerStream(memberId, StreamKind.URGENT, sealer, numberer, keys),
            new PeerStream(memberId, StreamKind.BULK, sealer, numberer, keys)
        };
        PeerRoute route = new PeerRoute(streams, this::openStreams, context, this::onError);
        datagrams.addPeer(memberId, keys);
        Peer peer = new Peer(route, keys, new KeyRenewal(route, keys, keyExchange, context), datagrams.peer(memberId));
        peers.put(memberId, peer);
        inOrder.add(peer);
        keyExchange.addPeer(memberId, keys);
        return peer;
    }

    PeerKeys keysOf(long memberId) {
        Peer peer = peers.get(memberId);
        return peer == null ? null : peer.keys;
    }

    @Override
    public void removePeer(long memberId) {
        Peer peer = peers.remove(memberId);
        if (peer != null) {
            inOrder.remove(peer);
            peer.route.close();
            datagrams.removePeer(memberId);
            unusedAttempts.keySet().removeIf(destination -> destination.memberId == memberId);
            keyExchange.removePeer(memberId);
            refusalLog.removePeer(memberId);
            gate.removePeer(memberId);
        }
    }

    private void launch() {
        try {
            driver = PeerDriver.launch(context, datagrams, this::onError, this::onPublicationError);
            listeners.open(driver.aeron(), nowNs);
            wasLaunched = true;
        } catch (Exception e) { // Aeron also throws undeclared checked exceptions, as on a full disk
            closeDriver();
            if (e instanceof FileSystemException && canMoveToDisk()) { // another user may have taken the name
                moveToDisk("cannot use shared memory (" + e + ")");
                launch();
                return;
            }
            String reason = e instanceof AeronException ? e.getMessage() : e.toString();
            throw new IllegalStateException(
                    "cannot listen for peers on " + PeerAddress.join(context.listen) + ": " + reason, e);
        }
    }

    private void closeDriver() {
        inOrder.forEach(peer -> peer.route.close());
        listeners.onDriverClosed();
        backing.clear();
        CloseHelper.close(driver);
        driver = null;
        hasUnflushed = false;
    }

    /**
     * Port 0 and a new tag make the driver open a fresh socket. Otherwise it would reuse its socket for this address
     * until some time after the last stream on it has ended.
     */
    private void openStreams(PeerStream[] streams, InetSocketAddress place) {
        InetSocketAddress source = context.dialer.sourceFor(place.getAddress());
        Destination destination = new Destination(streams[0].receiver(), source, place);
        int attempt = unusedAttempts.computeIfAbsent(destination, none -> streamsOpened++);
        int overhead = context.dialer.hasCertificate() ? AuthenticatedDatagramDescriptor.OVERHEAD : 0;
        boolean isEncrypted = keysOf(destination.memberId).shouldEncrypt();
        for (PeerStream stream : streams) {
            if (!stream.isConnected()) {
                String channel = PeerDriver.channel(place)
                        .mtu(PeerDriver.datagramLength(context.pathMtu) - overhead)
                        .controlEndpoint(PeerTarget.endpoint(source))
                        .tags(PeerSendEndpoint.tag(attempt, isEncrypted), null)
                        .alias(Long.toString(stream.receiver()))
                        .sessionId(sessions.outgoing(stream.receiver(), stream.streamKind(), attempt))
                        .termLength(PeerDriver.termLength(stream.streamKind()))
                        .build();
                ExclusivePublication publication =
                        driver.aeron().addExclusivePublication(channel, PeerDriver.streamId(stream.streamKind()));
                stream.open(publication, isEncrypted);
                unusedAttempts.remove(destination);
                backing.add(publication);
            }
        }
    }

    @Override
    public int poll(PeerHandler newHandler, int limit) {
        return poll(newHandler, limit, StreamKind.BULK);
    }

    @Override
    public int pollUrgent(PeerHandler newHandler, int limit) {
        return poll(newHandler, limit, StreamKind.URGENT);
    }

    private int poll(PeerHandler newHandler, int limit, StreamKind last) {
        nowNs = context.clock.nanoTime();
        boolean isWanted = context.listensAlone || !inOrder.isEmpty();
        if (driver == null && (isClosed || !isWanted || nowNs - nextLaunchNs < 0 || !launchAgain())) {
            return 0;
        }
        flush();
        // A long apply polls for heartbeats long after the wait. The periodic poll covers a socket without a watch.
        int workCount = driver.poll(last == StreamKind.BULK && nowNs - nextCareNs < 0);
        driver.runner().awaitsCapacity(isAnyStreamFull()); // before this cycle tries those streams again
        handler = newHandler;
        int fragmentCount = listeners.poll(last, limit);
        workCount += fragmentCount;
        speaking = null;
        throwFailure();
        reportRejectedAsDuplicate(newHandler);
        workCount += datagrams.drainAbsences(absences);
        handler = null;
        for (int i = 0; i < inOrder.size(); i++) {
            Peer peer = inOrder.get(i);
            if (peer.keys.hasAdded()) {
                peer.keys.update(nowNs);
            }
            int sentCount = peer.route.resume();
            hasUnflushed |= sentCount > 0;
            workCount += sentCount;
        }
        unreportedBytes += (long) fragmentCount * context.pathMtu;
        hasUnflushed |= unreportedBytes >= UNREPORTED_BYTES_MAX;
        maintain();
        return workCount;
    }

    private boolean isAnyStreamFull() {
        for (int i = 0; i < inOrder.size(); i++) {
            if (inOrder.get(i).route.stream(StreamKind.BULK).isBackPressured()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long sleepNs() {
        return driver == null
                ? LAUNCH_INTERVAL_NS
                : Math.min(CARE_INTERVAL_NS, driver.runner().sleepNs());
    }

    private void onAbsent(InetSocketAddress address) {
        for (int i = 0; i < inOrder.size(); i++) {
            if (inOrder.get(i).route.leadsTo(address)) {
                handler.onPeerStopped(inOrder.get(i).route.memberId());
            }
        }
    }

    private void onRefused(PeerRefusal reason, long claimedSender, long claimedCluster) {
        refusalLog.onRefused(reason, claimedSender, claimedCluster);
        if (reason.isDamage() && speaking != null) {
            incoming.onDamaged(speaking, reason.text());
        }
    }

    /** Null if the member has been removed. */
    private DatagramPeer senderOf(Image image) {
        return datagrams.senderOf(PeerDriver.streamKind(image.subscription().streamId()), image.sessionId());
    }

    private boolean isRepairable(Image image) {
        DatagramPeer sender = senderOf(image);
        return sender != null && isConnected(sender.memberId()) && isHeard(sender.memberId());
    }

    private void reset(Image image, String damage) {
        DatagramPeer sender = senderOf(image);
        counters.onStreamReset();
        refusalLog.onReset(sender == null ? 0 : sender.memberId(), damage);
        try {
            image.reject(IncomingStreams.RESET);
        } catch (AeronException e) { // the stream has ended meanwhile
            onError(e);
        }
    }

    private void onPiece(DirectBuffer buffer, int offset, int length, Header header) {
        if (failure != null) {
            return; // after the handler has failed, further frames count as lost in the network
        }
        speaking = (Image) header.context();
        try {
            pieces.onPiece(buffer, offset, length, nowNs, handler);
        } catch (AeronException e) {
            onError(e); // an error of the link itself, which restarts the driver
        } catch (RuntimeException e) {
            failure = e; // Aeron would log it and continue
        }
    }

    private boolean isEncryptedBy(long memberId) {
        StreamKind streamKind = PeerDriver.streamKind(speaking.subscription().streamId());
        return sessions.isFrom(memberId, streamKind, speaking.sessionId())
                && !datagrams.filter().hasTakenPlaintext(speaking.sessionId());
    }

    private void throwFailure() {
        if (failure != null) {
            RuntimeException thrown = failure;
            failure = null;
            throw thrown;
        }
    }

    /**
     * Sends the gate's own messages. A duplicate process is told by closing its stream, because frames go to the
     * member's address and so never reach it.
     */
    private final class GateOutlet implements FrameGate.Outlet {
        @Override
        public void send(long memberId, byte kind, long challenge) {
            Peer peer = peers.get(memberId);
            if (peer != null) {
                if (kind == PeerFrameDescriptor.CHALLENGE) {
                    peer.route.onContested(nowNs);
                }
                peer.route.stream(StreamKind.URGENT).sendChallenge(kind, challenge);
                hasUnflushed = true;
            }
        }

        @Override
        public void refuse(long memberId) {
            if (speaking != null) {
                SessionKeys keys = pieces.delivering();
                speaking.reject(keys == null ? CLONE : CLONE + keys.peer().duplicateToken());
            }
        }
    }

    /** A peer has closed one of this member's streams. Called by Aeron's client conductor, on the polling thread. */
    private void onPublicationError(PublicationErrorFrame error) {
        String message = error.errorMessage();
        if (message.equals(IncomingStreams.RESET)) {
            resetPublications.addLong(error.registrationId());
        }
        if (!message.startsWith(CLONE)) {
            return;
        }
        for (Peer peer : inOrder) {
            if (peer.route.isPublication(error.registrationId())
                    && peer.keys.isDuplicateToken(message.substring(CLONE.length()))) {
                rejectedAsDuplicate.addLong(peer.route.memberId());
            }
        }
    }

    private void reportRejectedAsDuplicate(PeerHandler newHandler) {
        for (int i = 0; i < rejectedAsDuplicate.size(); i++) {
            newHandler.onRejectedAsDuplicate(rejectedAsDuplicate.getLong(i));
        }
        rejectedAsDuplicate.clear();
    }

    /** Periodic work: retries streams that failed to open, follows moved hosts, and relaunches a dead driver. */
    private void maintain() {
        if (nowNs - nextCareNs < 0) {
            return;
        }
        nextCareNs = nowNs + CARE_INTERVAL_NS;
        if (!ensureDriver()) {
            return;
        }
        while (!resetPublications.isEmpty()) { // not in the conductor's callback, which must not call the client
            long registrationId = resetPublications.removeAt(0);
            inOrder.forEach(peer -> peer.route.onReset(registrationId));
        }
        incoming.onTick();
        for (int i = 0; i < inOrder.size(); i++) {
            inOrder.get(i).route.onTick(nowNs);
            inOrder.get(i).renewal.onTick(nowNs);
            inOrder.get(i).arrivals.onTick();
        }
        listeners.onTick(nowNs);
        backing.onTick(inOrder.size());
    }

    /** Restarts the driver if it needs that; returns whether there is one. */
    private boolean ensureDriver() {
        boolean checksFiles = nowNs - nextFilesCheckNs >= 0;
        if (checksFiles) {
            nextFilesCheckNs = nowNs + FILES_INTERVAL_NS;
        }
        boolean isLowOnSpace = mustMoveToDisk(); // also the result for a directory that was deleted
        if ((checksFiles || isLowOnSpace || driver.aeron().isClosed()) && driver.isDead()) {
            context.log.accept("the peer transport stopped, or its buffers in " + context.directory
                    + " were deleted; restarting it");
        } else if (isLowOnSpace) {
            moveToDisk("shared memory is nearly full");
        } else {
            return true;
        }
        closeDriver();
        return launchAgain();
    }

    private boolean mayLackPages(int frameLength) {
        bytesSinceSpaceCheck += frameLength;
        return bytesSinceSpaceCheck > BufferBacking.RESERVED_FRAME_BYTES && mustMoveToDisk();
    }

    private boolean mustMoveToDisk() {
        boolean isLow = canMoveToDisk() && driver != null && driver.isLowOnSpace(context.freeBytes);
        if (!isLow) {
            bytesSinceSpaceCheck = 0;
        }
        return isLow;
    }

    private boolean canMoveToDisk() {
        return context.inMemory && context.fallbackDirectory != null;
    }

    private void moveToDisk(String cause) {
        context.log.accept(cause + "; moving the peer buffers from " + context.directory + " to "
                + context.fallbackDirectory + " until the next start");
        context.directory(context.fallbackDirectory).inMemory(false);
    }

    /** Retries a failed launch, since its cause may have gone. Otherwise the member would stay isolated. */
    private boolean launchAgain() {
        nextLaunchNs = nowNs + LAUNCH_INTERVAL_NS;
        try {
            launch();
            return true;
        } catch (IllegalStateException e) {
            context.log.accept(e.getMessage() + "; retrying");
            return false;
        }
    }

    @Override
    public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
        Peer peer = peers.get(memberId);
        if (isClosed || peer == null || length > context.frameLengthMax) {
            return SendResult.CLOSED;
        }
        int result = mayLackPages(length)
                ? SendResult.BACK_PRESSURED // until the next tick has moved the buffers
                : peer.route.stream(streamKind).send(buffer, offset, length);
        if (result == SendResult.QUEUED) {
            counters.onSent(memberId, length);
            hasUnflushed = true;
        } else if (result == SendResult.BACK_PRESSURED) {
            counters.onBackPressured();
        } else {
            counters.onSendFailure(memberId);
        }
        return result;
    }

    @Override
    public boolean isBackPressured(long memberId) {
        Peer peer = peers.get(memberId);
        return peer != null && peer.route.stream(StreamKind.BULK).isBackPressured();
    }

    @Override
    public void flush() {
        if (hasUnflushed) {
            for (int i = 0; i < inOrder.size(); i++) {
                inOrder.get(i).route.resume();
            }
            hasUnflushed = false;
            unreportedBytes = 0;
            driver.runner().flush();
        }
    }

    @Override
    public boolean isConnected(long memberId) {
        Peer peer = peers.get(memberId);
        return peer != null && peer.route.isConnected() && peer.keys.canSend();
    }

    @Override
    public boolean usesAnnouncedAddress(long memberId) {
        Peer peer = peers.get(memberId);
        return peer != null && peer.route.usesAnnouncedAddress();
    }

    @Override
    public boolean isHeard(long memberId) {
        Peer peer = peers.get(memberId);
        return peer != null
                && peer.keys.canSend()
                && peer.arrivals.silentTicks() <= context.livenessNs / CARE_INTERVAL_NS
                && listeners.hasStream(memberId, StreamKind.URGENT, sessions)
                && listeners.hasStream(memberId, StreamKind.BULK, sessions);
    }

    @Override
    public int frameLengthMax() {
        return context.frameLengthMax;
    }

    @Override
    public PeerCounters counters() {
        return counters;
    }

    /** A peer is starting a stream. Called on the driver's thread. */
    private void onSetup() {
        listeners.refreshSoon();
    }

    private void onError(Throwable error) {
        refusalLog.onError(error);
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            closeDriver();
        }
    }
}
