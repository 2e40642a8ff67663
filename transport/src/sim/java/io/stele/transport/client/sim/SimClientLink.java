package io.stele.transport.client.sim;

import io.stele.transport.MalformedMessageException;
import io.stele.transport.ReplySplitter;
import io.stele.transport.RequestFrame;
import io.stele.transport.SendResult;
import io.stele.transport.client.Caller;
import io.stele.transport.client.ClientHandler;
import io.stele.transport.client.ClientLink;
import io.stele.transport.codec.GoodbyeReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory client link without threads, clock or randomness, so only the order of calls decides what happens.
 * Requests can be polled as soon as they are sent, and replies received after {@link #flush}. A cut connection loses
 * the frames in flight in both directions.
 */
public final class SimClientLink implements ClientLink {
    private static final int FRAME_LENGTH_MAX = 4 * 1024 * 1024;

    private record Event(Kind kind, SimClient client, Caller caller, DirectBuffer frame) {}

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

    private long lastId;
    private Caller caller = Caller.ANONYMOUS;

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
        events.add(new Event(Kind.CONNECTED, client, null, null));
        return client;
    }

    @Override
    public int poll(ClientHandler handler, int limit) {
        if (events.isEmpty()) {
            return 0;
        }
        int count = 0;
        ArrayDeque<Event> heldBack = new ArrayDeque<>();
        while (count < limit && !events.isEmpty()) {
            Event event = events.poll();
            SimClient client = event.client();
            long id = client.connectionId();
            switch (event.kind()) {
                case CONNECTED -> handler.onConnected(id);
                case DISCONNECTED -> handler.onDisconnected(id);
                case REQUEST -> {
                    if (client.isClosed()) {
                        continue;
                    }
                    if (client.inFlightCount >= inFlightMax) {
                        heldBack.add(event);
                        continue;
                    }
                    client.inFlightCount += RequestFrame.isAnswered(event.frame(), 0) ? 1 : 0;
                    caller = event.caller();
                    handler.onRequest(id, event.frame(), 0, event.frame().capacity());
                }
            }
            count++;
        }
        while (!heldBack.isEmpty()) {
            events.addFirst(heldBack.pollLast());
        }
        return count;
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

    @Override
    public void flush() {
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
    }

    void offer(SimClient client, Caller sender, byte[] frame) {
        UnsafeBuffer view = new UnsafeBuffer(frame);
        GoodbyeReason refusal = RequestFrame.refusal(view, 0, frame.length);
        if (refusal != null) {
            throw new MalformedMessageException("a simulated client sent nonsense: " + refusal);
        }
        events.add(new Event(Kind.REQUEST, client, sender, view));
    }

    void remove(SimClient client) {
        if (clients.remove(client.connectionId()) != null) {
            connected.remove(client);
            events.add(new Event(Kind.DISCONNECTED, client, null, null));
        }
    }
}
