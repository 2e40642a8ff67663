package io.stele.perf.target;

import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A client with a thread of its own, which also runs its callbacks. While a callback blocks, it reads nothing. */
public record Link(Target target, LoadClient client) implements AutoCloseable {
    /** Outlasts the kill of a leader. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long CREATED_SECONDS_MAX = 60;

    /** Each number begins at another endpoint. */
    public static Link open(String protocol, List<String> endpoints, Access access, int number) {
        List<String> turned = new ArrayList<>(endpoints);
        Collections.rotate(turned, -number);
        ServerInfo server = new ServerInfo(turned, access);
        Target target = switch (protocol) {
            case "stele" ->
                new SteleTarget(
                        access.context(turned).directCallbacks(true).requestTimeout(TIMEOUT), server, 1, 1, false);
            case "etcd" -> new EtcdTarget(turned, access, server, 1, 1);
            default -> throw new BenchException("unknown target '" + protocol + "'");
        };
        try {
            return new Link(target, target.connect());
        } catch (RuntimeException e) {
            target.close();
            throw e;
        }
    }

    /** Waits for the results of {@link LoadClient#watch}. */
    public static void awaitCreated(List<Future<?>> watches) throws InterruptedException {
        try {
            for (Future<?> created : watches) {
                created.get(CREATED_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new BenchException("a watch could not be created: " + Reason.of(e), e);
        }
    }

    @Override
    public void close() {
        client.close();
        target.close();
    }
}
