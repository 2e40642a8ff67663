package io.stele.node.read;

import io.stele.node.queue.Envelope;
import io.stele.node.queue.RequestQueue;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.protocol.Limit;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.EnumMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads that wait for something that other reads hold. They have not begun and hold nothing themselves, so they wait
 * until their client cancels them or disconnects.
 */
public final class WaitingReads {
    private static final int BYTES_MAX = 32 * 1024 * 1024;

    /** What a read waits for. Each has a queue. */
    public enum Need {
        /** Heap for the state of a long reply. */
        HEAP,
        /** Memory for its rows, to sort them. */
        SORTED_ROWS,
        /** Memory for unsent replies of the native protocol. */
        UNSENT_REPLIES,
        SNAPSHOT,
        HASH
    }

    private static final Need[] NEEDS = Need.values();

    private final Responder responder;
    private final MemoryAccount account = new MemoryAccount(BYTES_MAX);
    private final EnumMap<Need, RequestQueue<Envelope>> queues = new EnumMap<>(Need.class);

    /** The read whose turn it is. */
    private Envelope resumed;

    WaitingReads(Responder responder) {
        this.responder = responder;
        for (Need need : NEEDS) {
            queues.put(need, RequestQueue.of(account));
        }
    }

    public boolean isEmpty() {
        return account.bytes() == 0;
    }

    int count() {
        return queues.values().stream().mapToInt(RequestQueue::count).sum();
    }

    boolean has(Need need) {
        return !queues.get(need).isEmpty();
    }

    /** Whether the request would overtake reads that wait. */
    public boolean isAheadOf(Envelope request, Need need) {
        return request != resumed && has(need);
    }

    public void add(Envelope request, Need need, long nowNs) {
        request.enter(Stage.QUEUE, nowNs);
        if (!queues.get(need).offer(request.retain())) {
            responder.refuse(request, Limit.DEFERRED_READS);
        }
    }

    /** Hands over the oldest read of each need that is met. */
    public int resume(Predicate<Need> isMet, BiConsumer<Envelope, Need> to) {
        int workCount = 0;
        for (Need need : NEEDS) {
            if (has(need) && isMet.test(need)) {
                workCount++;
                resumed = queues.get(need).poll();
                try {
                    to.accept(resumed, need);
                } finally {
                    resumed = null;
                }
            }
        }
        return workCount;
    }

    /** Removes the matching reads. */
    public void removeIf(Predicate<Envelope> isRemoved, Consumer<Envelope> to) {
        queues.values().forEach(queue -> queue.removeIf(isRemoved, to));
    }
}
