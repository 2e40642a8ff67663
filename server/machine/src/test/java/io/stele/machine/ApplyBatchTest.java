package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.model.RequestGenerator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A machine that applies in batches of any length, against one that uses none. */
class ApplyBatchTest {
    @AutoClose("checkAndClose")
    private final MachineFixture batched = new MachineFixture().withExtents();

    @AutoClose("checkAndClose")
    private final MachineFixture single = new MachineFixture().withExtents();

    private final ApplyBatch batch = batched.machine().batch();
    private final RequestCodec codec = new RequestCodec();
    private final List<Long> sessions = new ArrayList<>();
    private long sequence = 10;

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 40})
    @Tag("slow")
    void shouldGiveTheSameRepliesAndDigests(int sessionCount) {
        Random random = new Random(sessionCount);
        RequestGenerator generator = new RequestGenerator(sessionCount, 50, 4);
        for (int i = 0; i < sessionCount; i++) {
            sessions.add(((Reply.OpenSession) askBoth(new Request.OpenSession(i))).id());
        }
        for (int round = 0; round < 150; round++) {
            List<Request> requests = Stream.generate(() -> random.nextInt(5) == 0
                            ? generator.next(single.machine().revision())
                            : put(random))
                    .limit(random.nextInt(1, 40))
                    .toList();
            for (Request request : requests) {
                batch.announce(StateMachine.COMMAND, codec.buffer(), 0, codec.encode(request, 1));
            }
            batch.begin();
            requests.forEach(this::askBoth);
            switch (random.nextInt(16)) {
                case 0 -> batched.checkpoint();
                case 1 -> batched.store().pin().close();
                case 2 -> batched.settle();
                default -> batch.end();
            }
        }
        batched.checkpointAndRestart();
    }

    @Test
    void shouldIgnoreDamageInAnAnnouncedEntry() {
        Request put = Request.txn(Request.put("key", "value"));
        askBoth(put);
        int length = codec.encode(put, 1);
        UnsafeBuffer entry = new UnsafeBuffer(new byte[length]);
        for (int bit = 0; bit < length * Byte.SIZE; bit++) {
            entry.putBytes(0, codec.buffer(), 0, length);
            entry.putByte(bit / Byte.SIZE, (byte) (entry.getByte(bit / Byte.SIZE) ^ (1 << (bit % Byte.SIZE))));
            batch.announce(StateMachine.COMMAND, entry, 0, length);
            batch.announce(StateMachine.COMMAND, entry, 0, length ^ (1 << (bit % Integer.SIZE)));
            batch.begin();
        }
        askBoth(put);
        batch.end();
    }

    /** Some are repeated writes of their session. */
    private Request put(Random random) {
        String value = "v".repeat(random.nextInt(random.nextInt(10) == 0 ? 5000 : 400));
        return new Request.Once(
                sessions.get(random.nextInt(sessions.size())),
                sequence++ - random.nextInt(2),
                new Request.Put("~" + random.nextInt(1000), value, 0, random.nextInt(8) == 0, false, false));
    }

    private Reply askBoth(Request request) {
        Reply reply = single.ask(request);
        assertEquals(reply, batched.ask(request), request::toString);
        assertEquals(single.machine().digestLow(), batched.machine().digestLow());
        assertEquals(single.machine().digestHigh(), batched.machine().digestHigh());
        return reply;
    }
}
