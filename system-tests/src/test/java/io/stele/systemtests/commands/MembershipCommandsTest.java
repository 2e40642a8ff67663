package io.stele.systemtests.commands;

import static io.stele.systemtests.commands.Commands.STELE;
import static io.stele.systemtests.commands.Commands.assertPrints;
import static io.stele.systemtests.commands.Commands.assertUndamaged;
import static io.stele.systemtests.commands.Commands.awaitOutput;
import static io.stele.systemtests.commands.Commands.copy;
import static io.stele.systemtests.commands.Commands.ctl;
import static io.stele.systemtests.commands.Commands.with;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.process.ServerProcess;
import io.stele.protocol.DirectoryTree;
import io.stele.transport.platform.FreePorts;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Correct and mistaken membership operations. a, b and c bootstrap the cluster, d joins it, and x is misconfigured. */
@Tag("slow")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MembershipCommandsTest {
    private static final String NAMES = "abcdex";
    private static final List<String> VOTERS = List.of("a", "b", "c");
    private static final String JOIN = "--initial-cluster-state=existing";

    @TempDir
    private static Path work;

    private final int[] ports = FreePorts.find(2 * NAMES.length());
    private final String initial = "a=" + peer("a") + ",b=" + peer("b") + ",c=" + peer("c");
    private final String all = client("a") + "," + client("b") + "," + client("c");
    private final Map<String, ServerProcess> processes = new HashMap<>();
    private final List<ServerProcess> started = new ArrayList<>();

    @AfterAll
    void killAll() {
        CloseHelper.closeAll(started);
    }

    @Test
    @Order(1)
    void shouldBootstrapAndMoveTheLeader() throws Exception {
        for (String name : VOTERS) {
            start(name, name, initial);
        }
        put(1);
        awaitOutput("started, c, ", () -> ctl(all, "member", "list"));
        awaitOutput(client("c"), () -> ctl(client("a"), "endpoint", "status", "--cluster", "-w", "table"));
        String next = status("a").contains("\"Leader\" : " + decimal(id("a"))) ? "b" : "a";
        String nextId = id(next);
        // An election can interrupt or undo the move.
        awaitOutput(
                "(?s)Leadership transferred.*\"Leader\" : " + decimal(nextId),
                () -> ctl(all, "move-leader", nextId) + status(next));
        awaitOutput("not found|no such|bad", () -> ctl(all, "move-leader", "1234"));
    }

    @Test
    @Order(2)
    void shouldNameEachMistake() throws Exception {
        awaitOutput("Peer URLs already exists", () -> ctl(all, "member", "add", "z", "--peer-urls=" + peer("b")));
        assertPrints("member not found", ctl(all, "member", "remove", "1234"));
        assertPrints("can only promote a learner", ctl(all, "member", "promote", id("c")));
        String x = "x=" + peer("x");
        assertPrints("add it first", run("x", "x", initial + "," + x, JOIN));
        assertPrints("could not retrieve cluster information", run("x", "x", "e=" + peer("e") + "," + x, JOIN));
        assertPrints("couldn't find local name", run("x", "x", initial));
        assertPrints("missing from --initial-advertise-peer-urls", run("x", "x", initial + ",x=" + peer("e")));
        assertPrints("duplicate", run("x", "x", "a=" + peer("x") + "," + x));
        assertPrints("lock|in use|another process", run("a", "x", x));
    }

    @Test
    @Order(3)
    void shouldAddPromoteAndRemoveALearner() throws Exception {
        String urls = "--peer-urls=" + peer("d");
        String grown = initial + ",d=" + peer("d");
        awaitOutput("added as learner to cluster", () -> ctl(all, "member", "add", "d", "--learner", urls));
        assertPrints("too many learner", ctl(all, "member", "add", "e", "--learner", "--peer-urls=" + peer("e")));
        start("d", "d", grown, JOIN);
        awaitOutput("ready to serve", () -> log("d"));
        awaitOutput("^1$", () -> ctl(client("d"), "get", "step", "--consistency=s", "--print-value-only"));
        String id = id("d");
        awaitOutput("promoted", () -> ctl(all, "member", "promote", id));
        assertPrints("updated", ctl(all, "member", "update", id, urls));
        awaitOutput("removed from cluster", () -> ctl(all, "member", "remove", id));
        processes.get("d").awaitExit();
        assertPrints("has been removed from its cluster", log("d"));
        assertPrints("removed", run("d", "d", grown));
        put(2);
    }

    @Test
    @Order(4)
    void shouldServeBesideAStrangerAndACopyOfAMember() throws Exception {
        start("stranger", "x", "x=" + peer("x") + ",a=" + peer("a"), "--initial-cluster-token=another");
        awaitOutput("another cluster|unreachable", () -> log("x"));
        processes.get("x").kill();
        put(3);

        copy(work.resolve("c"), work.resolve("clone"));
        start("clone", "x", "x=" + peer("x"));
        awaitOutput(
                "duplicate member ID|stale incarnation|rollback detected",
                () -> log("a") + log("b") + log("c") + log("x"));
        put(4);
        processes.get("x").kill();
    }

    @Test
    @Order(5)
    void shouldDetectAnOldImageAndCatchUp() throws Exception {
        processes.get("c").stop();
        Path image = copy(work.resolve("c"), work.resolve("image"));
        start("c", "c", initial);
        awaitOutput("^4$", () -> ctl(client("c"), "get", "step", "--print-value-only"));
        put(5);
        processes.get("c").kill();
        DirectoryTree.delete(work.resolve("c"));
        Files.move(image, work.resolve("c"));
        start("c", "c", initial);
        awaitOutput("rollback detected", () -> log("c"));
        awaitOutput("^5$", () -> ctl(client("c"), "get", "step", "--print-value-only"));
    }

    @Test
    @Order(6)
    void shouldSpendLittleOnGarbageAtThePeerPort() throws Exception {
        long kibBefore = processes.get("a").anonymousBytes() / 1024;
        long linesBefore = log("a").lines().count();
        InetSocketAddress port = new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPort("a"));
        Random random = new Random(1);
        try (DatagramSocket socket = new DatagramSocket(0, port.getAddress())) {
            for (int i = 0; i < 8000; i++) {
                byte[] garbage = new byte[i % 2 == 0 ? 1200 : 40];
                random.nextBytes(garbage);
                socket.send(new DatagramPacket(garbage, garbage.length, port));
            }
        }
        for (int i = 0; i < 4; i++) {
            byte[] garbage = new byte[128 * 1024];
            random.nextBytes(garbage);
            try (SocketChannel channel = SocketChannel.open(port)) {
                channel.configureBlocking(false); // one write, because the member closes the connection
                assertTrue(channel.write(ByteBuffer.wrap(garbage)) > 0);
            }
        }
        put(6);
        long grown = processes.get("a").anonymousBytes() / 1024 - kibBefore;
        assertTrue(grown < 30_000, "memory has grown by " + grown + " KiB");
        assertTrue(log("a").lines().count() - linesBefore < 40, log("a"));
    }

    @Test
    @Order(7)
    void shouldStopTogetherWithoutDamage() throws Exception {
        VOTERS.forEach(name -> processes.get(name).requestStop());
        for (String name : VOTERS) {
            assertEquals(0, processes.get(name).awaitExit(), log(name));
            assertUndamaged(work.resolve(name));
        }
    }

    private String client(String name) {
        return "127.0.0.1:" + ports[NAMES.indexOf(name)];
    }

    private int peerPort(String name) {
        return ports[NAMES.length() + NAMES.indexOf(name)];
    }

    private String peer(String name) {
        return "http://127.0.0.1:" + peerPort(name);
    }

    private List<String> flags(String directory, String name, String cluster) {
        return List.of(
                "--data-dir=" + work.resolve(directory),
                "--name=" + name,
                "--listen-client-urls=http://" + client(name),
                "--listen-peer-urls=" + peer(name),
                "--initial-advertise-peer-urls=" + peer(name),
                "--initial-cluster=" + cluster,
                "--election-timeout=2000");
    }

    private String run(String directory, String name, String cluster, String... more) throws Exception {
        return STELE.run(with(flags(directory, name, cluster), more)).output();
    }

    /** Begins a new log. */
    private void start(String directory, String name, String cluster, String... more) throws Exception {
        Path log = Files.writeString(work.resolve(name + ".log"), "");
        ServerProcess process = new ServerProcess(STELE, with(flags(directory, name, cluster), more), log);
        processes.put(name, process);
        started.add(process);
    }

    private static String log(String name) throws Exception {
        return Files.readString(work.resolve(name + ".log"), ISO_8859_1);
    }

    private void put(int step) throws Exception {
        awaitOutput("^OK", () -> ctl(all, "put", "step", String.valueOf(step)));
    }

    private String status(String name) throws Exception {
        return ctl(client(name), "endpoint", "status", "-w", "fields");
    }

    /** Waits until the member has published its name. */
    private String id(String name) throws Exception {
        return awaitOutput("^ *(\\w+), started, " + name + ", ", () -> ctl(all, "member", "list"))
                .group(1);
    }

    private static String decimal(String hex) {
        return Long.toUnsignedString(Long.parseUnsignedLong(hex, 16));
    }
}
