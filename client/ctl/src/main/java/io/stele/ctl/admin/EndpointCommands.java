package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.MaintenanceClient;
import io.stele.client.StatusResult;
import io.stele.client.VersionResult;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.ListFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.GoNumber;
import io.stele.protocol.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The commands endpoint health, status and hashkv. They query all endpoints concurrently, each on its own connection.
 */
public final class EndpointCommands {
    private EndpointCommands() {}

    private record Answer<T>(String endpoint, T value, String error) {}

    public static int health(Invocation invocation) {
        ListFormat format = invocation.anyFormat();
        List<ListFormat.Health> list = concurrently(invocation, EndpointCommands::health);
        format.health(list);
        if (!list.stream().allMatch(ListFormat.Health::healthy)) {
            throw new CliException(CliException.ERROR, "unhealthy cluster");
        }
        return 0;
    }

    static List<String> endpoints(Invocation invocation) {
        return invocation.flag("cluster") ? MemberCommands.clusterEndpoints(invocation) : invocation.endpoints();
    }

    /** A linearizable read shows that the member and a quorum work. */
    private static ListFormat.Health health(Connection connection, String endpoint) {
        long startNs = System.nanoTime();
        String error = "";
        try {
            await(connection.client().kv().get("health"));
        } catch (CliException e) {
            error = e.is(ApiError.PERMISSION_DENIED) ? "" : e.getMessage();
        }
        String took = GoNumber.formatDuration(System.nanoTime() - startNs);
        if (error.isEmpty()) {
            error = alarms(connection);
        }
        return new ListFormat.Health(endpoint, error.isEmpty(), took, error);
    }

    /** A responsive member may still refuse all writes. Returns the error for its alarms, or an empty text. */
    private static String alarms(Connection connection) {
        try {
            StringBuilder active = new StringBuilder();
            await(connection.client().maintenance().alarms())
                    .alarms()
                    .forEach(alarm -> active.append(alarm.kind()).append(' '));
            return active.length() == 0 ? "" : "Active Alarm(s): " + active;
        } catch (CliException e) {
            return "Unable to fetch the alarm list";
        }
    }

    public static int status(Invocation invocation) {
        ListFormat format = invocation.anyFormat();
        List<ListFormat.EndpointStatus> list = new ArrayList<>();
        boolean withLevels = invocation.flag("feature-level");
        record Report(StatusResult status, VersionResult levels) {}
        int exitCode = queryAll(
                invocation,
                member -> new Report(await(member.status()), withLevels ? await(member.version()) : null),
                "Failed to get the status of endpoint ",
                (endpoint, report) ->
                        list.add(new ListFormat.EndpointStatus(endpoint, report.status(), report.levels())));
        format.status(list);
        return exitCode;
    }

    public static int hashKv(Invocation invocation) {
        ListFormat format = invocation.anyFormat();
        long revision = invocation.number("rev");
        List<ListFormat.EndpointHash> list = new ArrayList<>();
        int exitCode = queryAll(
                invocation,
                member -> await(member.hashKv(revision)),
                "Failed to get the hash of endpoint ",
                (endpoint, hash) -> list.add(new ListFormat.EndpointHash(endpoint, hash)));
        format.hashes(list);
        return exitCode;
    }

    /** Runs one query on all endpoints. Failures are printed, and determine the exit code. */
    private static <T> int queryAll(
            Invocation invocation,
            Function<MaintenanceClient, T> question,
            String complaint,
            BiConsumer<String, T> printer) {
        int exitCode = 0;
        for (Answer<T> result : concurrently(invocation, (connection, at) -> result(connection, at, question))) {
            if (result.value() != null) {
                printer.accept(result.endpoint(), result.value());
            } else {
                exitCode = CliException.ERROR;
                invocation.console().complain(complaint + result.endpoint() + " (" + result.error() + ")");
            }
        }
        return exitCode;
    }

    private static <T> Answer<T> result(
            Connection connection, String endpoint, Function<MaintenanceClient, T> question) {
        try {
            return new Answer<>(endpoint, question.apply(connection.client().maintenance()), "");
        } catch (CliException e) {
            return new Answer<>(endpoint, null, e.getMessage());
        }
    }

    /** The results are in the order of the endpoints. */
    private static <T> List<T> concurrently(Invocation invocation, BiFunction<Connection, String, T> query) {
        List<CompletableFuture<T>> queries = new ArrayList<>();
        for (String endpoint : endpoints(invocation)) {
            Connection connection = invocation.connection(List.of(endpoint));
            queries.add(
                    CompletableFuture.supplyAsync(() -> query.apply(connection, endpoint), EndpointCommands::onThread));
        }
        return queries.stream().map(CompletableFuture::join).toList();
    }

    private static void onThread(Runnable task) {
        Thread thread = new Thread(task, "endpoint");
        thread.setDaemon(true);
        thread.start();
    }
}
