package io.stele.server.node.read;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/** The bounded memory of one I/O thread's reads, and the way of the answered ones to the node thread and back. */
final class HeldReadPool {
    private static final int COUNT_MAX = 4096;

    /** Each read counts at least its short frame, so this also bounds the number of reads. */
    private static final int BYTES_MAX = COUNT_MAX * HeldRead.SHORT_LENGTH;

    /** The longest request, and the bytes of answered reads for which the node is woken. */
    private static final int PART_BYTES = BYTES_MAX / 8;

    private final ArrayDeque<HeldRead> free = new ArrayDeque<>();
    private final OneToOneConcurrentArrayQueue<HeldRead> answered = new OneToOneConcurrentArrayQueue<>(COUNT_MAX);
    private final OneToOneConcurrentArrayQueue<HeldRead> counted = new OneToOneConcurrentArrayQueue<>(COUNT_MAX);
    private final Consumer<HeldRead> release = this::release;
    private final Runnable wakeNode;
    private int bytes;
    private int unannouncedBytes;

    HeldReadPool(Runnable wakeNode) {
        this.wakeNode = wakeNode;
    }

    /** A read with a copy of the request; null if there is no room. */
    HeldRead acquire(DirectBuffer request, int offset, int length) {
        if (free.isEmpty() || bytes + cost(length) > BYTES_MAX) {
            counted.drain(release);
        }
        if (length > PART_BYTES || bytes + cost(length) > BYTES_MAX) {
            return null;
        }
        HeldRead read = free.isEmpty() ? new HeldRead() : free.pollLast();
        read.copy(request, offset, length);
        bytes += cost(length);
        return read;
    }

    void release(HeldRead read) {
        bytes -= cost(read.length);
        read.clear();
        free.add(read);
    }

    /** Hands the read to the node, which counts it in its next duty cycle. */
    void onAnswered(HeldRead read) {
        unannouncedBytes += cost(read.length);
        read.client = null;
        answered.add(read);
        if (unannouncedBytes >= PART_BYTES) {
            unannouncedBytes = 0;
            wakeNode.run();
        }
    }

    /** For the node thread. */
    void countAnswered(Consumer<HeldRead> counter) {
        for (int left = answered.size(); left > 0; left--) {
            HeldRead read = answered.remove();
            try {
                counter.accept(read);
            } finally {
                read.permit = null; // an idle thread must not keep a user's permissions in memory
                counted.add(read);
            }
        }
    }

    private static int cost(int length) {
        return Math.max(length, HeldRead.SHORT_LENGTH);
    }
}
