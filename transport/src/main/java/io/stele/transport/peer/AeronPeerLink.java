package io.stele.transport.peer;

import io.aeron.Image;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.status.PublicationErrorFrame;
import io.stele.transport.SendResult;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * The peer port over UDP.
 *
 * <p>Every pair of members has a stream for each lane and direction; who it is from is
 * said in every frame, so the port, the sender's address and the order of joining mean nothing. The media driver runs
 * within {@link #poll} and {@link #flush}, on the polling thread, unless it is told to have one of its own.
 *
 * <p>With https peer URLs the frames are encrypted: see {@link PeerKeys} and {@link KeyExchange}. Aeron's own headers
 * and control frames are not. Forging them can stall streams and use up memory, but not deliver or reveal a frame.
 *
 * <p>Nothing is launched before there is a peer.
 */
public final class AeronPeerLink implements PeerLink {
    private static final int URGENT_TERM_LENGTH = 256 * 1024;
    private static final int BULK_TERM_LENGTH = 4 * 1024 * 1024;
    /** Part of the wire protocol. */
    private static final String CLONE = "another process is this member";

    private static final int ABSENCES_MAX = 64; // what finds no room shows again
    private static final long CARE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** For what nobody tells of: that there is room to send again, that a packet was lost, that a host is gone. */
    private static final long LOOK_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private static final long LAUNCH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private record Peer(PeerRoute route, PeerKeys keys, KeyRenewal renewal) {}

    private final PeerLinkContext context;
    private final PeerCounters counters = new PeerCounters();
    private final RefusalLog refusalLog;
    private final FrameSealer sealer;
    private final FrameGate gate;
    private final PeerSessions sessions;
    private final FrameEncrypter encrypter = new FrameEncrypter();
    private final FrameAuthenticator authenticator;
    private final KeyExchange keyExchange;
    private final PeerListeners listeners;
    private final SocketReads reads = new SocketReads();
    private final BufferBacking backing = new BufferBacking(this::onError);
    private final Long2ObjectHashMap<Peer> peers = new Long2ObjectHashMap<>();
    private final List<Peer> inOrder = new ArrayList<>();
    private final ManyToOneConcurrentArrayQueue<InetSocketAddress> absences =
            new ManyToOneConcurrentArrayQueue<>(ABSENCES_MAX);
    private PeerDriver driver;
    private final LongArrayList takenForClone = new LongArrayList();
    private PeerHandler handler;
    private Image speaking;
    private RuntimeException failure; // of the handler, in this poll
    private long nowNs;
    private long nextCareNs;
    private long nextLookNs;
    private long nextLaunchNs;
    private int streamsOpened;

    /**
     * By place, the number of an attempt that has opened nothing yet. The driver keeps the socket that it opened for
     * it, and would keep another one for each further number.
     */
    private final Map<InetSocketAddress, Integer> unusedAttempts = new HashMap<>();

    private boolean isOwnUrlSecure;
    private boolean wasLaunched;
    private boolean isWatched; // somebody says when packets come: known from the first time
    private boolean hasArrivals;
    private boolean hasUnflushed;
    private boolean isClosed;

    public AeronPeerLink(PeerLinkContext context) {
        this.context = context;
        refusalLog = new RefusalLog(context.log, context.clock);
        sealer = new FrameSealer(context.identity);
        gate = new FrameGate(context.identity, context.frameLengthMax, counters, refusalLog, new Doorstep());
        sessions = new PeerSessions(context.identity, BULK_TERM_LENGTH);
        authenticator = new FrameAuthenticator(gate, this::keysOf);
        keyExchange = new KeyExchange(context.identity, context.clock, context.dialer::isRevoked);
        listeners = new PeerListeners(context.listen, this::onPiece, this::onError);
        listeners.advertise(context.advertise);
        nextCareNs = context.clock.nanoTime();
        nextLookNs = nextCareNs;
    }

    /** To be served on the https peer ports. */
    public KeyExchange keyExchange() {
        return keyExchange;
    }

    @Override
    public void ownAddresses(List<PeerAddress> addresses) {
        isOwnUrlSecure = addresses.stream().anyMatch(PeerAddress::isSecure);
        listeners.advertise(addresses);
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
        if (driver == null && !wasLaunched) { // else it has died, and polling launches it again
            nextLaunchNs = nowNs + LAUNCH_INTERVAL_NS;
            launch();
        }
        if (driver != null) {
            peer.route.onTick(nowNs);
        }
    }

    private Peer register(long memberId) {
        gate.addPeer(memberId);
        PeerKeys keys = new PeerKeys(context.dialer.hasCertificate(), () -> gate.acceptedBootId(memberId));
        PeerStream[] streams = {
            new PeerStream(memberId, PeerLane.URGENT, sealer, encrypter, keys),
            new PeerStream(memberId, PeerLane.BULK, sealer, encrypter, keys)
        };
        PeerRoute route = new PeerRoute(streams, this::openStreams, context, this::onError);
        Peer peer = new Peer(route, keys, new KeyRenewal(route, keys, keyExchange, context));
        peers.put(memberId, peer);
        inOrder.add(peer);
        keyExchange.addPeer(memberId, keys);
        sessions.allow(memberIds());
        return peer;
    }

    private long[] memberIds() {
        return inOrder.stream().mapToLong(peer -> peer.route.memberId()).toArray();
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
            sessions.allow(memberIds());
            keyExchange.removePeer(memberId);
            refusalLog.removePeer(memberId);
            gate.removePeer(memberId);
        }
    }

    private void launch() {
        Map<Integer, DatagramChannel> wildcards = new HashMap<>();
        try {
            driver = PeerDriver.launch(
                    context,
                    (channel, dispatcher, status, own) -> new PeerReceiveEndpoint(
                            channel, dispatcher, status, own, wildcards, this::admit, this::watch, reads),
                    (channel, status, own) ->
                            new PeerSendEndpoint(channel, status, own, absences::offer, this::watch, reads),
                    this::onError,
                    this::onPublicationError);
            listeners.open(driver.aeron(), nowNs);
            wasLaunched = true;
        } catch (Exception e) { // also what no signature tells of, such as a disk without room
            closeDriver();
            String reason = e instanceof AeronException ? e.getMessage() : e.toString();
            throw new IllegalStateException(
                    "cannot listen for peers on " + PeerAddress.join(context.listen) + ": " + reason, e);
        }
    }

    private void closeDriver() {
        inOrder.forEach(peer -> peer.route.close());
        listeners.onDriverClosed();
        CloseHelper.close(driver);
        driver = null;
        hasUnflushed = false;
    }

    /**
     * The port 0 and a tag that is new make the driver open another socket; without them it would go on with the one
     * that it has for this address until some time after the last stream on it has ended.
     */
    private void openStreams(PeerStream[] streams, InetSocketAddress place) {
        int attempt = unusedAttempts.computeIfAbsent(place, none -> streamsOpened++);
        for (PeerStream stream : streams) {
            if (!stream.isConnected()) {
                boolean urgent = stream.lane() == PeerLane.URGENT;
                String channel = PeerDriver.channel(place)
                        .mtu(PeerDriver.datagramLength(place.getAddress(), context.pathMtu))
                        .controlEndpoint(place.getAddress() instanceof Inet6Address ? "[::]:0" : "0.0.0.0:0")
                        .tags((long) attempt, null)
                        .sessionId(sessions.outgoing(stream.receiver(), stream.lane(), attempt))
                        .termLength(urgent ? URGENT_TERM_LENGTH : BULK_TERM_LENGTH)
                        .build();
                stream.open(driver.aeron().addExclusivePublication(channel, PeerDriver.streamId(stream.lane())));
                unusedAttempts.remove(place);
                backing.onNewStream();
            }
        }
    }

    @Override
    public int poll(PeerHandler newHandler, int limit) {
        return poll(newHandler, limit, PeerLane.BULK);
    }

    @Override
    public int pollUrgent(PeerHandler newHandler, int limit) {
        return poll(newHandler, limit, PeerLane.URGENT);
    }

    private int poll(PeerHandler newHandler, int limit, PeerLane last) {
        nowNs = context.clock.nanoTime();
        if (driver == null && (isClosed || inOrder.isEmpty() || nowNs - nextLaunchNs < 0 || !launchAgain())) {
            return 0;
        }
        int workCount = 0;
        if (!isWatched || hasArrivals || hasUnflushed || nowNs - nextLookNs >= 0) {
            workCount = drive();
        }
        handler = newHandler;
        workCount += listeners.poll(last, limit);
        handler = null;
        speaking = null;
        throwFailure();
        tellTakenForClone(newHandler);
        workCount += absences.isEmpty() ? 0 : tellAbsences(newHandler);
        for (int i = 0; i < inOrder.size(); i++) {
            Peer peer = inOrder.get(i);
            if (peer.keys.hasAdded()) {
                peer.keys.update(nowNs);
            }
            int pieces = peer.route.goOn();
            hasUnflushed |= pieces > 0;
            workCount += pieces;
        }
        takeCare();
        return workCount;
    }

    /** Asks every socket for packets, which costs more than the rest of a cycle that finds none. */
    private int drive() {
        hasUnflushed = false;
        nextLookNs = nowNs + LOOK_INTERVAL_NS;
        int workCount = driver.drive(reads, false);
        hasArrivals = workCount >= PeerDriver.ROUNDS_MAX; // there may be more
        return workCount;
    }

    private Runnable watch(DatagramChannel socket) {
        Runnable end = context.sockets.watch(socket, this::onPacket);
        return () -> {
            if (socket.isOpen()) { // the driver's end closes all a second time
                end.run();
            }
        };
    }

    private void onPacket() {
        isWatched = true;
        hasArrivals = true;
    }

    @Override
    public boolean hasArrivals() {
        return hasArrivals;
    }

    private int tellAbsences(PeerHandler newHandler) {
        int count = 0;
        for (InetSocketAddress absent = absences.poll(); absent != null; absent = absences.poll()) {
            for (int i = 0; i < inOrder.size(); i++) {
                if (inOrder.get(i).route.leadsTo(absent)) {
                    newHandler.onGone(inOrder.get(i).route.memberId());
                }
            }
            count++;
        }
        return count;
    }

    private void onPiece(DirectBuffer buffer, int offset, int length, Header header) {
        if (failure != null) {
            return; // nobody may go on as if nothing had happened: lost, as on the network
        }
        speaking = (Image) header.context();
        try {
            authenticator.onPiece(buffer, offset, length, nowNs, handler);
        } catch (AeronException e) {
            onError(e); // the link's own affair: it begins anew
        } catch (RuntimeException e) {
            failure = e; // Aeron would catch it, log it and go on
        }
    }

    private void throwFailure() {
        if (failure != null) {
            RuntimeException thrown = failure;
            failure = null;
            throw thrown;
        }
    }

    /** How the gate speaks. A clone is told by closing its stream: what is sent to the member does not reach it. */
    private final class Doorstep implements FrameGate.Outlet {
        @Override
        public void send(long memberId, byte kind, long question) {
            Peer peer = peers.get(memberId);
            if (peer != null) {
                peer.route.stream(PeerLane.URGENT).sendQuestion(kind, question);
                hasUnflushed = true;
            }
        }

        @Override
        public void refuse(long memberId) {
            if (speaking != null) {
                SessionKeys keys = authenticator.delivering();
                speaking.reject(keys == null ? CLONE : CLONE + keys.peer().duplicateToken());
            }
        }
    }

    /** A peer has closed a stream of ours; in the client's conductor, on the polling thread. */
    private void onPublicationError(PublicationErrorFrame error) {
        String message = error.errorMessage();
        if (!message.startsWith(CLONE)) {
            return;
        }
        for (Peer peer : inOrder) {
            if (peer.route.isPublication(error.registrationId())
                    && peer.keys.isDuplicateToken(message.substring(CLONE.length()))) {
                takenForClone.addLong(peer.route.memberId());
            }
        }
    }

    private void tellTakenForClone(PeerHandler newHandler) {
        for (int i = 0; i < takenForClone.size(); i++) {
            newHandler.onTakenForClone(takenForClone.getLong(i));
        }
        takenForClone.clear();
    }

    /** Now and then: opens what could not be opened, follows hosts that have moved, begins anew after the driver. */
    private void takeCare() {
        if (nowNs - nextCareNs < 0) {
            return;
        }
        nextCareNs = nowNs + CARE_INTERVAL_NS;
        if (!ensureDriver()) {
            return;
        }
        for (int i = 0; i < inOrder.size(); i++) {
            inOrder.get(i).route.onTick(nowNs);
            inOrder.get(i).renewal.onTick(nowNs);
        }
        listeners.onTick(nowNs);
        if (context.inMemory) {
            backing.onTick(context.directory, inOrder.size());
        }
    }

    /** Restarts the driver if it needs that; returns whether there is one. */
    private boolean ensureDriver() {
        if (driver.isDead()) {
            context.log.accept("the peer transport stopped, or its buffers in " + context.directory
                    + " were deleted; restarting it");
        } else if (context.inMemory && context.fallbackDirectory != null && driver.isLowOnSpace()) {
            context.log.accept("shared memory is nearly full; moving the peer buffers from " + context.directory
                    + " to " + context.fallbackDirectory + " until the next start");
            context.directory(context.fallbackDirectory).inMemory(false);
        } else {
            return true;
        }
        closeDriver();
        return launchAgain();
    }

    /** What was in the way at first may have gone: without this the member would stay alone. */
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
    public int send(long memberId, PeerLane lane, DirectBuffer buffer, int offset, int length) {
        Peer peer = peers.get(memberId);
        if (isClosed || peer == null || length > context.frameLengthMax) {
            return SendResult.CLOSED;
        }
        int result = peer.route.stream(lane).send(buffer, offset, length);
        if (result == SendResult.QUEUED) {
            counters.onSent(length);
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
        return peer != null && peer.route.stream(PeerLane.BULK).isBackPressured();
    }

    @Override
    public void flush() {
        if (hasUnflushed) {
            for (int i = 0; i < inOrder.size(); i++) {
                inOrder.get(i).route.goOn();
            }
            if (isWatched) {
                hasUnflushed = false;
                hasArrivals |= driver.drive(reads, true) >= PeerDriver.ROUNDS_MAX; // there may be more to send
            } else {
                drive();
            }
        }
    }

    @Override
    public boolean isConnected(long memberId) {
        Peer peer = peers.get(memberId);
        return peer != null && peer.route.isConnected() && peer.keys.canSend();
    }

    @Override
    public boolean isHeard(long memberId) {
        Peer peer = peers.get(memberId);
        return peer != null
                && peer.keys.canSend()
                && listeners.hasStream(memberId, PeerLane.URGENT, sessions)
                && listeners.hasStream(memberId, PeerLane.BULK, sessions);
    }

    @Override
    public int frameLengthMax() {
        return context.frameLengthMax;
    }

    @Override
    public PeerCounters counters() {
        return counters;
    }

    /** Decides on a new incoming stream; on the driver's thread. */
    private boolean admit(SetupFlyweight setup, InetSocketAddress source) {
        if (sessions.isAllowed(setup.sessionId(), setup.termLength(), setup.mtuLength())) {
            listeners.refreshSoon();
            backing.onNewStream();
            return true;
        }
        counters.onRefused(PeerRefusal.UNKNOWN_STREAM);
        refusalLog.onStreamRefused(source);
        return false;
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
