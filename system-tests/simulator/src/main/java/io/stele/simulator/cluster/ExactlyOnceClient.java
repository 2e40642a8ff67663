package io.stele.simulator.cluster;

import io.stele.protocol.ApiError;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.ExactlyOnceOptions;
import io.stele.simulator.workload.RequestWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/**
 * A client with an exactly-once session. It retries each write with the same sequence number, at any member, until it
 * knows the outcome. Sometimes it abandons a write, closes the session or finds it evicted.
 */
final class ExactlyOnceClient {
    private static final int FIRST_NUMBER = 300;

    private final ClusterWorld world;
    private final ExactlyOnceOptions options;
    private final SplittableRandom random;
    private final int place;
    private final String name;

    /** Several connections, so that a write can be in flight to two members. */
    private final List<ClusterClient> clients = new ArrayList<>();

    private final List<SessionSlot> slots = new ArrayList<>();

    /** 0 if there is no session. */
    private long sessionId;

    private Call opening;
    private Call closing;
    private long closingId;
    private boolean isSettling;

    ExactlyOnceClient(ClusterWorld world, int number) {
        this.world = world;
        options = world.options.once;
        random = world.prng.stream(Decision.EXACTLY_ONCE, number, 0);
        name = "writer " + number;
        for (int i = 0; i < 2; i++) {
            ClusterClient client = ClusterClient.passive(world, FIRST_NUMBER + 2 * number + i);
            client.listener(this::onAnswered);
            clients.add(client);
        }
        int firstSlot = random.nextInt(SessionSlot.SLOTS);
        for (int i = 0; i < options.slotCount; i++) {
            slots.add(new SessionSlot(this, world, name + "/" + i, (firstSlot + i * 13) % SessionSlot.SLOTS, random));
        }
        place = world.scheduler.add(this::turn);
        world.scheduler.set(place, world.time.nanoTime() + ClusterOptions.around(random, options.thinkNs));
    }

    /** Starts no more writes, but resolves the outstanding ones. */
    void settle() {
        isSettling = true;
        slots.forEach(SessionSlot::settle);
    }

    boolean isSettled() {
        return closing == null && slots.stream().allMatch(SessionSlot::isSettled);
    }

    private void turn() {
        long nowNs = world.time.nanoTime();
        world.scheduler.set(place, nowNs + ClusterOptions.around(random, options.thinkNs));
        if ((isSettling && isSettled()) || !clients.stream().allMatch(client -> client.ensureConnected(random))) {
            return;
        }
        if (closing != null) {
            close();
        } else if (sessionId == 0) {
            open();
        } else if (!isSettling && chance(options.closeOneIn) && slots.stream().allMatch(SessionSlot::isIdle)) {
            closingId = sessionId;
            // An abandoned write may still be in flight, and only closing the session prevents it from being applied.
            if (random.nextBoolean() || slots.stream().anyMatch(SessionSlot::hasGivenUp)) {
                close();
            } else {
                loseSession(sessionId);
            }
        } else {
            slots.forEach(slot -> slot.step(sessionId, isSettling));
        }
    }

    boolean chance(int oneIn) {
        return oneIn > 0 && random.nextInt(oneIn) == 0;
    }

    private void open() {
        if (opening == null || opening.outcome != Call.Outcome.WAITING) {
            long nonce = random.nextLong();
            opening = send(0, id -> new RequestWriter().openSession(nonce), "open a session");
            for (int i = random.nextInt(options.unusedMax + 1); i > 0; i--) {
                send(1, id -> new RequestWriter().openSession(id), "open a session that stays unused");
            }
        }
    }

    private void close() {
        if (closing == null || closing.outcome != Call.Outcome.WAITING) {
            closing = send(
                    0,
                    id -> new RequestWriter().closeSession(closingId),
                    "close session " + Long.toHexString(closingId));
        }
    }

    /** Sends a request over one of the connections. */
    Call send(int connection, LongFunction<RequestWriter> request, String text) {
        return clients.get(connection).send(id -> {
            Call call = request.apply(id).call(id, name + ": " + text);
            call.isOfOwnKey = true;
            return call;
        });
    }

    private void onAnswered(Call call) {
        String error = call.error();
        if (call.logIndex != 0 && ApiError.TOO_MANY_REQUESTS.text().equals(error)) {
            world.coverage.note(Sometimes.SESSION_REFUSED);
        }
        if (call == opening) {
            sessionId = error == null ? CanonicalReply.openedSession(call.frames.get(0)) : sessionId;
        } else if (call == closing) {
            if (error == null || error.equals(ApiError.SESSION_NOT_FOUND.text())) {
                world.coverage.note(Sometimes.SESSION_CLOSED);
                closing = null;
                loseSession(closingId);
            }
        } else if (call.templateId != OpenSessionRequestDecoder.TEMPLATE_ID) {
            boolean isKnown = slots.stream().anyMatch(slot -> slot.onAnswered(call, error));
            if (!isKnown && error == null) {
                throw new Violation("answers", call + " got a reply, but is not pending");
            }
        }
        if (call.wasRefused && random.nextBoolean()) {
            clients.forEach(ClusterClient::cut);
        }
    }

    /** The session was evicted or is idle, so none of its writes will be applied any more. */
    void loseSession(long id) {
        if (sessionId == id) {
            sessionId = 0;
            slots.forEach(SessionSlot::onSessionLost);
        }
    }
}
