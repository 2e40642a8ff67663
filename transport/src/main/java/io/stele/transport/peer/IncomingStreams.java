package io.stele.transport.peer;

import static io.aeron.logbuffer.FrameDescriptor.BEGIN_FRAG_FLAG;
import static io.aeron.logbuffer.FrameDescriptor.END_FRAG_FLAG;

import io.aeron.AeronCounters;
import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * Joins the fragments of the incoming streams in bounded memory, and resets a stream that has gone wrong. Aeron keeps
 * the first bytes that it gets for a position, so one stray datagram can leave a stream waiting forever for a frame
 * that its sender never wrote. Used by the polling thread only.
 */
final class IncomingStreams implements FragmentHandler {
    /** Part of the wire protocol. A sender that reads it opens a new stream; an older one waits for the timeout. */
    static final String RESET = "stream reset";

    /** Enough for 32 streams that each assemble a message of the maximum length. */
    static final int ASSEMBLY_BYTES_MAX = 16 * 1024 * 1024;

    /**
     * Three seconds, in which a lost datagram has been requested many times. It is counted in ticks, so that a pause of
     * this process does not count.
     */
    static final int STALLED_TICKS_MAX = 30;

    private final FragmentHandler pieces;
    private final Predicate<Image> isRepairable;
    private final BiConsumer<Image, String> resets;
    private final Long2ObjectHashMap<Stream> streams = new Long2ObjectHashMap<>();
    private final UnsafeBuffer message = new UnsafeBuffer(0, 0);
    private int assemblyBytes;

    /**
     * @param isRepairable whether datagrams pass to and from a stream's sender, so that a gap should close
     * @param resets receives each stream that is reset, with the reason
     */
    IncomingStreams(FragmentHandler pieces, Predicate<Image> isRepairable, BiConsumer<Image, String> resets) {
        this.pieces = pieces;
        this.isRepairable = isRepairable;
        this.resets = resets;
    }

    void onAvailable(Image image, CountersReader counters) {
        streams.put(image.correlationId(), new Stream(image, counters));
    }

    void onUnavailable(Image image) {
        Stream stream = streams.remove(image.correlationId());
        if (stream != null) {
            stream.free();
        }
    }

    void clear() {
        streams.clear();
        assemblyBytes = 0;
    }

    /** Delivers no more of the stream, and resets it with the next tick. */
    void onDamaged(Image image, String damage) {
        Stream stream = streams.get(image.correlationId());
        if (stream != null) {
            stream.fail(damage);
        }
    }

    @Override
    public void onFragment(DirectBuffer buffer, int offset, int length, Header header) {
        Stream stream = streams.get(((Image) header.context()).correlationId());
        if (stream == null || stream.damage != null) {
            return;
        }
        boolean begins = (header.flags() & BEGIN_FRAG_FLAG) != 0;
        boolean ends = (header.flags() & END_FRAG_FLAG) != 0;
        if (begins == stream.isInMessage) {
            if (stream.hasBegun) { // otherwise the stream was joined in the middle of a message
                stream.fail("fragments out of order");
            }
            return;
        }
        stream.hasBegun = true;
        stream.isInMessage = !ends;
        if (begins && ends) {
            pieces.onFragment(buffer, offset, length, header);
        } else if (stream.append(begins, buffer, offset, length) && ends) {
            message.wrap(stream.assembly, 0, stream.length);
            pieces.onFragment(message, 0, stream.length, header);
        }
    }

    void onTick() {
        boolean isResetDue = false;
        for (Stream stream : streams.values()) {
            stream.checkProgress();
            isResetDue |= stream.damage != null && !stream.isReset;
        }
        if (isResetDue) { // a reset runs the client's conductor, which may add and remove streams
            List.copyOf(streams.values()).forEach(Stream::resetIfDamaged);
        }
    }

    private final class Stream {
        private final Image image;
        private final CountersReader counters;
        private final int completeCounter;
        private final int highestCounter;
        private byte[] assembly = {};
        private int length;
        private boolean hasBegun;
        private boolean isInMessage;
        private long completePosition;
        private int stalledTicks;
        private String damage;
        private boolean isReset;

        Stream(Image image, CountersReader counters) {
            this.image = image;
            this.counters = counters;
            completeCounter = counters.findByTypeIdAndRegistrationId(
                    AeronCounters.DRIVER_RECEIVER_POS_TYPE_ID, image.correlationId());
            highestCounter = counters.findByTypeIdAndRegistrationId(
                    AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID, image.correlationId());
        }

        boolean append(boolean begins, DirectBuffer buffer, int offset, int fragmentLength) {
            int at = begins ? 0 : length;
            length = at + fragmentLength;
            if (length > FrameDescriptor.computeMaxMessageLength(image.termBufferLength())) {
                fail("a message is too long");
                return false;
            }
            if (length > assembly.length) {
                int growth = BitUtil.findNextPositivePowerOfTwo(length) - assembly.length;
                if (assemblyBytes + growth > ASSEMBLY_BYTES_MAX) {
                    fail("too many unfinished messages");
                    return false;
                }
                assemblyBytes += growth;
                assembly = Arrays.copyOf(assembly, assembly.length + growth);
            }
            buffer.getBytes(offset, assembly, at, fragmentLength);
            return true;
        }

        /** Uses the driver's positions, so that a stream that is not being polled does not count as stalled. */
        void checkProgress() {
            if (completeCounter == CountersReader.NULL_COUNTER_ID || highestCounter == CountersReader.NULL_COUNTER_ID) {
                return; // the stream ended before Aeron's client learned of it
            }
            long complete = counters.getCounterValue(completeCounter);
            boolean isStalled = complete == completePosition && complete != counters.getCounterValue(highestCounter);
            completePosition = complete;
            stalledTicks = isStalled && isRepairable.test(image) ? stalledTicks + 1 : 0;
            if (stalledTicks > STALLED_TICKS_MAX) {
                fail("a gap is not being repaired");
            }
        }

        void fail(String cause) {
            if (damage == null) {
                damage = cause;
                free();
            }
        }

        void free() {
            assemblyBytes -= assembly.length;
            assembly = new byte[0];
        }

        void resetIfDamaged() {
            if (damage != null && !isReset && !image.isClosed()) {
                isReset = true;
                resets.accept(image, damage);
            }
        }
    }
}
