package io.stele.simulator.recipes;

import io.stele.client.Bytes;
import io.stele.simulator.recipes.Store.Pair;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Checks that a call which has ended does not write a key after a later call on that key has succeeded. */
final class WriteOrder implements Store.Observer {
    private static final String MARK = "value-";

    private record Ended(String subject, long endNs) {}

    private final Events events;
    private final Map<String, Ended> ended = new HashMap<>();

    /** The start of the latest call on each subject that has succeeded. */
    private final Map<String, Long> succeededNs = new HashMap<>();

    private int count;

    WriteOrder(Events events, Store store) {
        this.events = events;
        store.observers.add(this);
    }

    /** Makes a call that writes the subject's key with a new value. */
    <T> CompletableFuture<T> write(String subject, Function<Bytes, CompletableFuture<T>> call) {
        String value = MARK + count++;
        long startNs = events.now();
        CompletableFuture<T> result = call.apply(Bytes.of(value));
        var unused = result.whenComplete((done, failure) -> {
            events.log(() -> subject + " has written " + value + ": " + failure);
            ended.put(value, new Ended(subject, events.now()));
            if (failure == null) {
                succeededNs.merge(subject, startNs, Math::max);
            }
        });
        return result;
    }

    @Override
    public void onPut(Pair pair) {
        Ended call = ended.get(pair.value());
        events.check(
                call == null || succeededNs.getOrDefault(call.subject, 0L) < call.endNs,
                "late write",
                () -> pair + " was applied after a later call had returned");
    }
}
