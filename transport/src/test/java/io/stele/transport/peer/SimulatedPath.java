package io.stele.transport.peer;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;

/** BULK streams that share one bottleneck, in simulated time. A stream runs only on a reply or at its deadlines. */
final class SimulatedPath {
    static final long MS = 1_000_000;
    static final int DATAGRAM = 1024;

    private static final int PER_TERM = PeerDriver.termLength(StreamKind.BULK) / DATAGRAM;
    private static final int FIRST_TERM_ID = Integer.MAX_VALUE;
    private static final InetSocketAddress SOURCE = InetSocketAddress.createUnresolved("sender", 1);

    private record Event(long atNs, long number, Runnable action) {}

    double bytesPerSecond;
    int queueBytes;
    long roundTripNs;
    double loss;

    /** Drops what a queue would, and delays nothing. */
    boolean isPolicer;

    /** The receiving host reads its socket only at this interval. */
    long readIntervalNs = 1;

    /** Each packet takes up to this much longer, so that packets are reordered. */
    long jitterNs;

    long offeredBytes;
    int pingCount;
    long nowNs;

    private final Random random;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNs).thenComparingLong(Event::number));
    private long eventCount;
    private long freeNs;

    SimulatedPath(long seed, int mbit, int roundTripMs, int queueBytes) {
        random = new Random(seed);
        bytesPerSecond = mbit * 125_000.0;
        roundTripNs = roundTripMs * MS;
        this.queueBytes = queueBytes;
    }

    /** Sends so many bytes on each stream, and returns the seconds until all have arrived. */
    double transfer(int bytes, Stream... streams) {
        long startNs = nowNs;
        for (Stream stream : streams) {
            stream.written += bytes / DATAGRAM;
            stream.cycle();
        }
        for (Stream stream : streams) {
            while (stream.complete < stream.written) {
                Event event = events.remove();
                nowNs = event.atNs;
                event.action.run();
                if (nowNs - startNs > 600_000 * MS) {
                    throw new AssertionError("a stream has stalled");
                }
            }
        }
        return (nowNs - startNs) / 1e9;
    }

    void pause(long durationNs) {
        long endNs = nowNs + durationNs;
        while (events.element().atNs <= endNs) {
            Event event = events.remove();
            nowNs = event.atNs;
            event.action.run();
        }
        nowNs = endNs;
    }

    void after(long delayNs, Runnable action) {
        events.add(new Event(nowNs + delayNs, eventCount++, action));
    }

    private void forward(int length, Runnable arrival) {
        offeredBytes += length;
        if ((freeNs - nowNs) * bytesPerSecond / 1e9 + length <= queueBytes && random.nextDouble() >= loss) {
            freeNs = Math.max(freeNs, nowNs) + (long) (length * 1e9 / bytesPerSecond);
            long arrivalNs = (isPolicer ? nowNs : freeNs) + roundTripNs / 2;
            arrivalNs += jitterNs == 0 ? 0 : random.nextLong(jitterNs);
            after(arrivalNs + Math.floorMod(-arrivalNs, readIntervalNs) - nowNs, arrival);
        }
    }

    private void back(Runnable arrival) {
        if (random.nextDouble() >= loss) {
            after(roundTripNs / 2, arrival);
        }
    }

    private final class Reads {
        private long previousNs;
        private long latestNs;

        /** Returns when the socket was last found empty. */
        long read() {
            if (latestNs != nowNs) {
                previousNs = latestNs;
                latestNs = nowNs;
            }
            return previousNs;
        }
    }

    /** Stands in for Aeron around a real sender and receiver. Positions count datagrams. */
    final class Stream {
        final BulkSender sender = new BulkSender(1, DATAGRAM, this::resend, this::transmit, nowNs);

        private final BulkReceiver receiver = new BulkReceiver(1, (frame, kind, session, to) -> reply(frame));
        private final ByteBuffer packet = ByteBuffer.allocate(DATAGRAM);
        private final DataHeaderFlyweight header = new DataHeaderFlyweight(ByteBuffer.allocate(DATAGRAM));
        private final BitSet arrived = new BitSet();
        private int written;
        private int sent;
        private int limit = PeerDriver.WINDOW_MAX / DATAGRAM;
        private int highest;
        private int complete;
        private long wakeNs;
        private final Reads senderReads = new Reads();
        private final Reads receiverReads = new Reads();

        Stream() {
            heartbeat();
            report();
        }

        private void cycle() {
            sender.resend();
            while (sent < Math.min(written, limit) && offer(sent)) {
                sent++;
            }
            long delayNs = sender.endCycle(nowNs);
            if (delayNs != BulkSender.NO_DEADLINE && (wakeNs <= nowNs || nowNs + delayNs < wakeNs)) {
                wakeNs = nowNs + delayNs;
                after(delayNs + random.nextInt((int) MS), this::cycle);
            }
        }

        private boolean offer(int position) {
            return sender.send(packet.clear().putInt(0, position), position % PER_TERM * DATAGRAM, nowNs);
        }

        private void resend(int termId, int termOffset, int length) {
            long at = (long) (termId - FIRST_TERM_ID) * PER_TERM + termOffset / DATAGRAM;
            long end = Math.min(sent, at + length / DATAGRAM);
            while (at >= 0 && at < end && offer((int) at)) {
                at++;
            }
        }

        private boolean transmit(ByteBuffer bytes) {
            if (bytes.remaining() == DATAGRAM) {
                int position = bytes.getInt(0);
                forward(DATAGRAM, () -> onData(position, DATAGRAM));
            } else {
                pingCount++;
                UnsafeBuffer ping = copy(bytes);
                forward(ping.capacity(), () -> {
                    receiver.onPing(ping, SOURCE, receiverReads.read());
                    receiver.sendEcho(nowNs);
                });
            }
            return true;
        }

        private void onData(int position, int length) {
            header.termId(FIRST_TERM_ID + position / PER_TERM).termOffset(position % PER_TERM * DATAGRAM);
            receiverReads.read();
            receiver.onData(header, length, SOURCE);
            highest = Math.max(highest, position + length / DATAGRAM);
            arrived.set(position, position + length / DATAGRAM);
            complete = arrived.nextClearBit(complete);
        }

        private void reply(ByteBuffer bytes) {
            NakFlyweight frame = new NakFlyweight(copy(bytes));
            back(() -> {
                long emptyNs = senderReads.read();
                if (frame.headerType() == HeaderFlyweight.HDR_TYPE_NAK) {
                    sender.onNak(frame.termId(), frame.termOffset(), frame.length());
                } else {
                    sender.onEcho(frame, emptyNs, nowNs);
                }
                cycle();
            });
        }

        private void heartbeat() {
            int position = sent;
            forward(DataHeaderFlyweight.HEADER_LENGTH, () -> onData(position, 0));
            after(100 * MS, this::heartbeat);
        }

        /** Aeron's status message, and its NAK for the first gap. */
        private void report() {
            int from = complete;
            int to = arrived.nextSetBit(from) < 0 ? highest : arrived.nextSetBit(from);
            back(() -> {
                boolean wasStopped = sent == limit;
                limit = Math.max(limit, from + PeerDriver.WINDOW_MAX / DATAGRAM);
                sender.onNak(FIRST_TERM_ID + from / PER_TERM, from % PER_TERM * DATAGRAM, (to - from) * DATAGRAM);
                if (wasStopped || to > from) {
                    cycle();
                }
            });
            after(NakTimer.REPEAT_NS, this::report);
        }

        private UnsafeBuffer copy(ByteBuffer bytes) {
            return new UnsafeBuffer(ByteBuffer.allocate(bytes.remaining()).put(bytes));
        }
    }
}
