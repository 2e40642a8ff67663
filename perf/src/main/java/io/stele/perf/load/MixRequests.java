package io.stele.perf.load;

import java.util.Arrays;
import java.util.Map;
import java.util.function.LongConsumer;

/** One slot's random choices from a phase's operations, keys and values. */
final class MixRequests implements Slot.Requests {
    private final Phase phase;
    private final LoadKeys keys;
    private final LoadClient loadClient;
    private final Permit permit;
    private final byte[] key;
    private final Map<Long, Long> revisions;
    private long random;
    private long number;
    private Operation operation;
    private int valueOffset;
    private int valueLength;

    MixRequests(Phase phase, int slot, LoadClient loadClient, Permit permit, Map<Long, Long> revisions) {
        this.revisions = revisions;
        this.phase = phase;
        this.loadClient = loadClient;
        this.permit = permit;
        keys = phase.keys();
        key = keys.newKey();
        // Not a multiple of nextRandom()'s step, or consecutive seeds would give the same sequence, shifted.
        random = phase.seed() * 0xD1342543DE82EF95L + slot;
    }

    @Override
    public int choose(long ticket) {
        int lane = phase.mix().pick(nextRandom());
        operation = phase.mix().operations().get(lane);
        long drawn = nextRandom();
        number = phase.sequential() ? ticket % keys.keyCount() : keys.pick(drawn);
        keys.number(key, number);
        valueOffset = keys.valueOffset(drawn >>> 20);
        valueLength = keys.pickValueLength(drawn);
        return lane;
    }

    @Override
    public long storedBytes() {
        return operation.storedBytes(key.length, valueLength);
    }

    @Override
    public void send(long ticket, long lateNs, Completion completion) {
        switch (operation) {
            case GET -> loadClient.get(key, phase.serializable(), completion);
            case PUT -> loadClient.put(key, keys.values(), valueOffset, valueLength, completion);
            case TXN -> loadClient.txn(key, keys.values(), valueOffset, valueLength, completion);
            case CAS -> cas(Arrays.copyOfRange(keys.values(), valueOffset, valueOffset + valueLength), completion);
            case DELETE -> loadClient.delete(key, completion);
            case LIST -> loadClient.list(keys.from(), keys.to(), phase.listLimit(), phase.serializable(), completion);
            case LOCK -> lock(LoadKeys.lockOf(key), completion);
        }
    }

    private void cas(byte[] value, Completion completion) {
        LongConsumer endOrRepeat = written -> {
            if (written > 0) {
                completion.onSuccess(written, value.length);
            } else if (completion.onConflict()) {
                cas(value, completion);
            }
        };
        LongConsumer current = revision -> revisions.put(number, revision);
        loadClient.cas(
                key,
                revisions.getOrDefault(number, 0L),
                value,
                current,
                Completion.of(endOrRepeat, completion::onFailure));
    }

    private void lock(byte[] lock, Completion completion) {
        LongConsumer unlock = created -> {
            if (created == 0) {
                completion.onSuccess(0, 0);
            } else {
                loadClient.delete(lock, completion);
            }
        };
        loadClient.create(lock, permit.lease(nextRandom()), Completion.of(unlock, completion::onFailure));
    }

    /** SplitMix64. */
    private long nextRandom() {
        random += 0x9E3779B97F4A7C15L;
        return LoadKeys.mix(random);
    }
}
