package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RequestOrderTest {
    private static final int KEY_COUNT = 12;

    /** A request with the keys that it touches, as bit sets. */
    private static final class Request {
        private final BitSet used = new BitSet();
        private final BitSet written = new BitSet();
        private RequestOrder.Ticket ticket;
        private int startCount;

        boolean conflicts(Request other) {
            return written.intersects(other.used) || used.intersects(other.written);
        }
    }

    @Test
    void shouldStartARequestExactlyWhenNoEarlierOneConflicts() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            ArrayDeque<Runnable> tasks = new ArrayDeque<>();
            RequestOrder order = new RequestOrder(tasks::add);
            List<Request> pending = new ArrayList<>();
            for (int step = 0; step < 100; step++) {
                for (int i = random.nextInt(3); i > 0 && !pending.isEmpty(); i--) {
                    order.remove(pending.remove(random.nextInt(pending.size())).ticket);
                }
                pending.add(add(order, random));
                while (!tasks.isEmpty()) {
                    tasks.poll().run();
                }
                for (int i = 0; i < pending.size(); i++) {
                    boolean isBlocked = pending.subList(0, i).stream().anyMatch(pending.get(i)::conflicts);
                    assertEquals(isBlocked ? 0 : 1, pending.get(i).startCount, "seed " + seed + ", step " + step);
                }
            }
        }
    }

    private static Request add(RequestOrder order, Random random) {
        Request request = new Request();
        Footprint footprint = new Footprint();
        for (int i = random.nextInt(4); i > 0; i--) {
            int first = random.nextInt(KEY_COUNT);
            int end = random.nextInt(KEY_COUNT);
            boolean isRange = random.nextInt(4) == 0;
            boolean isWrite = random.nextBoolean();
            footprint.keys(key(first), isRange ? key(end) : ByteString.EMPTY, isWrite);
            int limit = !isRange ? first + 1 : end == 0 ? KEY_COUNT : Math.max(first, end);
            request.used.set(first, limit);
            request.written.set(first, isWrite ? limit : first);
        }
        request.ticket = order.add(footprint, () -> request.startCount++);
        order.advance(request.ticket);
        return request;
    }

    private static ByteString key(int number) {
        return ByteString.copyFrom(new byte[] {(byte) (20 * number)});
    }
}
