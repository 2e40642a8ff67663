package io.stele.systemtests.responses;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseLeasesRequest;
import io.stele.gateway.etcdserverpb.LeaseLeasesResponse;
import io.stele.gateway.etcdserverpb.LeaseStatus;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.gateway.stelepb.IndexCreateRequest;
import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.simulator.model.ReferenceModel;
import io.stele.systemtests.responses.Client.Protocol;
import io.stele.transport.platform.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Every kind of long response, over every protocol and through each member of a cluster, equals the reference model's.
 * Each reader stops after the first bytes, and goes on only after further writes and a compaction.
 */
@Tag("slow")
final class LongResponsesTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 1);

    /** A pattern for the kinds of response, to narrow a failure down. */
    private static final String KINDS = System.getProperty("kinds", ".*");

    private static final int MEMBERS = 3;
    private static final int PAUSED_MAX = 4;
    private static final int SHA_256_LENGTH = 32;

    private enum Kind {
        RANGE,
        SELECT,
        READ_TXN,
        WRITE_TXN,
        DELETE,
        LEASE_KEYS,
        LEASES
    }

    private record Paused(String what, Message expected, Callable<Message> rest) {}

    private final Random random = new Random(SEED);
    private final Workload workload = new Workload(random);
    private final ReferenceModel model = new ReferenceModel();
    private final List<Server> servers = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Paused> paused = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        int[] ports = FreePorts.find(MEMBERS);
        String cluster = IntStream.range(0, MEMBERS)
                .mapToObj(i -> "m" + i + "=http://127.0.0.1:" + ports[i])
                .collect(Collectors.joining(","));
        List<CompletableFuture<Server>> starting = IntStream.range(0, MEMBERS)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> launch(directory.resolve("m" + i), ports[i], cluster), task -> new Thread(task).start()))
                .toList();
        for (CompletableFuture<Server> server : starting) {
            servers.add(server.get());
            clients.add(new Client(URI.create(server.get().clientUrls().get(0)).getPort()));
        }
    }

    private static Server launch(Path directory, int peerPort, String cluster) {
        ServerOptions options = new ServerOptions();
        new CommandLine(options)
                .parseArgs(
                        "--name=" + directory.getFileName(),
                        "--data-dir=" + directory,
                        "--listen-client-urls=http://127.0.0.1:0",
                        "--listen-peer-urls=http://127.0.0.1:" + peerPort,
                        "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort,
                        "--initial-cluster=" + cluster,
                        "--election-timeout=3000",
                        "--wal-segment-bytes=8388608",
                        "--log-level=error");
        return Server.launch(options.toConfig(), (agent, cause) -> {
            throw new IllegalStateException(agent + " failed", cause);
        });
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(clients);
        CloseHelper.closeAll(servers);
    }

    @Test
    void shouldEqualTheModelBesideCompactionsAndSlowReaders() throws Exception {
        load();
        for (int round = 0; round < ROUNDS; round++) {
            Callable<Message> snapshot = beginSnapshot(clients.get(round % MEMBERS));
            for (Kind kind : Kind.values()) {
                for (Protocol protocol : Protocol.values()) {
                    int count = kind == Kind.RANGE ? 4 : protocol == Protocol.RANGE_STREAM ? 0 : 1;
                    for (int i = 0; i < count && kind.name().matches(KINDS); i++) {
                        begin(kind, protocol);
                    }
                }
            }
            snapshot.call();
        }
        while (!paused.isEmpty()) {
            finishOne();
        }
        // No reader holds anything back now, on any member.
        for (Client client : clients) {
            write(workload.fill('s').get(0));
            var compaction =
                    CompactionRequest.newBuilder().setRevision(model.revision()).setPhysical(true);
            client.begin(Protocol.GRPC, Call.of(compaction.build())).call();
        }
    }

    private void load() throws Exception {
        var leases = LeaseGrpc.newFutureStub(clients.get(0).channel());
        List<Future<?>> grants = new ArrayList<>();
        long lastId = Kind.LEASES.name().matches(KINDS) ? Workload.LEASE_COUNT : Workload.LEASE;
        for (long id = 1; id <= lastId; id++) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(id).setTTL(3600).build();
            model.exactAnswer(Call.of(grant).frame());
            grants.add(leases.leaseGrant(grant));
            if (grants.size() == 500 || id == lastId) {
                for (Future<?> granted : grants) {
                    granted.get();
                }
                grants.clear();
            }
        }
        write(Call.of(IndexCreateRequest.newBuilder()
                .setName("all")
                .setPrefix(ByteString.copyFromUtf8("/"))
                .setFormat("json")
                .build()));
        for (char group : "sml".toCharArray()) {
            fill(group);
        }
    }

    private void begin(Kind kind, Protocol protocol) throws Exception {
        char group = workload.group();
        long newest = model.revision();
        long oldest = Math.max(2, model.compactRevision());
        Call call = switch (kind) {
            case RANGE -> Call.of(workload.range(group, oldest, newest, protocol == Protocol.RANGE_STREAM));
            case SELECT -> Call.of(workload.select(group, oldest, newest));
            case READ_TXN, WRITE_TXN -> Call.of(workload.txn(group, oldest, newest, kind == Kind.WRITE_TXN));
            case DELETE -> Call.of(workload.delete(group));
            case LEASE_KEYS ->
                Call.of(LeaseTimeToLiveRequest.newBuilder()
                        .setID(Workload.LEASE)
                        .setKeys(true)
                        .build());
            case LEASES -> Call.of(LeaseLeasesRequest.getDefaultInstance());
        };
        int member = random.nextInt(MEMBERS);
        catchUp(clients.get(member));
        byte[] answer = model.exactAnswer(call.frame());
        String what =
                "seed " + SEED + ": " + kind + " over " + protocol + " at member " + member + ", revision " + newest;
        paused.add(new Paused(
                what, call.decode(answer, answer.length), clients.get(member).begin(protocol, call)));
        if (kind == Kind.WRITE_TXN || kind == Kind.DELETE || random.nextInt(4) == 0) {
            fill(kind == Kind.LEASE_KEYS ? 's' : group);
        }
        if (random.nextInt(3) == 0 && model.revision() > model.compactRevision()) {
            write(Call.of(
                    CompactionRequest.newBuilder().setRevision(model.revision()).build()));
        }
        if (paused.size() > PAUSED_MAX) {
            finishOne();
        }
    }

    /** A list of leases comes from the member's own state. */
    private static void catchUp(Client client) throws Exception {
        client.begin(
                        Protocol.GRPC,
                        Call.of(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("x"))
                                .build()))
                .call();
    }

    private void finishOne() throws Exception {
        Paused next = paused.remove(random.nextInt(paused.size()));
        Message actual = assertDoesNotThrow(next.rest::call, next.what);
        assertTrue(comparable(next.expected).equals(comparable(actual)), next.what); // they are too long to print
    }

    /** Without what the model does not know: the member, its term, and the time that leases have left. */
    private static Message comparable(Message response) {
        var field = response.getDescriptorForType().findFieldByName("header");
        long revision = ((ResponseHeader) response.getField(field)).getRevision();
        Message.Builder copy = response.toBuilder()
                .setField(
                        field, ResponseHeader.newBuilder().setRevision(revision).build());
        if (copy instanceof LeaseTimeToLiveResponse.Builder ttl) {
            ttl.setTTL(Long.signum(ttl.getTTL()));
        } else if (copy instanceof LeaseLeasesResponse.Builder list) {
            List<LeaseStatus> leases = list.getLeasesList().stream()
                    .sorted(Comparator.comparingLong(LeaseStatus::getID))
                    .toList();
            list.clearLeases().addAllLeases(leases);
        }
        return copy.build();
    }

    /** The snapshot is of its first moment, and ends with the SHA-256 of its contents. */
    private Callable<Message> beginSnapshot(Client client) throws Exception {
        catchUp(client);
        long revision = model.revision();
        var pieces = client.beginGrpc(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
        return () -> {
            ByteString file = ByteString.EMPTY;
            SnapshotResponse last = null;
            for (Message piece : pieces.call()) {
                last = (SnapshotResponse) piece;
                assertEquals(revision, last.getHeader().getRevision());
                assertFalse(last.getBlob().isEmpty());
                file = file.concat(last.getBlob());
            }
            byte[] contents = file.substring(0, file.size() - SHA_256_LENGTH).toByteArray();
            assertArrayEquals(
                    MessageDigest.getInstance("SHA-256").digest(contents),
                    last.getBlob().toByteArray());
            return last;
        };
    }

    private void fill(char group) throws Exception {
        for (Call call : workload.fill(group)) {
            write(call);
        }
    }

    private void write(Call call) throws Exception {
        model.exactAnswer(call.frame());
        clients.get(random.nextInt(MEMBERS)).begin(Protocol.GRPC, call).call();
    }
}
