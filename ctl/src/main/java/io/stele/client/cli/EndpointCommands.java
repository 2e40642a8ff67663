package io.stele.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The commands endpoint health, status and hashkv. They query all endpoints concurrently, each on its own connection.
 */
final class EndpointCommands {
    private static final Operation.Range ANY_KEY = new Operation.Range(
            "health",
            "",
            0,
            0,
            Operation.Order.NONE,
            Operation.Target.KEY,
            new Operation.Bounds(0, 0, 0, 0),
            new Operation.Form(false, false, false));

    private EndpointCommands() {}

    private record Answer<T>(T value, String error) {}

    static int health(Invocation invocation) {
        OutputFormat format = invocation.anyFormat(false);
        List<CompletableFuture<OutputFormat.Health>> queries = new ArrayList<>();
        for (String endpoint : endpoints(invocation)) {
            Store store = invocation.store(List.of(endpoint));
            queries.add(CompletableFuture.supplyAsync(() -> health(store, endpoint), EndpointCommands::onThread));
        }
        List<OutputFormat.Health> list = new ArrayList<>();
        boolean healthy = true;
        for (CompletableFuture<OutputFormat.Health> result : queries) {
            OutputFormat.Health health = result.join();
            healthy &= health.healthy();
            list.add(health);
        }
        format.health(list);
        if (!healthy) {
            throw new CliException(CliException.ERROR, "unhealthy cluster");
        }
        return 0;
    }

    private static List<String> endpoints(Invocation invocation) {
        return invocation.flag("cluster") ? MemberCommands.clusterEndpoints(invocation) : invocation.endpoints();
    }

    /** A linearizable read shows that the member and a quorum work. */
    private static OutputFormat.Health health(Store store, String endpoint) {
        long startNs = System.nanoTime();
        String error = "";
        try {
            store.range(ANY_KEY);
        } catch (CliException e) {
            error = e.getMessage();
        }
        String took = GoNumber.formatDuration(System.nanoTime() - startNs);
        if (error.isEmpty() || error.endsWith("permission denied")) {
            error = alarms(store);
        }
        return new OutputFormat.Health(endpoint, error.isEmpty(), took, error);
    }

    /** A responsive member may still refuse all writes. Returns the error for its alarms, or an empty text. */
    private static String alarms(Store store) {
        try {
            StringBuilder active = new StringBuilder();
            store.alarms().alarms().forEach(alarm -> active.append(alarm.kind()).append(' '));
            return active.length() == 0 ? "" : "Active Alarm(s): " + active;
        } catch (CliException e) {
            return "Unable to fetch the alarm list";
        }
    }

    static int status(Invocation invocation) {
        OutputFormat format = invocation.anyFormat(false);
        List<OutputFormat.EndpointStatus> list = new ArrayList<>();
        boolean withLevels = invocation.flag("feature-level");
        record Report(Reply.Status status, Reply.FeatureLevels levels) {}
        int exitCode = queryAll(
                invocation,
                store -> new Report(store.status(), withLevels ? store.featureLevels() : null),
                "Failed to get the status of endpoint ",
                (endpoint, report) ->
                        list.add(new OutputFormat.EndpointStatus(endpoint, report.status(), report.levels())));
        format.status(list);
        return exitCode;
    }

    static int hashKv(Invocation invocation) {
        OutputFormat format = invocation.anyFormat(false);
        long revision = invocation.number("rev");
        List<OutputFormat.EndpointHash> list = new ArrayList<>();
        int exitCode = queryAll(
                invocation,
                store -> store.hashKv(revision),
                "Failed to get the hash of endpoint ",
                (endpoint, hash) -> list.add(new OutputFormat.EndpointHash(endpoint, hash)));
        format.hashes(list);
        return exitCode;
    }

    /** Runs one query on all endpoints. Failures are printed, and determine the exit code. */
    private static <T> int queryAll(
            Invocation invocation, Function<Store, T> question, String complaint, BiConsumer<String, T> printer) {
        List<String> endpoints = endpoints(invocation);
        List<CompletableFuture<Answer<T>>> queries = new ArrayList<>();
        for (String endpoint : endpoints) {
            Store store = invocation.store(List.of(endpoint));
            queries.add(CompletableFuture.supplyAsync(() -> result(store, question), EndpointCommands::onThread));
        }
        int exitCode = 0;
        for (int i = 0; i < queries.size(); i++) {
            Answer<T> result = queries.get(i).join();
            if (result.value() != null) {
                printer.accept(endpoints.get(i), result.value());
            } else {
                exitCode = CliException.ERROR;
                invocation.console().complain(complaint + endpoints.get(i) + " (" + result.error() + ")");
            }
        }
        return exitCode;
    }

    private static <T> Answer<T> result(Store store, Function<Store, T> question) {
        try {
            return new Answer<>(question.apply(store), "");
        } catch (CliException e) {
            return new Answer<>(null, e.getMessage());
        }
    }

    private static void onThread(Runnable task) {
        Thread thread = new Thread(task, "endpoint");
        thread.setDaemon(true);
        thread.start();
    }
}
