package io.stele.node.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Injects each fault in simulated time, and reads the log as an operator would. */
final class DiagnosticsTest {
    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(800);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.stele.node");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private long bulkDelayNs;
    private long isolatedId;
    private long bulkLostFromId;
    private final SimCluster cluster = new SimCluster(3, new SimPeerFaults() {
        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            if (from == isolatedId || to == isolatedId || (from == bulkLostFromId && streamKind == StreamKind.BULK)) {
                return -1;
            }
            return streamKind == StreamKind.BULK ? bulkDelayNs : 0;
        }

        @Override
        public boolean reportsPortUnreachable(long from, long to, boolean isThere) {
            return !isThere;
        }
    });
    private final Member leader = cluster.leader();
    private final Member follower = cluster.follower();
    private final Member third = cluster.beside(leader, follower);

    @BeforeEach
    void captureLog() {
        cluster.rounds(300);
        logger.setLevel(Level.INFO);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void close() {
        logger.detachAppender(log);
        logger.setLevel(null);
        cluster.close();
    }

    @Test
    void shouldNameTheQueueWhileThereIsNoLeader() {
        isolatedId = follower.id();
        cluster.rounds(300);
        follower.put(1, "key", "value");
        cluster.rounds(800);
        isolatedId = 0;
        assertEquals("ok", follower.answer());
        assertSlow("Put", "queue");
    }

    @Test
    void shouldNameTheFsyncAndEscapeTheKey() {
        leader.pauseFsync(DELAY_NS);
        assertEquals("ok", leader.putNow("a\n\"b", "secret"));
        String line = assertSlow("Put", "fsync");
        assertTrue(line.contains("range=\"a\\x0a\\x22b\" bytes=59 "), line);
        assertFalse(line.contains("secret"));
    }

    @Test
    void shouldNameReplicationAndLimitTheRate() {
        bulkDelayNs = DELAY_NS;
        for (int i = 1; i <= 50; i++) {
            leader.put(i, "k".repeat(500), "value");
        }
        cluster.rounds(900);
        assertTrue(assertSlow("Put", "replication").contains("kkk...\""));
        assertEquals(1, lines(Level.WARN).size());
        assertMetric(leader, "stele_slow_requests_total 50");
        assertMetric(leader, "stele_requests_total{result=\"OK\",type=\"Put\"} 50");
    }

    /** The labels are those of etcd 3.7.1, whose other metrics on this page have none. */
    @Test
    void shouldLabelEtcdsMetricsAsEtcdDoes() {
        leader.putNow("key", "value");
        cluster.rounds(200);
        Map<String, Set<String>> labels = new TreeMap<>();
        Pattern label = Pattern.compile("[{,](?!le=)(\\w+)=");
        leader.metrics().lines().filter(line -> line.startsWith("etcd_")).forEach(line -> {
            String name = line.replaceFirst("(_bucket|_sum|_count)?[{ ].*", "");
            label.matcher(line)
                    .results()
                    .forEach(found -> labels.computeIfAbsent(name, unused -> new TreeSet<>())
                            .add(found.group(1)));
        });
        assertEquals(
                Map.of(
                        "etcd_server_id", Set.of("server_id"),
                        "etcd_server_request_duration_seconds", Set.of("success", "type"),
                        "etcd_server_apply_duration_seconds", Set.of("op", "success", "version"),
                        "etcd_network_known_peers", Set.of("Local", "Remote"),
                        "etcd_network_active_peers", Set.of("Local", "Remote"),
                        "etcd_network_peer_sent_bytes_total", Set.of("To"),
                        "etcd_network_peer_sent_failures_total", Set.of("To"),
                        "etcd_network_peer_round_trip_time_seconds", Set.of("To"),
                        "etcd_network_peer_received_bytes_total", Set.of("From"),
                        "etcd_network_peer_received_failures_total", Set.of("From")),
                labels);
    }

    @Test
    void shouldNameThePeerThatIsGone() {
        String sample = "etcd_network_%s_peers{Local=\"%x\",Remote=\"%x\"} %d";
        long goneId = third.id();
        third.kill();
        cluster.rounds(200);
        assertMetric(leader, sample.formatted("active", leader.id(), follower.id(), 1));
        assertMetric(leader, sample.formatted("active", leader.id(), goneId, 0));
        assertMetric(leader, sample.formatted("known", leader.id(), goneId, 1));
        assertMetric(leader, sample.formatted("known", leader.id(), leader.id(), 1));
    }

    @Test
    void shouldNameTheApplyAtItsOwnThreshold() {
        leader.putNow("key", "value");
        leader.removalNs = TimeUnit.MILLISECONDS.toNanos(120);
        leader.ask(Request.delete("key"));
        assertSlow("DeleteRange", "apply");
        assertMetric(leader, "etcd_server_slow_apply_total 1");
    }

    @Test
    void shouldLogASlowApplyOnAFollower() {
        leader.putNow("key", "value");
        follower.removalNs = DELAY_NS;
        leader.ask(Request.delete("key"));
        cluster.rounds(20);
        find(Level.WARN, "apply request took too long: DeleteRange .* range=\"key\".*");
    }

    @Test
    void shouldNameTheSendWhenTheClientDoesNotRead() {
        leader.putNow("key", "v".repeat(60_000));
        for (int i = 1; i <= 30; i++) {
            leader.get(i, "key", true);
        }
        cluster.rounds(800);
        for (int i = 1; i <= 30; i++) {
            leader.answer();
        }
        assertSlow("Range", "send");
    }

    @Test
    void shouldExplainATimeoutOnBothMembers() {
        bulkDelayNs = -1;
        leader.put(1, "key", "value");
        assertEquals("etcdserver: request timed out", follower.putNow("key", "value"));
        cluster.rounds(20);
        assertTrue(assertSlow("Put", "replication").contains("result=Unavailable"));
        find(Level.WARN, "cannot commit: entry \\d+ is not durable on a quorum; waiting for .*" + third.name + ".*");
        for (Member member : List.of(leader, follower)) {
            assertMetric(member, "stele_commit_stalled 1");
            assertMetric(member, "etcd_server_proposals_failed_total 1");
        }
        assertMetric(
                third, "stele_commit_stalled 1"); // this member saw no write: it learned of the stall from heartbeats
        bulkDelayNs = 0;
        cluster.rounds(500);
        assertMetric(follower, "stele_commit_stalled 0");
        assertMetric(third, "stele_commit_stalled 0");
    }

    @Test
    void shouldReportAFollowerThatCannotForwardWhileOthersCommit() {
        bulkLostFromId = follower.id();
        follower.put(1, "key", "lost");
        for (long endNs = cluster.nowNs + TimeUnit.SECONDS.toNanos(12); cluster.nowNs < endNs; cluster.rounds(200)) {
            assertEquals("ok", leader.putNow("key", "value"));
        }
        assertEquals("etcdserver: request timed out", follower.answer());
        find(Level.WARN, "cannot commit: this member hears leader " + leader.name + " .* but cannot forward writes.*");
        assertMetric(follower, "stele_commit_stalled 1");
        assertMetric(third, "stele_commit_stalled 0");
        bulkLostFromId = 0;
        assertEquals("ok", follower.putNow("key", "value"));
        cluster.rounds(100);
        assertMetric(follower, "stele_commit_stalled 0");
    }

    @Test
    void shouldLogAHungDiskOnTheFollowerAndOnTheLeader() {
        follower.pauseFsync(20 * DELAY_NS);
        leader.putNow("key", "value");
        cluster.rounds(6000);
        find(Level.WARN, "slow fdatasync: a WAL fsync has not returned.*");
        find(Level.WARN, "follower " + follower.name + " \\(\\w+\\) is stalled.*");
    }

    @Test
    void shouldLogACutOffFollowerAndItsReturn() {
        isolatedId = follower.id();
        cluster.rounds(6000);
        find(Level.WARN, "follower " + follower.name + " .* is unreachable.*");
        find(Level.INFO, "lost leader .*: no heartbeat from leader " + leader.name + ".*");
        isolatedId = 0;
        cluster.rounds(1000);
        find(Level.INFO, "follower " + follower.name + " .* is replicating again.*");
    }

    @Test
    void shouldLogQuorumLoss() {
        follower.kill();
        third.kill();
        cluster.rounds(4000);
        find(Level.INFO, "lost leader .* stepped down: no quorum responded.*");
        find(Level.WARN, "cannot commit: quorum lost: 1 of 3 voters reachable, 2 needed; unreachable: m.*, m.*");
    }

    @Test
    @Tag("slow")
    void shouldNotBlameTheNetworkForAnotherTimelineId() {
        cluster.members.forEach(Member::kill);
        for (Member emptied : List.of(follower, third)) {
            emptied.host.emptyDisk();
            emptied.start();
        }
        assertEquals("ok", cluster.leader().putNow("k", "v"));
        leader.start();
        cluster.rounds(65_000);
        find(Level.WARN, "cannot commit: no leader, and a cluster origin mismatch with m.*, m.*");
        assertEquals(
                List.of(),
                lines(Level.WARN).stream().filter(line -> line.contains("UDP")).toList());
    }

    @Test
    void shouldLogAPause() {
        follower.pausedUntilNs = cluster.nowNs + DELAY_NS;
        cluster.rounds(900);
        find(Level.WARN, "process pause: the node thread was stalled for (78\\d|79\\d|800) ms between duty cycles: .*");
    }

    @Test
    void shouldGiveTheCauseOfALeaderChange() {
        assertEquals("ok", leader.moveLeader(follower.id()));
        find(
                Level.INFO,
                "member " + follower.name + " .* is the leader .* cause: leadership transfer requested by a client");
        cluster.rounds(100);
        follower.kill();
        cluster.leader();
        find(Level.INFO, "this member .* cause: the process of leader " + follower.name + " .* stopped");
    }

    @Test
    void shouldBlameNoClientForATransferThatItsTargetFollowsLate() {
        follower.pausedUntilNs = cluster.nowNs + DELAY_NS;
        assertNotEquals("ok", leader.moveLeader(follower.id()));
        cluster.rounds(1500);
        find(
                Level.INFO,
                "lost leader " + leader.name + " .*: a member has followed an earlier leadership transfer late");
    }

    @Test
    void shouldNotWarnDuringARollingRestart() {
        for (Member member : cluster.members) {
            member.node.transferLeadership();
            cluster.rounds(50);
            member.stop();
            assertEquals("ok", cluster.leader().putNow("key", "value"));
            cluster.rounds(6000);
            member.start();
            cluster.untilReady(member);
        }
        find(Level.INFO, ".* cause: leadership transfer, because the leader is shutting down");
        assertEquals(List.of(), lines(Level.WARN));
    }

    private String assertSlow(String operation, String stage) {
        String line = find(Level.WARN, "slow request: " + operation + " took .*, mostly in " + stage + ": .*");
        double[] times = Pattern.compile("([\\d.]+)ms")
                .matcher(line)
                .results()
                .mapToDouble(match -> Double.parseDouble(match.group(1)))
                .toArray();
        assertEquals(7, times.length, line);
        assertEquals(times[0], Arrays.stream(times).skip(1).sum(), 0.5, line);
        return line;
    }

    private void assertMetric(Member member, String sample) {
        assertTrue(member.metrics().lines().anyMatch(sample::equals), sample);
    }

    private String find(Level level, String pattern) {
        return lines(level).stream()
                .filter(line -> line.matches(pattern))
                .findFirst()
                .orElseThrow(() -> new AssertionError(pattern + " is not in " + lines(Level.INFO)));
    }

    private List<String> lines(Level least) {
        return log.list.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(least))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }
}
