package io.stele.client;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import org.agrona.BitUtil;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * A client's unused requests and long arrays. It holds no more of a kind than were in use at once, and the garbage
 * collector may take the arrays when the heap is short.
 */
final class RequestPool {
    /** Each power of two has this many sizes, so at most a fifth of an array is unused. */
    private static final int STEPS = 4;

    private final SteleClient client;
    private final int requestsMax;
    private final long bytesMax;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();
    private SoftReference<FreeArrays> arrays = new SoftReference<>(null);

    private static final class FreeArrays {
        final Int2ObjectHashMap<ArrayDeque<byte[]>> byLength = new Int2ObjectHashMap<>();
        long bytes;
    }

    RequestPool(SteleClient client, ClientContext context) {
        this.client = client;
        requestsMax = context.inFlightMax * context.connectionCount + 1;
        bytesMax = 2 * context.inFlightBytesMax;
    }

    Request take() {
        Request free;
        synchronized (requests) {
            free = requests.poll();
        }
        return free == null ? new Request(client, this) : free;
    }

    void give(Request request) {
        synchronized (requests) {
            if (requests.size() < requestsMax) {
                requests.push(request);
            }
        }
    }

    /** Returns an array of at least this length, with any content. */
    byte[] takeArray(int lengthMin) {
        int step = Integer.highestOneBit(lengthMin) / STEPS;
        int length = Math.max(lengthMin, BitUtil.align(lengthMin, step));
        synchronized (this) {
            FreeArrays free = arrays.get();
            ArrayDeque<byte[]> same = free == null ? null : free.byLength.get(length);
            if (free != null && same != null && !same.isEmpty()) {
                free.bytes -= length;
                return same.pop();
            }
        }
        return new byte[length];
    }

    /** A full pool starts over, because it may be full of lengths that are no longer in use. */
    synchronized void giveArray(byte[] array) {
        FreeArrays free = arrays.get();
        if (free == null || free.bytes > bytesMax) {
            free = new FreeArrays();
            arrays = new SoftReference<>(free);
        }
        free.bytes += array.length;
        free.byLength
                .computeIfAbsent(array.length, length -> new ArrayDeque<>())
                .push(array);
    }
}
