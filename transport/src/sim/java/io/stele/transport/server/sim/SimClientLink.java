package io.stele.transport.server.sim;

import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.LentValues;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.port.Caller;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory client link without threads, clock or randomness, so only the order of calls decides what happens.
 * Requests can be polled as soon as they are sent, and replies received after {@link #flush}. A cut connection loses
 * the frames in flight in both directions.
 *
 * <p>Each poll begins with a turn of the simulated I/O thread. {@link #runIoThread} gives it one at any other moment.
 */
public final class SimClientLink implements ClientLink {
    private static final int FRAME_LENGTH_MAX = 4 * 1024 * 1024;

    private record Event(
            Kind kind,
            SimClient client,
            Caller caller,
            DirectBuffer frame,
            long receivedNs,
            long timeoutNs,
            long spentNs) {}

    private enum Kind {
        CONNECTED,
        REQUEST,
        DISCONNECTED
    }

    private final int inFlightMax;
    private final long queueBytesMax;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final Long2ObjectHashMap<SimClient> clients = new Long2ObjectHashMap<>();
    /** In the order of connecting. Iterating the map instead would not be deterministic. */
    private final List<SimClient> connected = new ArrayList<>();

    /** What the I/O thread has passed on, and the node has not polled. */
    private final ArrayDeque<Event> forNode = new ArrayDeque<>();

    /** The requests of the held writers, and those behind them on their connections. */
    private final ArrayDeque<Event> heldBack = new ArrayDeque<>();

    private HeldWriters heldWriters = HeldWriters.NONE;
    private IoReader reader = IoReader.NONE;
    private Executor copies = Runnable::run;
    private boolean isTurnDue;
    private boolean isInTurn;
    private boolean isNodeWoken;
    private long lastId;
    private long receivedNs;
    private long timeoutNs;
    private long spentNs;
    private Caller caller = Caller.ANONYMOUS;
    private TimelineMark timeline = TimelineMark.PENDING;

    /** The limits are per connection: unanswered requests, and bytes of unsent replies. */
    public SimClientLink(int inFlightMax, long queueBytesMax) {
        this.inFlightMax = inFlightMax;
        this.queueBytesMax = queueBytesMax;
    }

    /** Returns a new client whose handshake is complete. */
    public SimClient connect() {
        SimClient client = new SimClient(this, ++lastId);
        clients.put(client.connectionId(), client);
        connected.add(client);
        events.add(new Event(Kind.CONNECTED, client, null, null, 0, 0, 0));
        return client;
    }

    @Override
    public void reportTimeline(TimelineMark value) {
        timeline = value;
    }

    /** What a client that asks is told. */
    public TimelineMark timeline() {
        return timeline;
    }

    @Override
    public void readOnIoThreads(IoReader.Factory readers) {
        reader = readers.open(() -> isTurnDue = true, () -> isNodeWoken = true);
    }

    /**
     * One turn of the I/O thread: it takes the requests that were sent, and answers those that it can. Returns whether
     * there was anything to do. A call from within a turn does nothing.
     */
    public boolean runIoThread() {
        if (isInTurn || (events.isEmpty() && !isTurnDue)) {
            return false;
        }
        isInTurn = true;
        try {
            boolean hasWork = readSockets() || isTurnDue;
            isTurnDue = false;
            boolean hasMore = reader.doWork();
            isTurnDue |= hasMore;
            return hasWork;
        } finally {
            isInTurn = false;
        }
    }

    private boolean readSockets() {
        boolean hasRead = false;
        for (int left = events.size(); left > 0; left--) {
            Event event = events.poll();
            SimClient client = event.client();
            if (event.kind() != Kind.REQUEST) {
                forNode.add(event);
            } else if (!client.isClosed() && client.inFlightCount >= inFlightMax) {
                events.add(event);
            } else if (!client.isClosed()) {
                hasRead = true;
                DirectBuffer frame = event.frame();
                client.inFlightCount += RequestFrame.isAnswered(frame, 0) ? 1 : 0;
                if (!reader.offer(client.serverEnd, event.caller(), 0, event.timeoutNs(), frame, 0, frame.capacity())) {
                    forNode.add(event);
                }
            }
        }
        return hasRead;
    }

    @Override
    public int poll(ClientHandler handler, int limit) {
        boolean hasWorked = runIoThread() || isNodeWoken;
        isNodeWoken = false;
        int count = 0;
        while (count < limit && !forNode.isEmpty()) {
            Event event = forNode.poll();
            long id = event.client().connectionId();
            switch (event.kind()) {
                case CONNECTED -> handler.onConnected(id);
                case DISCONNECTED -> handler.onDisconnected(id);
                case REQUEST -> {
                    if (event.client().isClosed() || holdsBack(event)) {
                        continue;
                    }
                    caller = event.caller();
                    receivedNs = event.receivedNs();
                    timeoutNs = event.timeoutNs();
                    spentNs = event.spentNs();
                    handler.onRequest(id, event.frame(), 0, event.frame().capacity());
                }
            }
            count++;
        }
        return Math.max(count, hasWorked ? 1 : 0);
    }

    private boolean holdsBack(Event request) {
        SimClient client = request.client();
        client.isHeldBack |= heldWriters.holdsBack(request.caller(), request.frame(), 0);
        if (client.isHeldBack) {
            heldBack.add(request);
        }
        return client.isHeldBack;
    }

    @Override
    public void holdBack(HeldWriters writers) {
        heldWriters = writers;
        for (Event request = heldBack.pollLast(); request != null; request = heldBack.pollLast()) {
            request.client().isHeldBack = false;
            forNode.addFirst(request);
        }
    }

    @Override
    public long receivedNs() {
        return receivedNs;
    }

    @Override
    public long timeoutNs() {
        return timeoutNs;
    }

    @Override
    public long spentNs() {
        return spentNs;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
        SimClient client = clients.get(connectionId);
        if (client == null) {
            return SendResult.CLOSED;
        }
        if (client.queuedBytes > 0 && client.queuedBytes + length > queueBytesMax) {
            return SendResult.BACK_PRESSURED;
        }
        byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        client.queuedBytes += length;
        client.unflushed.add(frame);
        if (!ReplySplitter.isPartial(buffer, offset)) {
            client.inFlightCount--;
        }
        return SendResult.QUEUED;
    }

    /** Sets when the I/O thread copies {@link LentValues}; by default at once. Later frames wait behind theirs. */
    public void copyLentValuesOn(Executor executor) {
        copies = executor;
    }

    @Override
    public boolean trySend(long connectionId, DirectBuffer buffer, int length, LentValues values) {
        if (send(connectionId, buffer, 0, length) != SendResult.QUEUED) {
            return false;
        }
        SimClient client = clients.get(connectionId);
        byte[] frame = client.unflushed.getLast();
        client.unfilled.add(frame);
        copies.execute(() -> {
            try (values) {
                if (values.copyTo(new UnsafeBuffer(frame), 0)) {
                    client.unfilled.remove(frame);
                } else {
                    close(connectionId, GoodbyeReason.CLOSING.value(), LentValues.FAILURE);
                }
            }
        });
        return true;
    }

    @Override
    public void flush() {
        if (isTurnDue) {
            runIoThread();
        }
        for (int i = 0; i < connected.size(); i++) {
            connected.get(i).flush(); // no iterator, since this runs in every cycle
        }
    }

    @Override
    public long queuedBytes(long connectionId) {
        SimClient client = clients.get(connectionId);
        return client == null ? 0 : client.queuedBytes;
    }

    @Override
    public int frameLengthMax(long connectionId) {
        return clients.containsKey(connectionId) ? FRAME_LENGTH_MAX : 0;
    }

    @Override
    public void close(long connectionId, int reasonCode, String reason) {
        SimClient client = clients.get(connectionId);
        if (client != null) {
            client.flush();
            remove(client);
            client.ended(GoodbyeReason.get((short) reasonCode), reason);
        }
    }

    @Override
    public void close() {
        for (SimClient client : new ArrayList<>(connected)) {
            close(client.connectionId(), GoodbyeReason.CLOSING.value(), "server stopped");
        }
        events.clear();
        forNode.clear();
        heldBack.clear();
    }

    void offer(SimClient client, Caller sender, long waitNs, long waitedNs, byte[] frame) {
        UnsafeBuffer view = new UnsafeBuffer(frame);
        GoodbyeReason refusal = RequestFrame.refusal(view, 0, frame.length);
        if (refusal != null) {
            throw new MalformedMessageException("a simulated client sent nonsense: " + refusal);
        }
        events.add(new Event(Kind.REQUEST, client, sender, view, 0, waitNs, waitedNs));
    }

    /** A connection as the I/O thread's reader sees it. */
    final class ServerEnd implements IoReader.Client {
        private final SimClient client;

        ServerEnd(SimClient client) {
            this.client = client;
        }

        @Override
        public long id() {
            return client.connectionId();
        }

        @Override
        public boolean canReply(long correlationId, int length) {
            return !client.isClosed() && client.queuedBytes + length <= queueBytesMax;
        }

        @Override
        public void reply(DirectBuffer frame, int length) {
            client.inFlightCount--;
            client.deliver(copy(frame, length));
        }

        @Override
        public boolean passToNode(Caller sender, long readNs, long waitNs, DirectBuffer frame, int length) {
            return forNode.add(
                    new Event(Kind.REQUEST, client, sender, new UnsafeBuffer(copy(frame, length)), readNs, waitNs, 0));
        }

        private static byte[] copy(DirectBuffer frame, int length) {
            byte[] bytes = new byte[length];
            frame.getBytes(0, bytes);
            return bytes;
        }
    }

    void remove(SimClient client) {
        if (clients.remove(client.connectionId()) != null) {
            connected.remove(client);
            events.add(new Event(Kind.DISCONNECTED, client, null, null, 0, 0, 0));
        }
    }
}
