package io.stele.client;

import io.stele.client.internal.Network;
import io.stele.client.internal.Scheduler;
import java.util.function.Supplier;

/** Reaches the settings that put a client on a simulation's clock and network. */
public final class SimulatedContext {
    private SimulatedContext() {}

    public static ClientContext on(Scheduler scheduler, Supplier<Network> networks) {
        ClientContext context =
                new ClientContext().connectLazily(true).directCallbacks(true).memoryMax(1 << 30);
        context.settings.scheduler = scheduler;
        context.settings.threads = scheduler;
        context.settings.networks = networks;
        return context;
    }

    /** What counts towards {@link ClientContext#memoryMax}. */
    public static long usedBytes(SteleClient client) {
        return client.core.dispatcher.budget.usedBytes();
    }
}
