package io.stele.simulator.cluster.check;

import io.stele.simulator.Violation;
import io.stele.simulator.cluster.check.Linearizability.Event;
import io.stele.simulator.cluster.check.Linearizability.Kind;
import io.stele.simulator.cluster.check.Linearizability.Result;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.model.SingleKey;
import io.stele.simulator.workload.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * The black-box check of what clients saw, using only real time. It covers runs in which only puts and deletes change
 * keys, and treats each key as a separate register.
 */
public final class RegisterHistories {
    private static final int EVENTS_MAX = 400;
    private static final int STEPS_MAX = 200_000;

    private final TreeMap<byte[], List<Event>> histories = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Call> removals = new ArrayList<>();
    private boolean isMixed;

    /** Adds a call as its client saw it. Calls must be added in the order of their IDs. */
    public void add(Call call) {
        SingleKey seen = SingleKey.of(call.request, call.isConfirmed);
        boolean isAnswered = call.outcome == Call.Outcome.ANSWERED;
        // Whether the error means that the request changed nothing.
        boolean isRefused = call.hasNoEffect || (isAnswered && call.error() != null);
        if (isRefused) {
            return;
        }
        long returnedNs = isAnswered ? call.returnedNs : Long.MAX_VALUE;
        switch (seen.kind()) {
            case GET -> {
                if (isAnswered) {
                    byte[] value = SingleKey.shown(CanonicalReply.canonical(call.frames));
                    history(seen.key()).add(new Event(Kind.READ, value, call.invokedNs, returnedNs));
                }
            }
            case PUT -> history(seen.key()).add(new Event(Kind.WRITE, seen.value(), call.invokedNs, returnedNs));
            case DELETE -> removals.add(call);
            case OTHER -> isMixed = true;
            case NEUTRAL -> {}
        }
    }

    /** Treats a range delete as one delete per key, which is weaker than its atomicity but implied by it. */
    private void spreadRemovals() {
        for (Call call : removals) {
            SingleKey seen = SingleKey.of(call.request);
            long returnedNs = call.outcome == Call.Outcome.ANSWERED ? call.returnedNs : Long.MAX_VALUE;
            for (byte[] key : histories.keySet()) {
                if (covers(seen, key)) {
                    history(key).add(new Event(Kind.WRITE, null, call.invokedNs, returnedNs));
                }
            }
        }
        removals.clear();
    }

    private static boolean covers(SingleKey removal, byte[] key) {
        byte[] end = removal.end();
        if (end.length == 0) {
            return Arrays.equals(removal.key(), key);
        }
        boolean isOpen = end.length == 1 && end[0] == 0;
        return Arrays.compareUnsigned(removal.key(), key) <= 0 && (isOpen || Arrays.compareUnsigned(key, end) < 0);
    }

    private List<Event> history(byte[] key) {
        return histories.computeIfAbsent(key, unused -> new ArrayList<>());
    }

    /** Checks every key's history, and returns the number that the search could decide. */
    public int check() {
        spreadRemovals();
        int decided = 0;
        for (var history : histories.entrySet()) {
            List<Event> events = history.getValue();
            if (isMixed || events.size() > EVENTS_MAX) {
                continue;
            }
            Result result = Linearizability.check(events, STEPS_MAX);
            if (result == Result.NOT_LINEARIZABLE) {
                throw new Violation(
                        "linearizability",
                        "no linearization explains the results of " + events.size() + " calls on one key");
            }
            decided += result == Result.LINEARIZABLE ? 1 : 0;
        }
        return decided;
    }
}
