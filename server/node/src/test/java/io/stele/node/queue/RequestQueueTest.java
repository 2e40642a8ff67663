package io.stele.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RequestQueueTest {
    @Test
    void shouldKeepOrderAndReturnEveryByteWhateverRemovesARequest() {
        RequestCodec codec = new RequestCodec();
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            MemoryAccount account = new MemoryAccount(10_000);
            RequestQueue<Envelope> queue = RequestQueue.of(account);
            List<Envelope> model = new ArrayList<>();
            for (int id = 1; id <= 500; id++) {
                long connectionId = random.nextInt(5);
                switch (random.nextInt(8)) {
                    case 0 -> assertSame(model.isEmpty() ? null : model.remove(0), queue.poll(), "seed " + seed);
                    case 1 -> {
                        List<Envelope> removed = new ArrayList<>();
                        queue.removeIf(request -> request.connectionId() == connectionId, removed::add);
                        assertEquals(
                                model.stream()
                                        .filter(request -> request.connectionId() == connectionId)
                                        .toList(),
                                removed,
                                "seed " + seed);
                        model.removeAll(removed);
                    }
                    case 2 -> {
                        long wanted = id - 1L;
                        Envelope expected = model.stream()
                                .filter(request -> request.is(connectionId, wanted))
                                .findAny()
                                .orElse(null);
                        assertSame(expected, queue.remove(connectionId, wanted), "seed " + seed);
                        model.remove(expected);
                    }
                    default -> {
                        int length = codec.encode(Request.put("key", "v".repeat(random.nextInt(1000))), id);
                        Envelope request =
                                new Envelope().open(Origin.CLIENT, connectionId, codec.buffer(), 0, length, id);
                        assertEquals(
                                account.bytes() < 10_000 && model.add(request),
                                queue.offer(request.retain()),
                                "seed " + seed);
                    }
                }
                assertEquals(model.stream().mapToLong(Envelope::footprint).sum(), account.bytes(), "seed " + seed);
                assertEquals(
                        !model.isEmpty() && model.get(0).correlationId() <= id - 9,
                        queue.hasExpired(Envelope.TIMEOUT_NS + id - 9),
                        "seed " + seed);
            }
        }
    }
}
