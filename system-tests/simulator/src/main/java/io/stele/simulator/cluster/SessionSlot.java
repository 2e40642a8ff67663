package io.stele.simulator.cluster;

import io.stele.protocol.ApiError;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.cluster.check.SingleWriterKey;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.ExactlyOnceWrite;
import io.stele.simulator.workload.RequestWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** One slot of a session, which writes to its own key with consecutive sequence numbers. */
final class SessionSlot {
    /** Slots in a session. */
    static final int SLOTS = 128;

    private static final int LONG_VALUE = 2500;

    /** A write with its sequence number and every transmission of it. */
    private static final class Attempt {
        final ExactlyOnceWrite write;
        final long sessionId;
        final long sequence;
        final List<Call> copies = new ArrayList<>();
        byte[] answer;
        boolean isDone;

        Attempt(ExactlyOnceWrite write, long sessionId, long sequence) {
            this.write = write;
            this.sessionId = sessionId;
            this.sequence = sequence;
        }

        boolean isUnderWay() {
            return copies.stream().anyMatch(copy -> copy.outcome == Call.Outcome.WAITING);
        }
    }

    private final ExactlyOnceClient client;
    private final ClusterWorld world;
    private final String name;
    private final SingleWriterKey key;
    private final int slot;
    private final SplittableRandom random;

    /** The writes that may still get a reply, oldest first. */
    private final List<Attempt> attempts = new ArrayList<>();

    /** Null if no write is in progress. */
    private Attempt current;

    private Call read;
    private boolean hasRead;
    private long sequence;

    SessionSlot(ExactlyOnceClient client, ClusterWorld world, String name, int slot, SplittableRandom random) {
        this.client = client;
        this.world = world;
        this.name = name;
        this.slot = slot;
        this.random = random;
        key = new SingleWriterKey(ClusterOptions.EXACTLY_ONCE_KEYS + name);
        sequence = slot;
    }

    boolean isIdle() {
        return current == null && read == null;
    }

    /** Whether the last write was abandoned and could still be applied. */
    boolean hasGivenUp() {
        return key.isUnknown();
    }

    /** Schedules a final read of the key. */
    void settle() {
        hasRead = false;
    }

    boolean isSettled() {
        return isIdle() && hasRead && key.isKnown();
    }

    /** Sequence numbers restart in the next session. The lost session's writes will never be applied. */
    void onSessionLost() {
        sequence = slot;
        if (current != null) {
            giveUp();
        }
    }

    private void giveUp() {
        world.coverage.note(Sometimes.SESSION_WRITE_ABANDONED);
        current = null;
        key.onGivenUp();
    }

    void step(long sessionId, boolean isSettling) {
        if (read != null) {
            read = read.outcome == Call.Outcome.WAITING ? read : null;
        } else if (current != null) {
            retryIfDue(isSettling);
        } else if (!key.isUnknown() && (!key.isKnown() || isSettling)) {
            if (!hasRead || !key.isKnown()) {
                read = client.send(0, id -> new RequestWriter().get(key.key()), "read " + name);
            }
        } else {
            sequence += (long) SLOTS * (1 + (sequence == 0 ? 0 : random.nextInt(2)));
            current = new Attempt(next(), sessionId, sequence);
            attempts.removeIf(attempt -> !attempt.isUnderWay());
            attempts.add(current);
            send(0);
        }
    }

    private ExactlyOnceWrite next() {
        byte[] value = new byte[random.nextInt(8) == 0 ? LONG_VALUE : 8 + random.nextInt(16)];
        random.nextBytes(value);
        if (key.isUnknown()) {
            return key.write(ExactlyOnceWrite.Kind.SET, value);
        }
        return switch (random.nextInt(5)) {
            case 0 -> key.write(ExactlyOnceWrite.Kind.REMOVE, null);
            case 1, 2 -> key.write(ExactlyOnceWrite.Kind.ADVANCE, value);
            default -> key.write(ExactlyOnceWrite.Kind.PUT, value);
        };
    }

    /** Retries the write when no reply can arrive any more, or sends it to a second member before that. */
    private void retryIfDue(boolean isSettling) {
        if (current.isUnderWay()) {
            if (client.chance(world.options.once.secondOneIn) && current.copies.size() < 4) {
                world.coverage.note(Sometimes.SESSION_WRITE_SENT_TO_TWO);
                send(1);
            }
        } else if (!isSettling && client.chance(world.options.once.giveUpOneIn)) {
            giveUp();
        } else {
            send(random.nextInt(2));
        }
    }

    private void send(int connection) {
        Attempt attempt = current;
        boolean isNumbered = world.ports.writesAreNumbered();
        attempt.copies.add(client.send(
                connection,
                id -> attempt.write.request(isNumbered ? attempt.sessionId : 0, isNumbered ? attempt.sequence : 0),
                attempt.write + " number " + attempt.sequence + " in " + Long.toHexString(attempt.sessionId)
                        + (attempt.copies.isEmpty() ? "" : ", again")));
    }

    /** False if the call does not belong to this slot. */
    boolean onAnswered(Call call, String error) {
        if (call == read) {
            read = null;
            if (error == null) {
                key.onRead(CanonicalReply.canonical(call.frames));
                hasRead = true;
                world.coverage.note(Sometimes.SESSION_WRITE_SETTLED);
            }
            return true;
        }
        for (Attempt attempt : attempts) {
            if (attempt.copies.contains(call)) {
                onAnswered(attempt, call, error);
                return true;
            }
        }
        return false;
    }

    private void onAnswered(Attempt attempt, Call call, String error) {
        // These writes name no revision, so only the result of an earlier copy can have been compacted.
        boolean isForgotten = ApiError.REPLY_LOST.text().equals(error)
                || ApiError.COMPACTED.text().equals(error);
        if (error == null || isForgotten) {
            onDone(attempt, call, isForgotten);
        } else if (error.equals(ApiError.SESSION_NOT_FOUND.text())) {
            world.coverage.note(Sometimes.SESSION_EVICTED);
            client.loseSession(attempt.sessionId);
        } else if (error.equals(ApiError.SEQUENCE_OVERTAKEN.text())) {
            world.coverage.note(Sometimes.SESSION_WRITE_OVERTAKEN);
            if (attempt.sequence == sequence && attempt == attempts.get(attempts.size() - 1)) {
                throw new Violation("exactly once", call + " is reported as overtaken, but no later write was sent");
            }
        } else if (!call.wasRefused) {
            throw new Violation("exactly once", call + " was answered " + error);
        } else if (attempt == current && error.equals(ApiError.NO_SPACE.text())) {
            giveUp(); // the refusal may have been remembered
        }
    }

    private void onDone(Attempt attempt, Call call, boolean isForgotten) {
        byte[] answer = CanonicalReply.addressed(CanonicalReply.canonical(call.frames), 0);
        if (attempt.copies.size() > 1 && (isForgotten || answer.length > LONG_VALUE)) {
            world.coverage.note(Sometimes.SESSION_LONG_REPLY_REPEATED);
        }
        if (!isForgotten && attempt.answer != null && !Arrays.equals(attempt.answer, answer)) {
            throw new Violation(
                    "exactly once",
                    call + " was answered" + CanonicalReply.text(answer) + "\n  and before"
                            + CanonicalReply.text(attempt.answer));
        }
        attempt.answer = isForgotten ? attempt.answer : answer;
        if (attempt.copies.size() > 1 && !attempt.isDone) {
            world.coverage.note(Sometimes.SESSION_WRITE_REPEATED);
        }
        attempt.isDone = true;
        if (attempt == current) {
            current = null;
            hasRead = false;
            if (isForgotten) {
                key.onDoneUnseen(attempt.write);
            } else {
                key.onDone(attempt.write, answer);
            }
        }
    }
}
