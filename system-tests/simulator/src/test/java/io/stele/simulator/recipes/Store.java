package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.FeatureLevel;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.record.RevisionView;
import io.stele.node.Node;
import io.stele.node.NodeContext;
import io.stele.node.sim.SimHost;
import io.stele.node.sim.SimThread;
import io.stele.node.sim.Testbed;
import io.stele.node.sim.Wiring;
import io.stele.node.watch.WatchLimits;
import io.stele.protocol.TimelineMark;
import io.stele.settings.ClusterConfig;
import io.stele.simulator.NodeLogs;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.workload.RequestWriter;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A real node on a simulated disk, and a copy of its keys that follows each change at the moment it is applied. */
final class Store implements ChangeListener {
    private static final long TICK_NS = 200 * MS;
    private static final int QUIET_CYCLES = 1;

    /** A key's state after a put, or before a deletion. The value lacks the spaces that only make it long. */
    record Pair(String key, String value, long createRevision, long lease) {}

    /** Receives each change. The store's keys already show it. */
    interface Observer {
        default void onPut(Pair pair) {}

        default void onDelete(Pair pair, boolean isByOperator) {}

        /** The store went back to a backup, or to a member that lagged. The pairs are those that it had until now. */
        default void onRestore(List<Pair> before) {}
    }

    private record Backup(SimDisk disk, TreeMap<String, Pair> keys, long revision) {}

    final List<Observer> observers = new ArrayList<>();
    final List<Cable> wires = new ArrayList<>();
    TreeMap<String, Pair> keys = new TreeMap<>();
    long clusterId = 1;

    /** The number of restores and recoveries. */
    int restoreCount;

    /** The requests in Stele's protocol, without the periodic ones. */
    long requestCount;

    /** The revision of the change that the observers receive. */
    long changeRevision;

    /** The start and the end of each outage. */
    final TreeMap<Long, Long> outagesNs = new TreeMap<>();

    /** When the node was last down. */
    long downNs;

    private final Events events;
    private final int supportedLevel;
    private final SimHost host = Testbed.singleHost("sim");
    private Backup backup;
    private Node node;
    private long revision = 1;
    private int bootCount;
    private boolean isOperating;
    private boolean isRecovering;
    private int slowFollowerId;
    private long slowDelayNs;
    private long slowUntilNs;

    Store(Events events) {
        this(events, FeatureLevel.CURRENT);
    }

    Store(Events events, int supportedLevel) {
        this.supportedLevel = supportedLevel;
        this.events = events;
        NodeLogs.silence();
        boot();
        tick();
    }

    boolean isUp() {
        return node != null;
    }

    TimelineMark timeline() {
        return host.timeline();
    }

    SimClient connect() {
        return host.connect();
    }

    /** Each message to or from one of the {@link Followers} takes this much longer for a while. */
    void slowDownFollower(long oneWayNs, long durationNs) {
        slowFollowerId = events.random.nextInt(Followers.LEADER_ID + 1, Followers.VOTER_COUNT + 1);
        slowDelayNs = oneWayNs;
        slowUntilNs = events.now() + durationNs;
        events.log(() -> "follower " + slowFollowerId + " is " + oneWayNs / MS + " ms late");
    }

    long delayNs(int memberId) {
        return memberId == slowFollowerId && events.now() < slowUntilNs ? slowDelayNs : 0;
    }

    private void boot() {
        NodeSettings settings = new NodeSettings();
        settings.segmentBytes = 32 * 1024;
        settings.checkpointBytes = 1024 * 1024;

        host.limitClients(1024, 1024 * 1024);
        NodeContext context = settings.tune(new NodeContext())
                .config(NodeSettings.config("sim", ClusterConfig.alone("sim", "simulation"), 200, 1200))
                .watchLimits(new WatchLimits().logBytes(64 * 1024).logRevisionsMax(256))
                .featureLevel(supportedLevel)
                .recovers(isRecovering)
                .clock(events::now)
                .seed(++bootCount);
        node = host.start(context, Wiring.DIRECT);
        if (isRecovering) {
            revision = node.machine().revision();
            isRecovering = false;
        }
        downNs = events.now();
        work();
    }

    private void tick() {
        work();
        events.after(TICK_NS, this::tick);
    }

    /** Runs the node until it is idle, and hands its replies to the wires. */
    void work() {
        if (node == null) {
            return;
        }
        for (int quiet = 0; quiet < QUIET_CYCLES; ) {
            int work = host.step(SimThread.NODE) + host.step(SimThread.SYNC);
            if (work == 0) {
                work = host.step(SimThread.SPACE) + host.step(SimThread.WRITER) + host.step(SimThread.CHECKPOINT);
            }
            quiet = work == 0 ? quiet + 1 : 0;
            if (node.machine().revision() > revision) {
                node.machine().reads().history().read(revision + 1, 0, Integer.MAX_VALUE, this);
            }
        }
        wires.removeIf(Cable::collectReplies);
    }

    @Override
    public boolean onChange(long main, int sub, RevisionView change) {
        changeRevision = main;
        String key = text(change.buffer(), change.keyOffset(), change.keyLength());
        if (change.isTombstone()) {
            Pair before = keys.remove(key);
            events.log(() -> "store deletes " + before + (isOperating ? " for the operator" : ""));
            List.copyOf(observers).forEach(observer -> observer.onDelete(before, isOperating));
        } else {
            String value = text(change.valueBuffer(), change.valueOffset(), change.valueLength())
                    .stripTrailing();
            Pair pair = new Pair(key, value, change.createRevision(), change.lease());
            keys.put(key, pair);
            events.log(() -> "store puts " + pair);
            List.copyOf(observers).forEach(observer -> observer.onPut(pair));
        }
        return true;
    }

    @Override
    public void onRevision(long main) {
        revision = main;
    }

    private static String text(DirectBuffer buffer, int offset, int length) {
        return buffer.getStringWithoutLengthUtf8(offset, length);
    }

    List<Pair> under(String prefix) {
        return List.copyOf(keys.subMap(prefix, prefix + Character.MAX_VALUE).values());
    }

    boolean has(String key, long createRevision) {
        Pair pair = keys.get(key);
        return pair != null && pair.createRevision == createRevision;
    }

    Set<Long> leases() {
        Set<Long> ids = new TreeSet<>();
        node.machine().leases().forEach(lease -> ids.add(lease.leaseId));
        return ids;
    }

    long revision() {
        return revision;
    }

    int featureLevel() {
        return node.machine().featureLevel();
    }

    long entryCount() {
        return node.machine().appliedIndex();
    }

    long leasesGranted() {
        return node.machine().counts().leasesGranted;
    }

    long watchCount() {
        return wires.stream().mapToLong(Cable::watchCount).sum();
    }

    // ---- the operator

    void delete(Pair pair) {
        operate(request -> request.delete(pair.key.getBytes(UTF_8), new byte[0], false));
    }

    void revoke(long leaseId) {
        operate(request -> request.leaseRevoke(leaseId));
    }

    void compact() {
        operate(request -> request.compact(revision, false));
    }

    /** Makes a revision first, so that the compaction takes all that the latest write has read or replaced. */
    void compactAll() {
        operate(request -> request.put("data".getBytes(UTF_8), new byte[0], 0, 0));
        compact();
    }

    private void operate(Consumer<RequestWriter> command) {
        work(); // what is due is not the operator's doing
        RequestWriter request = new RequestWriter();
        command.accept(request);
        byte[] frame = request.take(1);
        SimClient operator = host.connect();
        operator.send(new UnsafeBuffer(frame), 0, frame.length);
        isOperating = true;
        work();
        isOperating = false;
        operator.cut();
    }

    void backUp() {
        backup = new Backup(host.image(), new TreeMap<>(keys), revision);
    }

    /** To its clients a restart is a failover: connections break, the term rises, and each lease gets its TTL anew. */
    void failOver(long outageNs) {
        stop(outageNs);
        events.after(outageNs, this::boot);
    }

    void restore(long outageNs) {
        clusterId++;
        goBack(outageNs);
    }

    /** Runs {@code stele recover} on a member that has only the backup's writes. It keeps the cluster ID. */
    void recover(long outageNs) {
        isRecovering = true;
        goBack(outageNs);
    }

    private void goBack(long outageNs) {
        stop(outageNs);
        List<Pair> before = List.copyOf(keys.values());
        host.restore(backup.disk);
        keys = new TreeMap<>(backup.keys);
        revision = backup.revision;
        restoreCount++;
        List.copyOf(observers).forEach(observer -> observer.onRestore(before));
        events.after(outageNs, this::boot);
    }

    private void stop(long outageNs) {
        outagesNs.put(events.now(), events.now() + outageNs);
        events.log(() -> "store stops");
        node = null;
        host.kill();
        wires.forEach(Cable::onServerGone);
        wires.clear();
    }
}
