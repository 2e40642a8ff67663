package io.stele.systemtests.bench;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.LeaseGrantResponse;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each check of {@code stele-bench} fails on a server with a fault of its kind. */
@Tag("slow")
final class PlantedFaultsTest {
    private static final String LEASE = "lease --leases=5 --duration=1s --election-timeout=60000";
    private static final String SPACE = "space --keys=100 --overwrites=0 --in-flight=8 --within=0s";

    private final AtomicInteger seen = new AtomicInteger();
    private EmbeddedStele server;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() {
        server = SmallNode.start(directory.resolve("member"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldFindLeasesThatWereNotRenewed() throws IOException {
        UnaryOperator<Message> lateRenewal = message -> {
            if (message instanceof LeaseKeepAliveRequest && seen.incrementAndGet() == 1) {
                LockSupport.parkNanos(Duration.ofSeconds(4).toNanos());
            }
            return message;
        };
        failing(LEASE + " --ttl=2", lateRenewal).assertHas("leases were not renewed in time");
    }

    @Test
    void shouldFindLeasesThatEndEarly() throws IOException {
        UnaryOperator<Message> falseTtl = message -> {
            if (message instanceof LeaseGrantResponse granted) {
                return granted.toBuilder().setTTL(60).build();
            }
            return message instanceof LeaseKeepAliveResponse renewed
                    ? renewed.toBuilder().setTTL(0).build()
                    : message;
        };
        failing(LEASE + " --ttl=60", falseTtl).assertHas("too early");
    }

    @Test
    void shouldFindALostEvent() throws IOException {
        failing("watch --watchers=1 --connections=1 --rate=20 --duration=1s --warm-up=0s", this::loseSecondEvent)
                .assertHas("events where the log has");
    }

    /** The first event belongs to the watch that finds the run's first revision. */
    private Message loseSecondEvent(Message message) {
        return message instanceof WatchResponse events && events.getEventsCount() > 0 && seen.incrementAndGet() == 2
                ? events.toBuilder().removeEvents(0).build()
                : message;
    }

    @Test
    void shouldFindALostEventInTheWarmUpOfKubernetes() throws IOException {
        failing("kubernetes --objects=100 --value-size=64 --watchers=1 --lists=1", this::loseSecondEvent)
                .assertHas("DIFFERENCE");
    }

    @Test
    void shouldFindAListThatLacksAKey() throws IOException {
        UnaryOperator<Message> shortList = message ->
                message instanceof RangeResponse list && list.getKvsCount() == 10 && seen.incrementAndGet() == 2
                        ? list.toBuilder().removeKvs(3).build()
                        : message;
        failing("lists --keys=10 --lists=2 --alone=100ms", shortList).assertHas("1 lists were wrong");
    }

    @Test
    void shouldFindADirectoryThatDoesNotShrink() throws IOException {
        Files.write(directory.resolve("leaked"), new byte[64 << 20]);
        failing(SPACE + " --ratio=5000 --data-dir=" + directory, message -> message)
                .assertHas("live bytes still after");
    }

    @Test
    void shouldNotMeasureAnotherDirectory() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        failing(SPACE + " --data-dir=" + empty, message -> message).assertHas("--data-dir is not the member's");
    }

    @Test
    void shouldRefuseARunThatEndsBeforeItsFaults() {
        BenchOutput.of("watch --members=3 --kill-every=10s", 2).assertHas("no leader would be killed");
        BenchOutput.of("watch --members=3 --stall-connections=1", 2).assertHas("no connection would stall");
        BenchOutput.of("crash --rounds=1 --faults=KILL,PAUSE", 2).assertHas("so that each is injected");
    }

    private BenchOutput failing(String command, UnaryOperator<Message> fault) throws IOException {
        try (TamperingProxy proxy = new TamperingProxy(SmallNode.address(server), fault)) {
            BenchOutput output =
                    BenchOutput.of(command + " --context=none --target=etcd --endpoints=" + proxy.address(), 1);
            assertFalse(output.text().contains("verified"), output::text);
            return output;
        }
    }
}
