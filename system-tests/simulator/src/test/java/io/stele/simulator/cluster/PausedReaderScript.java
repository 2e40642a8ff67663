package io.stele.simulator.cluster;

import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.FeatureLevel;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.range.IndexedReads;
import io.stele.node.Node;
import io.stele.simulator.Ports;
import io.stele.simulator.Verdict;
import io.stele.simulator.workload.RequestWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;

/** An I/O thread learns the place of a long value, and pauses while the value is overwritten and compacted. */
public final class PausedReaderScript implements ClusterPorts {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int KEYS = 24;
    private static final int ROUNDS = 8;

    /** What the thread is reading. */
    public enum Read {
        LIST,
        INDEX_HIT
    }

    private final Consumer<Node> bug;
    private final SplittableRandom random = new SplittableRandom(1);
    private ClusterWorld world;
    private SimMember member;
    private ClusterClient writer;
    private HeapKeyIndex index;

    private PausedReaderScript(Consumer<Node> bug) {
        this.bug = bug;
    }

    /** {@code bug} runs after each duty cycle. */
    public static Verdict run(long seed, Read read, Consumer<Node> bug) {
        PausedReaderScript script = new PausedReaderScript(bug);
        return ClusterSimulation.runScript(seed, script, world -> script.play(world, read));
    }

    @Override
    public void afterTurn(Node node) {
        bug.accept(node);
    }

    @Override
    public Ports node(int number) {
        return new Ports() {
            @Override
            public KeyIndex index(KeyIndex opened) {
                index = number == 0 ? (HeapKeyIndex) opened : index;
                return opened;
            }
        };
    }

    private void play(ClusterWorld started, Read read) {
        world = started;
        world.settleClients();
        world.networkFaults.calm();
        member = world.members.get(0);
        world.runUntil(
                "extents", TIMEOUT_NS, () -> member.node().machine().featureLevel() >= FeatureLevel.VALUE_EXTENTS);
        writer = connect(200);
        putAll();
        if (read == Read.LIST) {
            pauseList();
        } else {
            pauseHit();
        }
    }

    private void pauseList() {
        List<Runnable> copies = new ArrayList<>();
        member.host.copyLentValuesOn(copies::add);
        ClusterClient reader = connect(201);
        reader.send(new RequestWriter().between(key(0), key(KEYS)), "list");
        world.runUntil("the list", TIMEOUT_NS, () -> reader.isQuiet() || !copies.isEmpty());
        member.host.copyLentValuesOn(Runnable::run);
        reuseSpace();
        copies.forEach(Runnable::run);
        world.runUntil("the list's end", TIMEOUT_NS, reader::isQuiet);
    }

    /** The first read counts the steps in the index, so that the second can pause after its last. */
    private void pauseHit() {
        call(new RequestWriter().get(key(0)), "get");
        UnsafeBuffer get = new UnsafeBuffer(new RequestWriter().get(key(0)).take(1));
        IndexedReads reader = member.node().machine().indexedReads().get();
        long revision = member.node().machine().revision();
        MutableInteger steps = new MutableInteger();
        index.hook(steps::increment);
        reader.read(get, 0, get.capacity(), revision, new ReplyEncoder());
        index.hook(() -> {
            if (steps.decrementAndGet() == 0) {
                reuseSpace();
            }
        });
        reader.read(get, 0, get.capacity(), revision, new ReplyEncoder());
    }

    private void reuseSpace() {
        for (int round = 0; round < ROUNDS; round++) {
            putAll();
            call(new RequestWriter().compact(member.node().machine().revision(), true), "compact");
        }
    }

    private void putAll() {
        for (int i = 0; i < KEYS; i++) {
            byte[] value = new byte[1900];
            random.nextBytes(value);
            writer.send(new RequestWriter().put(key(i), value, 0, 0), "put");
        }
        world.runUntil("the puts", TIMEOUT_NS, writer::isQuiet);
        world.runTo(world.time.nanoTime() + TimeUnit.SECONDS.toNanos(1)); // the values reach the file
    }

    private void call(RequestWriter request, String text) {
        writer.send(request, text);
        world.runUntil(text, TIMEOUT_NS, writer::isQuiet);
    }

    private ClusterClient connect(int number) {
        ClusterClient client = ClusterClient.passive(world, number);
        client.waitForEver();
        client.connect(member);
        return client;
    }

    private static byte[] key(int number) {
        return new byte[] {'v', (byte) ('a' + number)};
    }
}
