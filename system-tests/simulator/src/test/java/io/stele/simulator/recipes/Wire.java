package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;

import io.stele.client.internal.Network;
import io.stele.protocol.MessageTable;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PingRequestDecoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.transport.server.sim.SimClient;
import java.util.HashSet;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One connection. As with TCP, each direction keeps its order, and what a client has sent may still arrive after it has
 * closed the connection. So requests overtake each other across connections.
 */
final class Wire implements Network.Link, Cable {
    private static final long STALL_NS_MAX = 3000 * MS;

    private final Events events;
    private final Store store;
    private final SimProcess process;
    private final SimProcess.Loop loop;
    private final Network.Receiver receiver;
    private final Set<Long> watchIds = new HashSet<>();
    private final int memberId;
    private SimClient server;

    /** What the client was told last. */
    private TimelineMark timeline;

    /** Whether the client uses the member for more than probes and gets, and so may be delayed by it. */
    private boolean isReliedOn;

    /** When the last frame of each direction arrives. */
    private long requestNs;

    private long replyNs;
    private boolean isClosed;

    Wire(
            Events events,
            Store store,
            SimProcess process,
            SimProcess.Loop loop,
            int memberId,
            Network.Receiver receiver) {
        this.memberId = memberId;
        this.events = events;
        this.store = store;
        this.process = process;
        this.loop = loop;
        this.receiver = receiver;
        events.after(latency(), this::accept);
    }

    private long latency() {
        long delayNs = store.delayNs(memberId);
        if (delayNs > 0 && isReliedOn) {
            process.disturbUntil(events.now() + 2 * delayNs);
        }
        return process.latency() + delayNs;
    }

    private void accept() {
        if (isClosed || !store.isUp() || process.isCutOff()) {
            toClient(() -> end("connection refused"));
            return;
        }
        server = store.connect();
        store.wires.add(this);
        Network.Server identity = identity();
        toClient(() -> receiver.onOpen(this, identity));
    }

    private Network.Server identity() {
        timeline = store.timeline();
        return new Network.Server(store.clusterId, memberId, 1 << 20, timeline);
    }

    @Override
    public void send(byte[] frame) {
        UnsafeBuffer buffer = new UnsafeBuffer(frame);
        int templateId = RequestFrame.templateId(buffer, 0);
        if (templateId == PingRequestDecoder.TEMPLATE_ID) {
            return; // the transport would answer it, and the watches' progress replies show life too
        }
        isReliedOn |= templateId != ProbeRequestDecoder.TEMPLATE_ID && templateId != RangeRequestDecoder.TEMPLATE_ID;
        store.requestCount += isUpkeep(templateId) ? 0 : 1;
        requestNs = Math.max(requestNs, events.now() + latency());
        boolean isDropped = process.drawsFault() && injectFault();
        events.log(() -> process + " sends " + MessageTable.name(templateId) + ", due at " + requestNs / 1000);
        if (!isDropped) {
            events.at(requestNs, () -> {
                if (server != null && server.send(buffer, 0, frame.length)) {
                    store.work();
                }
            });
        }
    }

    private static boolean isUpkeep(int templateId) {
        return MessageTable.name(templateId).matches("(LeaseKeepAlive|WatchProgress).*");
    }

    /** Returns whether the request is dropped. */
    private boolean injectFault() {
        long stallNs = events.random.nextLong(STALL_NS_MAX);
        int kind = events.random.nextInt(5);
        events.log(() -> process + " meets fault " + kind);
        if (kind == 0 || kind == 1) {
            requestNs += stallNs;
        } else if (kind == 2) {
            replyNs = Math.max(replyNs, events.now() + stallNs);
        }
        process.disturbUntil(Math.max(requestNs, replyNs));
        if (kind == 1 || kind == 3) { // the request arrives, late or not, but its sender is gone
            reset();
        } else if (kind == 4) {
            events.at(requestNs, this::cut);
            reset();
        }
        return kind == 4;
    }

    @Override
    public void reset() {
        loop.execute(() -> end("connection reset"));
    }

    @Override
    public boolean collectReplies() {
        if (server == null) {
            return true;
        }
        if (!timeline.equals(store.timeline())) {
            Network.Server identity = identity();
            toClient(() -> receiver.onTimeline(identity));
        }
        for (byte[] frame = server.receive(); frame != null; frame = server.receive()) {
            UnsafeBuffer reply = new UnsafeBuffer(process.hasFollowers ? Followers.replyOf(memberId, frame) : frame);
            countWatches(reply);
            process.valueCount += frame.length / Reads.VALUE_LENGTH;
            if (process.bytesPerSecond > 0) {
                replyNs = Math.max(replyNs, events.now()) + frame.length * MS * 1000 / process.bytesPerSecond;
            }
            boolean isTxn = RequestFrame.templateId(reply, 0) == TxnReplyDecoder.TEMPLATE_ID;
            toClient(() -> {
                if (isTxn && process.drawsLostReply(reply.capacity())) {
                    end("connection reset");
                } else {
                    receiver.onReply(reply, 0, reply.capacity());
                }
            });
        }
        if (server.isClosed()) {
            onServerGone();
        }
        return server == null;
    }

    private void countWatches(UnsafeBuffer reply) {
        int templateId = RequestFrame.templateId(reply, 0);
        if (templateId == WatchCreatedReplyDecoder.TEMPLATE_ID) {
            watchIds.add(new WatchCreatedReplyDecoder()
                    .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                    .watchId());
        } else if (templateId == WatchCanceledReplyDecoder.TEMPLATE_ID) {
            watchIds.remove(new WatchCanceledReplyDecoder()
                    .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                    .watchId());
        }
    }

    @Override
    public int watchCount() {
        return server == null ? 0 : watchIds.size();
    }

    @Override
    public void onServerGone() {
        server = null;
        toClient(() -> end("connection closed by the server"));
    }

    private void toClient(Runnable delivery) {
        replyNs = Math.max(replyNs, events.now() + latency());
        events.at(
                replyNs,
                () -> loop.execute(() -> {
                    if (!isClosed) {
                        delivery.run();
                    }
                }));
    }

    @Override
    public void credentials(String token) {
        throw new UnsupportedOperationException("the simulated cluster has no authentication");
    }

    @Override
    public void close() {
        end("closed");
    }

    private void end(String text) {
        if (!isClosed) {
            isClosed = true;
            loop.wires.remove(this);
            events.at(requestNs, this::cut);
            receiver.onClosed(text);
        }
    }

    @Override
    public void cut() {
        if (server != null) {
            server.cut();
            server = null;
        }
    }
}
