package io.stele.transport.peer;

import io.aeron.ChannelUriStringBuilder;
import io.aeron.FragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.aeron.status.PublicationErrorFrame;
import io.stele.transport.SendResult;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * The peer port over UDP.
 *
 * <p>Each member listens on one port. Every pair of members has a stream for each lane and direction; who it is from is
 * said in every frame, so the port, the sender's address and the order of joining mean nothing. The media driver runs
 * within {@link #poll} and {@link #flush}, on the polling thread, unless it is told to have one of its own.
 *
 * <p>Nothing is launched before there is a peer.
 */
public final class AeronPeerLink implements PeerLink {
    private static final int URGENT_TERM_LENGTH = 256 * 1024;
    private static final int BULK_TERM_LENGTH = 4 * 1024 * 1024;
    private static final int FIRST_STREAM_ID = 1;
    private static final String CLONE = "another process is this member";
    private static final int ABSENCES_MAX = 64; // what finds no room shows again
    private static final long CARE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** For what nobody tells of: that there is room to send again, that a packet was lost, that a host is gone. */
    private static final long LOOK_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private static final long LAUNCH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final PeerLinkContext context;
    private final PeerCounters counters = new PeerCounters();
    private final RefusalLog refusalLog;
    private final FrameSealer sealer;
    private final FrameGate gate;
    private final PeerSessions sessions;
    private final Long2ObjectHashMap<PeerRoute> peers = new Long2ObjectHashMap<>();
    private final List<PeerRoute> inOrder = new ArrayList<>();
    private final FragmentAssembler[] assemblers = {
        new FragmentAssembler(this::onPiece), new FragmentAssembler(this::onPiece)
    };
    private final Subscription[] subscriptions = new Subscription[2];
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
    private final Map<String, Integer> unusedAttempts = new HashMap<>();

    private boolean wasLaunched;
    private boolean isWatched; // somebody says when packets come: known from the first time
    private boolean hasArrivals;
    private boolean hasUnflushed;
    private boolean isClosed;

    public AeronPeerLink(PeerLinkContext context) {
        this.context = context;
        refusalLog = new RefusalLog(context.log);
        sealer = new FrameSealer(context.identity);
        gate = new FrameGate(context.identity, context.frameLengthMax, counters, refusalLog, new Doorstep());
        sessions = new PeerSessions(context.identity, BULK_TERM_LENGTH, this::onStreamRefused, this::watch);
        nextCareNs = System.nanoTime();
        nextLookNs = nextCareNs;
    }

    @Override
    public void addPeer(long memberId, PeerAddress address) {
        PeerRoute known = peers.get(memberId);
        if (known != null) {
            if (known.leadsTo(address)) {
                return;
            }
            forget(known);
        }
        PeerRoute peer = new PeerRoute(memberId, address, sealer, this::openStreams, context.patienceNs);
        gate.addPeer(memberId);
        peers.put(memberId, peer);
        inOrder.add(peer);
        sessions.allow(memberIds());
        if (driver == null && !wasLaunched) { // else it has died, and polling launches it again
            nextLaunchNs = System.nanoTime() + LAUNCH_INTERVAL_NS;
            launch();
        }
        if (driver != null) {
            peer.open(System.nanoTime());
        }
    }

    private long[] memberIds() {
        return inOrder.stream().mapToLong(PeerRoute::memberId).toArray();
    }

    @Override
    public void removePeer(long memberId) {
        PeerRoute peer = peers.get(memberId);
        if (peer != null) {
            forget(peer);
            gate.removePeer(memberId);
        }
    }

    private void forget(PeerRoute peer) {
        peers.remove(peer.memberId());
        inOrder.remove(peer);
        peer.close();
        sessions.allow(memberIds());
    }

    private void launch() {
        String host = new HostResolver(context.listen.host()).resolve();
        if (host == null) {
            throw new IllegalStateException("cannot listen for peers on " + context.listen + ": unknown host");
        }
        try {
            driver = PeerDriver.launch(
                    context,
                    sessions::endpoint,
                    (channel, status, own) -> new PeerSendEndpoint(channel, status, own, absences::offer, this::watch),
                    this::onError,
                    this::onPublicationError);
            for (PeerLane lane : PeerLane.values()) {
                subscriptions[lane.code()] = driver.aeron()
                        .addSubscription(
                                channel(host, context.listen.port()).build(),
                                FIRST_STREAM_ID + lane.code(),
                                null,
                                image -> assemblers[lane.code()].freeSessionBuffer(image.sessionId()));
            }
            wasLaunched = true;
        } catch (Exception e) { // also what no signature tells of, such as a disk without room
            if (driver != null) {
                driver.close();
                driver = null;
            }
            String reason = e instanceof AeronException ? e.getMessage() : e.toString();
            throw new IllegalStateException("cannot listen for peers on " + context.listen + ": " + reason, e);
        }
    }

    private static ChannelUriStringBuilder channel(String host, int port) {
        return new ChannelUriStringBuilder().media("udp").endpoint(host + ":" + port);
    }

    /**
     * The port 0 and a tag that is new make the driver open another socket; without them it would go on with the one
     * that it has for this address until some time after the last stream on it has ended.
     */
    private void openStreams(PeerStream[] streams, String host, int port) {
        String place = host + ":" + port;
        int attempt = unusedAttempts.computeIfAbsent(place, none -> streamsOpened++);
        for (PeerStream stream : streams) {
            if (!stream.isConnected()) {
                boolean urgent = stream.lane() == PeerLane.URGENT;
                String channel = channel(host, port)
                        .controlEndpoint(host.startsWith("[") ? "[::]:0" : "0.0.0.0:0")
                        .tags((long) attempt, null)
                        .sessionId(sessions.outgoing(stream.receiver(), stream.lane(), attempt))
                        .termLength(urgent ? URGENT_TERM_LENGTH : BULK_TERM_LENGTH)
                        .build();
                stream.open(driver.aeron()
                        .addExclusivePublication(
                                channel, FIRST_STREAM_ID + stream.lane().code()));
                unusedAttempts.remove(place);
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
        nowNs = System.nanoTime();
        if (driver == null && (inOrder.isEmpty() || nowNs - nextLaunchNs < 0 || !launchAgain())) {
            return 0;
        }
        int workCount = 0;
        if (!isWatched || hasArrivals || hasUnflushed || nowNs - nextLookNs >= 0) {
            workCount = drive();
        }
        handler = newHandler;
        for (int lane = 0; lane <= last.code(); lane++) {
            workCount += subscriptions[lane].poll(assemblers[lane], limit);
        }
        handler = null;
        speaking = null;
        throwFailure();
        tellTakenForClone(newHandler);
        workCount += absences.isEmpty() ? 0 : tellAbsences(newHandler);
        for (int i = 0; i < inOrder.size(); i++) {
            int pieces = inOrder.get(i).goOn();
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
        int workCount = driver.drive();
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
                if (inOrder.get(i).leadsTo(absent)) {
                    newHandler.onGone(inOrder.get(i).memberId());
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
            gate.onPiece(buffer, offset, length, nowNs, handler);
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
            PeerRoute peer = peers.get(memberId);
            if (peer != null) {
                peer.stream(PeerLane.URGENT).sendQuestion(kind, question);
                hasUnflushed = true;
            }
        }

        @Override
        public void refuse(long memberId) {
            if (speaking != null) {
                speaking.reject(CLONE);
            }
        }
    }

    /** A peer has closed a stream of ours; in the client's conductor, on the polling thread. */
    private void onPublicationError(PublicationErrorFrame error) {
        if (!CLONE.equals(error.errorMessage())) {
            return;
        }
        for (int i = 0; i < inOrder.size(); i++) {
            if (inOrder.get(i).isPublication(error.registrationId())) {
                takenForClone.addLong(inOrder.get(i).memberId());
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
        if (driver.isDead() && !relaunch()) {
            return;
        }
        for (int i = 0; i < inOrder.size(); i++) {
            inOrder.get(i).takeCare(nowNs, context.log);
        }
    }

    private boolean relaunch() {
        context.log.accept("the peer link has died and begins anew");
        inOrder.forEach(PeerRoute::close);
        driver.close();
        driver = null;
        hasUnflushed = false;
        return launchAgain();
    }

    /** What was in the way at first may have gone: without this the member would stay alone. */
    private boolean launchAgain() {
        nextLaunchNs = nowNs + LAUNCH_INTERVAL_NS;
        try {
            launch();
            return true;
        } catch (IllegalStateException e) {
            context.log.accept(e.getMessage() + "; it is tried again");
            return false;
        }
    }

    @Override
    public int send(long memberId, PeerLane lane, DirectBuffer buffer, int offset, int length) {
        PeerRoute peer = peers.get(memberId);
        if (isClosed || peer == null || length > context.frameLengthMax) {
            return SendResult.CLOSED;
        }
        int result = peer.stream(lane).send(buffer, offset, length);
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
    public void flush() {
        if (hasUnflushed) {
            drive();
        }
    }

    @Override
    public boolean isConnected(long memberId) {
        PeerRoute peer = peers.get(memberId);
        return peer != null && peer.isConnected();
    }

    @Override
    public boolean isHeard(long memberId) {
        return isHeard(memberId, PeerLane.URGENT) && isHeard(memberId, PeerLane.BULK);
    }

    /** Each stream is taken up on its own, and the other side sends nothing before it knows that ours is. */
    private boolean isHeard(long memberId, PeerLane lane) {
        Subscription subscription = subscriptions[lane.code()];
        for (int i = 0; i < subscription.imageCount(); i++) {
            if (sessions.isFrom(memberId, lane, subscription.imageAtIndex(i).sessionId())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int frameLengthMax() {
        return context.frameLengthMax;
    }

    @Override
    public PeerCounters counters() {
        return counters;
    }

    private void onStreamRefused(InetSocketAddress source) {
        counters.onRefused(PeerRefusal.UNKNOWN_STREAM);
        refusalLog.onStreamRefused(source);
    }

    private void onError(Throwable error) {
        refusalLog.onError(error);
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            inOrder.forEach(PeerRoute::close);
            if (driver != null) {
                driver.close();
            }
        }
    }
}
