package io.stele.perf.cli;

import io.stele.perf.dev.differential.DifferentialPlan;
import io.stele.perf.dev.differential.DifferentialResult;
import io.stele.perf.dev.differential.DifferentialRun;
import io.stele.perf.guard.Reservation;
import io.stele.perf.option.Subcommand;
import io.stele.perf.report.Figures;
import io.stele.perf.report.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench differential}: compares Stele's responses with etcd's. */
@Command(
        name = "differential",
        description = {
            "Sends the same gRPC requests to Stele and etcd and compares responses, codes and error texts.",
            "Covers keys, transactions, compaction, leases, watches, users, roles, maintenance and membership.",
            "Starts both servers unless endpoints are given. Exits with 1 if a response differs."
        })
final class DifferentialCommand extends Subcommand {
    private static final int PERCENT = 100;

    @Option(names = "--requests", paramLabel = "N", description = "Number of requests. Default: ${DEFAULT-VALUE}")
    private int requests = 100_000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the request generator. Default: ${DEFAULT-VALUE}")
    private long seed = 1;

    @Option(
            names = "--users",
            paramLabel = "PERCENT",
            description = "Share of user and role requests. Default: ${DEFAULT-VALUE}")
    private int userPercent = 10;

    @Option(names = "--auth", description = "Enable authentication and send each request as a random user.")
    private boolean auth;

    @Option(
            names = Reservation.WHOLE_STORE_FLAG,
            description = "Let --auth enable authentication on the servers at the endpoints. It stays enabled.")
    private boolean changesAny;

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description = "A Stele server that was never used. Default: start one")
    private String endpoint;

    @Option(
            names = "--peer-endpoints",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description = "An etcd that was never used. Default: start the etcd on the PATH")
    private String peer;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(
                requests >= 1 && userPercent >= 0 && userPercent <= PERCENT,
                "--requests must be positive, --users between 0 and " + PERCENT);
        require((endpoint == null) == (peer == null), "--endpoints and --peer-endpoints go together");
        require(
                endpoint == null || !auth || changesAny,
                "--auth would enable authentication on both servers, which " + Reservation.WHOLE_STORE_FLAG
                        + " allows");
        DifferentialPlan plan = new DifferentialPlan(requests, seed, userPercent, auth);
        IntConsumer progress = done -> print("requests " + Figures.count(done) + " of " + Figures.count(requests));
        DifferentialResult result = endpoint == null
                ? DifferentialRun.run(plan, progress)
                : DifferentialRun.run(plan, endpoint, peer, progress);
        print(result);
        return result.differences().isEmpty() ? 0 : 1;
    }

    private void print(DifferentialResult result) {
        List<List<String>> rows = new ArrayList<>();
        int sent = 0;
        for (var kind : result.sent().entrySet()) {
            sent += kind.getValue();
            rows.add(List.of(
                    kind.getKey(),
                    Figures.count(kind.getValue()),
                    Figures.count(result.refused().getOrDefault(kind.getKey(), 0))));
        }
        out().print(TextTable.format(List.of("request", "sent", "refused"), rows));
        print("compared with etcd " + result.etcdVersion()
                + (auth ? "; permission denied: " + Figures.count(result.denied()) : ""));
        result.omissions().forEach(omission -> print("omitted  " + omission));
        result.explained().forEach((cause, count) -> print("known    " + count + " times: " + cause));
        result.differences().forEach(difference -> print("differs  " + difference));
        print((result.differences().isEmpty() ? "PASS" : "FAIL") + "  " + Figures.count(sent)
                + " requests of seed " + seed + ", "
                + result.differences().size() + " unexplained differences");
    }
}
