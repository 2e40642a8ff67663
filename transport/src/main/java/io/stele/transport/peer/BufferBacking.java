package io.stele.transport.peer;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.stele.transport.platform.SparseFiles.OpenFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;

/**
 * Keeps the shared memory of each stream in step with its traffic. A stream's buffer is a sparse file that holds a ring
 * of three terms. Aeron writes at the stream's position and clears the bytes one term behind it, so even a slow stream
 * would in time occupy the whole ring.
 *
 * <pre>
 *        position - term              needed from      position      needed up to
 *   ---------+=======+--------------------+===============+=======+=======+---------
 *     freed  |reserve|       freed        | may be resent |reserve|       |  freed
 * </pre>
 *
 * <p>The two reserves are allocated in advance, because touching a missing page on a full file system stops the
 * process. They are enough for a slow stream until the link notices that space is low, and moves its buffers to the
 * disk. A fast stream keeps its whole ring, and so has no missing page after its first round.
 *
 * <p>Only the polling thread may use this class. It alone advances the positions, so the driver cannot begin to need a
 * page while that is being freed, even if the driver has a thread of its own.
 */
final class BufferBacking {
    /** Five seconds. A stream that has moved less than a term in this time is slow. */
    static final int PERIOD_TICKS = 50;

    static final int RESERVE_BYTES = 256 * 1024;

    /** The reserve is sure to cover frames of this many bytes in total. */
    static final int RESERVED_FRAME_BYTES = RESERVE_BYTES / 2;

    /** A multiple of every page size. */
    private static final int STEP_BYTES = 64 * 1024;

    /** Two streams in each direction, and as many that are about to end. Forged packets could create more. */
    private static final int STREAMS_PER_PEER_MAX = 8;

    private final PeerLinkContext context;
    private final List<Buffer> buffers = new ArrayList<>();

    BufferBacking(PeerLinkContext context) {
        this.context = context;
    }

    /**
     * The peer has received all bytes that lie more than a window before the last one sent. Later bytes must stay in
     * memory, to be sent or resent.
     */
    void add(ExclusivePublication publication) {
        int termLength = publication.termBufferLength();
        add(
                "publications",
                publication.registrationId(),
                termLength,
                publication::position,
                () -> publication.positionLimit() - termLength / 2 - PeerDriver.WINDOW_MAX,
                RESERVE_BYTES);
    }

    /** The driver stores datagrams up to half a term beyond the bytes that have been polled. */
    void add(Image image) {
        int termLength = image.termBufferLength();
        LongSupplier position = () -> image.isClosed() ? -1 : image.position();
        add("images", image.correlationId(), termLength, position, position, Math.max(RESERVE_BYTES, termLength / 2));
    }

    private void add(String kind, long id, int termLength, LongSupplier position, LongSupplier neededFrom, int ahead) {
        if (context.inMemory) {
            Path file = PeerDriver.buffersIn(context.directory).resolve(kind).resolve(id + ".logbuffer");
            buffers.add(new Buffer(file, termLength, position, neededFrom, ahead));
        }
    }

    void onTick(int peerCount) {
        boolean mayAllocate = buffers.size() <= peerCount * STREAMS_PER_PEER_MAX;
        for (int i = buffers.size() - 1; i >= 0; i--) {
            Buffer buffer = buffers.get(i);
            long position = buffer.position.getAsLong();
            if (position < 0) {
                buffers.remove(i).close();
            } else {
                buffer.onTick(position & -STEP_BYTES, mayAllocate);
            }
        }
    }

    /** The driver has ended, and its files with it. */
    void clear() {
        buffers.forEach(Buffer::close);
        buffers.clear();
    }

    private final class Buffer {
        private final Path file;
        private final int termLength;
        /** Negative once the stream has ended. */
        private final LongSupplier position;

        private final LongSupplier neededFrom;
        private final int neededAheadBytes;
        private OpenFile openFile;
        private long reservedAt = -1;
        private long discardedUpTo = -1;
        private long periodBeganAt;
        private int ticks;

        Buffer(Path file, int termLength, LongSupplier position, LongSupplier neededFrom, int neededAheadBytes) {
            this.file = file;
            this.termLength = termLength;
            this.position = position;
            this.neededFrom = neededFrom;
            this.neededAheadBytes = neededAheadBytes;
        }

        void onTick(long at, boolean mayAllocate) {
            if (mayAllocate && at != reservedAt && tryOpen()) {
                reservedAt = at;
                inRing(at, at + RESERVE_BYTES, OpenFile::allocate);
                inRing(at - termLength - STEP_BYTES, at - termLength + RESERVE_BYTES, OpenFile::allocate);
            }
            if (++ticks >= context.backingPeriodTicks) {
                long from = neededFrom.getAsLong() & -STEP_BYTES;
                if (from != discardedUpTo && at - periodBeganAt < termLength && tryOpen()) {
                    discard(from, at);
                }
                ticks = 0;
                periodBeganAt = at;
            }
            if (!mayAllocate) {
                close(); // forged streams must not use up the file descriptors
            }
        }

        private boolean tryOpen() {
            if (openFile == null) {
                openFile = context.sparseFiles.open(file);
            }
            return openFile != null;
        }

        void close() {
            CloseHelper.close(openFile);
            openFile = null;
        }

        private void discard(long from, long at) {
            long upTo = at + STEP_BYTES + neededAheadBytes;
            inRing(upTo - ringLength(), Math.min(from, at - termLength - STEP_BYTES), OpenFile::discard);
            inRing(at - termLength + RESERVE_BYTES, from, OpenFile::discard);
            discardedUpTo = from;
        }

        private void inRing(long from, long to, Action action) {
            for (long at = from; at < to; ) {
                long offset = Math.floorMod(at, ringLength());
                long length = Math.min(to - at, ringLength() - offset);
                action.apply(openFile, offset, length);
                at += length;
            }
        }

        private long ringLength() {
            return (long) LogBufferDescriptor.PARTITION_COUNT * termLength;
        }
    }

    private interface Action {
        void apply(OpenFile file, long position, long length);
    }
}
