package io.stele.gateway.port;

import io.stele.transport.LimitLog;
import io.stele.transport.client.MemoryAccount;
import io.stele.transport.client.MemoryBudget;
import java.util.function.LongSupplier;

/** Budgets for tests, each in a member's memory of its own. */
public final class Budgets {
    private Budgets() {}

    public static MemoryAccount account() {
        return new MemoryBudget(MemoryBudget.FULL_BYTES).account(MemoryBudget.Use.UNREAD_RESPONSES);
    }

    public static LimitLog unlogged() {
        return new LimitLog(line -> {}, () -> 0);
    }

    public static UnreadBudget unread(long bytesMax) {
        return new UnreadBudget(account(), bytesMax, unlogged());
    }

    public static PartialBudget partial(long bytesMax, long requestBytesMax, LongSupplier clockNs) {
        return new PartialBudget(account(), bytesMax, 1, requestBytesMax, unlogged(), clockNs);
    }
}
