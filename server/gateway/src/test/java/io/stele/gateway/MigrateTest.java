package io.stele.gateway;

import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.putOp;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.reflect.Reflection;
import io.stele.admin.cli.Main;
import io.stele.admin.migrate.Clusters;
import io.stele.admin.migrate.Comparison;
import io.stele.admin.migrate.Consent;
import io.stele.admin.migrate.Mirror;
import io.stele.admin.migrate.TakeOver;
import io.stele.gateway.etcdserverpb.AlarmRequest;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthRoleAddRequest;
import io.stele.gateway.etcdserverpb.AuthRoleListRequest;
import io.stele.gateway.etcdserverpb.HashKVRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.source.EtcdSourceProvider;
import io.stele.transport.source.KeySource;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.KeySourceProvider;
import io.stele.transport.source.SourceMember;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** {@code stele migrate}, with a node of this build as the etcd that it follows. */
@Tag("slow")
final class MigrateTest {
    private static final String READ_ONLY_LINE = "etcd is fenced at";

    @TempDir
    private Path directory;

    private TestNode etcd;
    private TestNode stele;
    private Clusters clusters;

    @BeforeEach
    void restore() throws IOException {
        etcd = etcdNode("etcd");
        etcd.put("first", "1");
        etcd.grant(5, 500);
        Path snapshot = Files.write(directory.resolve("etcd.db"), etcd.snapshot());
        String data = "--data-dir=" + directory.resolve("stele/data");
        assertEquals(0, Main.run(new String[] {"snapshot", "restore", snapshot.toString(), "--follow-etcd", data}));
        stele = new TestNode(directory.resolve("stele"), "--max-request-bytes=4096");
        clusters = new Clusters(new EtcdSourceProvider(), access(etcd), access(stele));
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(etcd, stele);
    }

    @Test
    void shouldMoveHistoryLeasesAndRolesAndThenAnswerAWaitingClient() throws Exception {
        etcd.revoke(5);
        etcd.grant(6, 600);
        etcd.grant(7, 700);
        TxnRequest.Builder many = TxnRequest.newBuilder();
        for (int i = 0; i < 4000; i++) {
            many.addSuccess(putOp(put("k".repeat(100) + i, "v").toBuilder()
                    .setLease(i % 2 * 6L)
                    .build()));
        }
        etcd.kv().txn(many.build());
        etcd.revoke(6);
        etcd.put("long", "v".repeat(1_000_000));
        etcd.kv().deleteRange(delete("k", "l").build());
        etcd.kv().compact(compaction(3).build());
        AuthGrpc.newBlockingStub(etcd.channel()).roleAdd(role("added"));
        long last = etcd.put("last", "1");
        int history = hash(etcd);
        var waiting =
                KVGrpc.newFutureStub(stele.channel()).range(range("last", "").build());
        assertTrue(stele.post("/v3/kv/range", "{\"key\":\"AA==\"}").body().contains("follows etcd"));
        assertTrue(stele.metrics().contains("\nstele_follows_etcd 1\n"));
        assertEquals(503, stele.get("/readyz").statusCode());
        for (String path : List.of("/readyz?exclude=taken_over", "/livez", "/health")) {
            assertEquals(200, stele.get(path).statusCode(), path);
        }

        takeOver(line -> {
            assertFalse(waiting.isDone());
            assertFails("corrupt cluster", () -> etcd.put("read-only", "1"));
            stopEtcd();
        });

        assertEquals(last, waiting.get().getKvs(0).getModRevision());
        assertEquals(history, hash(stele));
        assertEquals(List.of(0L, 0L, 700L), List.of(grantedTtl(5), grantedTtl(6), grantedTtl(7)));
        assertEquals(
                List.of("added"),
                AuthGrpc.newBlockingStub(stele.channel())
                        .roleList(AuthRoleListRequest.getDefaultInstance())
                        .getRolesList());
        assertEquals(last + 1, stele.put("next", "1"));
        assertEquals(200, stele.get("/readyz").statusCode());
        TakeOver.of(clusters, "false", Consent.NONE, line -> assertTrue(line.contains("serves clients"), line))
                .run();
    }

    @Test
    void shouldDisarmTheAlarmAfterAFailureBeforeThePointOfNoReturn() throws Exception {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(etcd.channel());
        assertFails("users or roles were changed", () -> takeOver(line -> auth.roleAdd(role("unexpected"))));
        etcd.put("after", "a change of roles");
        assertTrue(stele.metrics().contains("\nstele_follows_etcd 1\n"));
    }

    @Test
    void shouldRaiseTheAlarmAgainAndCopyTheWriteOnceTheStopCommandHasStarted() throws Exception {
        List<String> lines = new ArrayList<>();
        TakeOver.of(clusters, "exit 3", Consent.NONE, line -> {
                    lines.add(line);
                    if (line.contains("exit code 3")) {
                        assertFails("corrupt cluster", () -> etcd.put("read-only", "1"));
                        if (lines.stream().anyMatch(each -> each.startsWith(READ_ONLY_LINE + " revision 3"))) {
                            stopEtcd();
                        } else {
                            disarm();
                            etcd.put("late", "1");
                        }
                    }
                })
                .run();
        assertEquals(1, stele.kv().range(range("late", "").build()).getCount(), lines.toString());
    }

    @Test
    void shouldRefuseRequestsOfEtcdsHistoryThatStelesLimitsWouldRefuse() throws Exception {
        List<String> lines = new ArrayList<>();
        etcd.put("fits", "v".repeat(4000));
        TakeOver.of(clusters, "exit 1", Consent.NONE, lines::add).dryRun();
        assertTrue(lines.get(lines.size() - 1).startsWith("all checks have passed"), lines.toString());

        etcd.put("long", "v".repeat(5000));
        etcd.put("long", "overwritten");
        assertFails("(revision 4), over its --max-request-bytes of 4096", command(clusters, "true")::run);

        TxnRequest.Builder many = TxnRequest.newBuilder();
        for (int i = 0; i < 129; i++) {
            many.addSuccess(putOp(put("k" + i, "")));
        }
        etcd.kv().txn(many.build());
        assertFails(", and a transaction of 129 puts (revision 6)", command(clusters, null)::dryRun);
        etcd.kv().compact(compaction(etcd.put("not", "read-only")).build());
        assertFails("taken: a transaction of 129 puts (revision 6)", command(clusters, null)::dryRun);
    }

    @Test
    void shouldRefuseAStopCommandThatCannotRun() {
        assertFails("'./absent.sh' is not a program", command(clusters, "./absent.sh e1 e2")::run);
        assertFails("not a valid shell command", command(clusters, "kill 'unclosed")::run);
        assertEquals(3, etcd.put("not", "read-only"));
    }

    @Test
    void shouldRefuseABacklogThatWouldSlowEtcd() {
        Clusters ahead = intercept((name, result) -> switch (name) {
            case "revision" -> 20_003L;
            case "watch" -> throw new KeySourceException("it watches");
            default -> result;
        });
        assertFails("a backlog of 20001 revisions", command(ahead, "true")::run);
        for (boolean isAllowed : List.of(false, true)) {
            try (Mirror mirror = new Mirror(ahead, isAllowed, line -> {})) {
                assertFails(isAllowed ? "it watches" : "restore a new snapshot", mirror::follow);
            }
        }
    }

    @Test
    void shouldCompareInBoundedPagesAndOnlyAtEtcdsRevision() throws Exception {
        for (int first = 0; first < 500; first += 100) {
            TxnRequest.Builder some = TxnRequest.newBuilder();
            for (int i = first; i < first + 100; i++) {
                some.addSuccess(putOp(put("k" + i, "")));
            }
            etcd.kv().txn(some.build());
        }
        assertFails("Stele is behind: it is at revision 2, and etcd at 7", () -> Comparison.run(clusters));
        command(clusters, null).dryRun();

        List<Integer> pageLengths = new ArrayList<>();
        Clusters counting = intercept((name, result) -> {
            if (name.equals("keys")) {
                pageLengths.add(((List<?>) result).size());
            }
            return result;
        });
        assertEquals("etcd and Stele have the same 501 keys at revision 7", Comparison.run(counting));
        assertEquals(List.of(64, 128, 256, 53), pageLengths); // without an end, a page would have one key more
    }

    @Test
    void shouldNeedTheOperatorsWordOnceEtcdHasStopped() throws Exception {
        assertFails("etcd still runs", () -> command(clusters, null).finish(2));
        stopEtcd();
        assertFails(
                "take over with --stopped-at N", () -> command(clusters, "true").run());
        assertFails("not at revision 3", () -> command(clusters, null).finish(3));
        command(clusters, null).finish(2);
        assertEquals(3, stele.put("next", "1"));
    }

    @Test
    void shouldSayThatEtcdHasCompactedWhatItNeeds() {
        etcd.put("a", "1");
        etcd.kv().compact(compaction(etcd.put("a", "2")).build());
        try (Mirror mirror = new Mirror(clusters, false, line -> {})) {
            assertFails("compacted its history up to revision 4, and Stele has only revision 2", mirror::follow);
        }
    }

    @Test
    void shouldNotTakeOverFromAnotherEtcd() throws Exception {
        assertEquals("etcd and Stele have the same 1 keys at revision 2", Comparison.run(clusters));
        try (TestNode other = etcdNode("other")) {
            other.put("first", "2");
            Clusters wrong = new Clusters(clusters.provider(), access(other), clusters.stele());
            KeySourceException failure = assertThrows(
                    KeySourceException.class, () -> command(wrong, "true").run());
            assertTrue(failure.getMessage().contains("differ at revision 2: etcd has 'first'"), failure.getMessage());
            assertEquals(3, other.put("not", "read-only"));
        }
    }

    @Test
    void shouldNotReportSuccessWhileBothClustersServe() throws IOException {
        try (TestNode ordinary = new TestNode(directory.resolve("ordinary"))) {
            Clusters wrong = new Clusters(clusters.provider(), clusters.etcd(), access(ordinary));
            assertFails("but etcd runs at", () -> command(wrong, "true").run());
            assertFails("but etcd runs at", () -> command(wrong, null).finish(1));
            try (Mirror mirror = new Mirror(wrong, false, line -> {})) {
                assertFails("but etcd runs at", mirror::follow);
            }
        }
    }

    @Test
    void shouldCopyNothingFromAnotherEtcd() throws Exception {
        try (TestNode other = etcdNode("other")) {
            other.put("foreign", "1");
            other.put("foreign too", "1");
            Clusters wrong = new Clusters(clusters.provider(), access(other), clusters.stele());
            assertFails("check --endpoints", () -> command(wrong, "true").run());
            try (Mirror mirror = new Mirror(wrong, false, line -> fail(line))) {
                assertFails("check --endpoints", mirror::follow);
            }
        }
        assertEquals("etcd and Stele have the same 1 keys at revision 2", Comparison.run(clusters));
        assertTrue(stele.metrics().contains("\netcd_debugging_mvcc_current_revision 2\n"));
    }

    @Test
    void shouldKeepALeaseThatASecondMirrorsMemberHasNotAppliedYet() throws Exception {
        Runnable overtake = () -> {
            etcd.grant(8, 800);
            assertDoesNotThrow(() -> command(clusters, null).dryRun());
        };
        Clusters lagging = new Clusters(new Lagging(overtake), clusters.etcd(), clusters.stele());
        try (Mirror mirror = new Mirror(lagging, false, line -> {})) {
            assertFails("one round", mirror::follow);
        }
        stopEtcd();
        command(clusters, null).finish(2);
        assertEquals(800, grantedTtl(8));
    }

    /** A member that lists the leases as of its last linearizable read. It ends the mirror after a round. */
    private static final class Lagging implements KeySourceProvider {
        private final KeySourceProvider real = new EtcdSourceProvider();
        private final Runnable onWatch;
        private List<Long> leaseIds;

        Lagging(Runnable onWatch) {
            this.onWatch = onWatch;
        }

        @Override
        public String name() {
            return real.name();
        }

        @Override
        public KeySource open(String endpoint, String user, long revision, TlsSettings tls) {
            return real.open(endpoint, user, revision, tls);
        }

        @Override
        public SourceMember openMember(String endpoint, String user, TlsSettings tls) {
            SourceMember member = real.openMember(endpoint, user, tls);
            return Reflection.newProxy(SourceMember.class, (proxy, method, arguments) -> {
                switch (method.getName()) {
                    case "revision" -> leaseIds = member.leaseIds();
                    case "watch" -> onWatch.run();
                    case "poll" -> throw new KeySourceException("one round");
                    default -> {}
                }
                return method.getName().equals("leaseIds") ? leaseIds : method.invoke(member, arguments);
            });
        }
    }

    @Test
    void shouldRefuseStelesUrlAmongEtcds() {
        String own = clusters.stele().endpoints().get(0);
        String both = clusters.etcd().endpoints().get(0) + "," + own;
        assertEquals(0, Main.run(new String[] {
            "migrate", "compare", "--endpoints", both.split(",", 2)[0], "--stele-endpoints", own
        }));
        assertNotEquals(
                0, Main.run(new String[] {"migrate", "compare", "--endpoints", both, "--stele-endpoints", own}));
    }

    /** It advertises ports of its own, because a take-over connects to them. */
    private TestNode etcdNode(String name) throws IOException {
        String url;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            url = "http://127.0.0.1:" + free.getLocalPort();
        }
        return new TestNode(
                directory.resolve(name),
                "--grpc-snapshot-format=etcd",
                "--max-txn-ops=5000",
                "--listen-peer-urls=" + url,
                "--initial-advertise-peer-urls=" + url);
    }

    /** The clusters, with a function of a method's name and result between the command and etcd. */
    private Clusters intercept(BiFunction<String, Object, Object> change) {
        KeySourceProvider provider = Reflection.newProxy(KeySourceProvider.class, (unused, open, given) -> {
            SourceMember member = clusters.provider().openMember((String) given[0], null, TlsSettings.NONE);
            return Reflection.newProxy(
                    SourceMember.class,
                    (proxy, method, arguments) -> change.apply(method.getName(), method.invoke(member, arguments)));
        });
        return new Clusters(provider, clusters.etcd(), clusters.stele());
    }

    private static TakeOver command(Clusters both, String stopCommand) {
        return TakeOver.of(both, stopCommand, Consent.NONE, line -> {});
    }

    private void takeOver(Consumer<String> onReadOnly) throws IOException, InterruptedException {
        TakeOver.of(clusters, null, new Consent(false, true, false), line -> {
                    if (line.startsWith(READ_ONLY_LINE)) {
                        onReadOnly.accept(line);
                    }
                })
                .run();
    }

    private void disarm() {
        AlarmRequest.Builder request = AlarmRequest.newBuilder();
        etcd.maintenance()
                .alarm(request.build())
                .getAlarmsList()
                .forEach(alarm -> etcd.maintenance()
                        .alarm(request.setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                .setMemberID(alarm.getMemberID())
                                .setAlarm(alarm.getAlarm())
                                .build()));
    }

    private void stopEtcd() {
        etcd.close();
        etcd = null;
    }

    private long grantedTtl(long leaseId) {
        return stele.leases()
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build())
                .getGrantedTTL();
    }

    private static int hash(TestNode node) {
        return node.maintenance().hashKV(HashKVRequest.getDefaultInstance()).getHash();
    }

    private static AuthRoleAddRequest role(String name) {
        return AuthRoleAddRequest.newBuilder().setName(name).build();
    }

    private static Clusters.Access access(TestNode node) {
        return new Clusters.Access(List.of("http://127.0.0.1:" + node.port()), null, TlsSettings.NONE);
    }

    private static void assertFails(String text, Executable call) {
        String message = assertThrows(Exception.class, call).getMessage();
        assertTrue(message.contains(text), message);
    }
}
