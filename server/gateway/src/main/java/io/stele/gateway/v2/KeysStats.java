package io.stele.gateway.v2;

import com.google.gson.JsonObject;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts this member's v2 operations for {@code /v2/stats}. Thread-safe. */
final class KeysStats {
    /** etcd's counter names, in its order. */
    private static final Map<Action, String> NAMES = new EnumMap<>(Map.of(
            Action.GET, "gets",
            Action.SET, "sets",
            Action.CREATE, "create",
            Action.UPDATE, "update",
            Action.DELETE, "delete",
            Action.COMPARE_AND_SWAP, "compareAndSwap",
            Action.COMPARE_AND_DELETE, "compareAndDelete"));

    private final Map<Action, LongAdder> succeeded = new EnumMap<>(Action.class);
    private final Map<Action, LongAdder> failed = new EnumMap<>(Action.class);
    private final LongAdder waits = new LongAdder();

    KeysStats() {
        for (Action action : NAMES.keySet()) {
            succeeded.put(action, new LongAdder());
            failed.put(action, new LongAdder());
        }
    }

    void onDone(Action action, boolean success) {
        (success ? succeeded : failed).get(action).increment();
    }

    void onWaitBegun() {
        waits.increment();
    }

    void onWaitEnded() {
        waits.decrement();
    }

    String json() {
        JsonObject json = new JsonObject();
        NAMES.forEach((action, name) -> {
            json.addProperty(name + "Success", succeeded.get(action).sum());
            json.addProperty(name + "Fail", failed.get(action).sum());
        });
        json.addProperty("watchers", waits.sum());
        return json.toString();
    }
}
