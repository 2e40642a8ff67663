package io.stele.storage.page;

import io.stele.storage.page.cursor.ValueReference;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.io.ReadQueue;
import io.stele.storage.page.layout.PageChecksum;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Has a reader thread copy extents into a buffer and verify them. It pins nothing. The caller must not remove the
 * entries meanwhile, and the copy does not count if the store has moved any extent. The reader decides nothing either:
 * after a copy that does not count, the node thread reads the values itself, and so finds any damage.
 */
public final class ExtentCopy {
    private enum State {
        WAITING,
        /** A reader thread is writing to the buffer. */
        RUNNING,
        VERIFIED,
        /** It was cancelled, a read has failed, or a checksum did not match. */
        FAILED
    }

    /** An extent that begins with {@code head}. The rest goes to {@code offset} in the buffer. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(long position, int length, int checksum, byte[] head, int offset) {}

    private final Extents extents;
    private final ReadQueue reads;
    private final int blockBytes;
    private final long movedCount;
    private final List<Part> parts = new ArrayList<>();
    private final Slice scratch = new Slice();
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    public ExtentCopy(PageStore store) {
        extents = store.extents();
        reads = store.pageCache().reads();
        blockBytes = store.pages().blockBytes();
        movedCount = extents.movedCount();
    }

    /** See {@link BTree#copyFoundLater}. */
    boolean add(UnsafeBuffer leaf, int reference, Slice head, int offset) {
        long position = ValueReference.extentPosition(leaf, reference, blockBytes);
        int length = leaf.getInt(reference + PageDescriptor.RUN_LENGTH);
        if (extents.writer().read(position, length, scratch)) {
            return false;
        }
        parts.add(new Part(
                position, length, leaf.getInt(reference + PageDescriptor.RUN_CRC), head.toByteArray(), offset));
        return true;
    }

    /** The buffer belongs to a reader thread until {@code fetch} has ended, or {@link #cancel} returns true. */
    public void start(Fetch fetch, ByteBuffer buffer) {
        ByteBuffer target = buffer.duplicate();
        reads.submit(fetch, file -> run(file, target));
    }

    /** Whether the buffer has all the values. */
    public boolean isComplete() {
        return state.get() == State.VERIFIED && movedCount == extents.movedCount();
    }

    /** Returns whether no thread will write to the buffer any more. If one still may, ask again later. */
    public boolean cancel() {
        return state.compareAndExchange(State.WAITING, State.FAILED) != State.RUNNING;
    }

    private boolean run(PageFile file, ByteBuffer target) {
        if (!state.compareAndSet(State.WAITING, State.RUNNING)) {
            return false;
        }
        boolean isVerified = parts.stream().allMatch(part -> copy(file, part, target));
        state.set(isVerified ? State.VERIFIED : State.FAILED);
        return isVerified;
    }

    private static boolean copy(PageFile file, Part part, ByteBuffer target) {
        ByteBuffer rest = target.clear().slice(part.offset, part.length - part.head.length);
        if (!file.load(part.position + part.head.length, rest)) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(part.head);
        crc.update(rest.clear());
        return PageChecksum.fromCrc((int) crc.getValue()) == part.checksum;
    }
}
