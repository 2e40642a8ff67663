package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.stele.protocol.LimitLog;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.limit.PartialBudget;

/** Budgets for tests, each in a member's memory of its own. */
public final class Budgets {
    private Budgets() {}

    public static MemoryAccount account() {
        return new MemoryBudget(MemoryBudget.FULL_BYTES).account(MemoryBudget.Use.UNREAD_RESPONSES);
    }

    /** An account that is full at this many bytes, and is never overdrawn. */
    public static MemoryAccount account(long limitBytes) {
        return new MemoryAccount(limitBytes, limitBytes, () -> false);
    }

    public static LimitLog unlogged() {
        return new LimitLog(line -> {}, () -> 0);
    }

    public static UnreadBudget unread(long bytesMax) {
        return new UnreadBudget(account(2 * bytesMax), bytesMax, unlogged());
    }

    public static PartialBudget partial(long bytesMax, long requestBytesMax) {
        return new PartialBudget(new MemoryAccount(bytesMax / 5, bytesMax, () -> false), requestBytesMax);
    }

    public static PartialRequests open(PartialBudget budget, Channel channel) {
        return new PartialRequests(budget, channel, unlogged());
    }
}
