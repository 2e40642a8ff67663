package io.stele.node.watch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.auth.Principal;
import io.stele.machine.index.Selection;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.codec.WatchFlagsDecoder;
import io.stele.protocol.codec.WatchFlagsEncoder;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import io.stele.transport.server.limit.ClientBudget;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A state machine and its watch hub, with connections whose back pressure the test controls. */
final class WatchFixture implements WatchOutput, AutoCloseable {
    /** One connection: the frames that it received, and whether it accepts more. */
    static final class Connection {
        final Received received = new Received();
        ClientBudget.Holder holder = ClientBudget.UNCHARGED;
        boolean hasCapacity = true;
        /** Called for each frame of events: false refuses the frame. */
        BooleanSupplier takesFrame = () -> true;
    }

    private static final int POOL_BYTES = 8 * 1024 * 1024;

    final Map<Long, Connection> connections = new TreeMap<>();
    final SharedPool pool = SharedPool.onHeap(POOL_BYTES);
    /** The distinct shared events that were sent. */
    final Set<Object> sharedEvents = new HashSet<>();

    boolean isPacing;
    StateMachine machine;
    WatchHub hub;
    long nowNs;
    private final RequestCodec requests = new RequestCodec();
    private final ReplyCodec replies = new ReplyCodec();
    private final ReplyEncoder encoder = new ReplyEncoder();
    private FileStore files;
    private PageStore store;
    private KeyIndex index;
    private long correlationId;

    WatchFixture() {
        this(new WatchLimits());
    }

    WatchFixture(WatchLimits limits) {
        machine = newMachine();
        hub = new WatchHub(machine, limits, this, 5);
    }

    private StateMachine newMachine() {
        files = new SimDisk().mount();
        store = PageStore.open(files, new PageStoreContext().regionBytes(4 * 1024 * 1024));
        index = new HeapKeyIndex();
        return new StateMachine(store, index, new MachineLimits());
    }

    Connection connection(long connectionId) {
        return connections.computeIfAbsent(connectionId, id -> new Connection());
    }

    Received received(long connectionId) {
        return connection(connectionId).received;
    }

    Received.Watch watch(long connectionId, long watchId) {
        return received(connectionId).watches.get(watchId);
    }

    /** Applies a request unless it is invalid. Its events wait for {@link #deliver}. */
    Reply apply(Request request) {
        int length = requests.encode(request, ++correlationId);
        if (machine.checks().validate(requests.buffer(), 0, length) != null) {
            return null;
        }
        encoder.reset();
        machine.apply(machine.appliedIndex() + 1, 1, StateMachine.COMMAND, requests.buffer(), 0, length, encoder);
        return replies.decode(encoder.buffer(), 0, encoder.length());
    }

    Reply read(Request request) {
        int length = requests.encode(request, ++correlationId);
        encoder.reset();
        machine.reads().read(requests.buffer(), 0, length, Integer.MAX_VALUE, encoder);
        return replies.decode(encoder.buffer(), 0, encoder.length());
    }

    void put(String key, String value) {
        apply(Request.put(key, value));
    }

    void putAndDeliver(String key, String value) {
        put(key, value);
        deliver();
    }

    void create(long connectionId, long watchId, String key, String end, long start, String... options) {
        create(connectionId, watchId, key, end, null, start, options);
    }

    void create(
            long connectionId,
            long watchId,
            String key,
            String end,
            Selection selection,
            long start,
            String... options) {
        byte flags = 0;
        for (String option : options) {
            flags = switch (option) {
                case "previous" -> WatchFlagsEncoder.previous(flags, true);
                case "progress" -> WatchFlagsEncoder.progressNotify(flags, true);
                case "noPut" -> WatchFlagsEncoder.noPut(flags, true);
                case "noDelete" -> WatchFlagsEncoder.noDelete(flags, true);
                case "leader" -> WatchFlagsEncoder.requireLeader(flags, true);
                default -> throw new IllegalArgumentException(option);
            };
        }
        WatchFlagsDecoder decoder = new WatchFlagsDecoder().wrap(new UnsafeBuffer(new byte[] {flags}), 0);
        NewWatch watch = new NewWatch(
                watchId,
                start,
                key.getBytes(ISO_8859_1),
                end.getBytes(ISO_8859_1),
                WatchOptions.of(decoder),
                selection,
                Principal.ANONYMOUS,
                new WatchQuota(),
                connection(connectionId).holder);
        hub.create(connectionId, ++correlationId, watch, nowNs);
    }

    void cancel(long connectionId, long watchId) {
        hub.cancel(connectionId, ++correlationId, watchId);
    }

    void progress(long connectionId) {
        hub.progress(connectionId, ++correlationId);
    }

    void disconnect(long connectionId) {
        hub.onDisconnected(connectionId);
        hub.dropClosed();
        connections.remove(connectionId);
    }

    int deliver() {
        return hub.deliver(nowNs);
    }

    /** Delivers events until no watcher can make progress. */
    void catchUp() {
        int rounds = 0;
        while (deliver() + hub.catchUp(4096, nowNs) > 0 || hub.restingNs(nowNs) > 0) {
            nowNs += hub.restingNs(nowNs);
            if (++rounds > 1_000_000) {
                throw new AssertionError("catch-up does not end");
            }
        }
    }

    /** Empties the tree of revisions without the machine's knowledge, so that any further read of it fails. */
    void eraseHistory() {
        BTree revisions = store.tree(TreeIds.REVISIONS);
        Cursor cursor = revisions.cursor();
        while (cursor.last()) {
            byte[] key = cursor.key().toByteArray();
            revisions.remove(new UnsafeBuffer(key), 0, key.length);
        }
    }

    /** Sweeps the compacted versions. */
    void sweep() {
        while (machine.sweep().doBackgroundWork(1000) > 0) {
            // all of it
        }
    }

    /** Changes or creates the state as an offline tool does. */
    void changeOffline(Consumer<PageStore> change) {
        change.accept(store);
        index.close();
        index = new HeapKeyIndex();
        machine = new StateMachine(store, index, new MachineLimits());
    }

    /** Simulates a restart of the node. */
    void restartHub() {
        hub = new WatchHub(machine, new WatchLimits(), this, 5);
    }

    /** Simulates a snapshot install: the new state is built in its own store and replaces the current one. */
    void replaceState(Consumer<WatchFixture> growth, Iterable<Request> past) {
        PageStore oldStore = store;
        KeyIndex oldIndex = index;
        FileStore oldFiles = files;
        machine = newMachine();
        past.forEach(this::apply);
        growth.accept(this);
        oldIndex.close();
        oldStore.close();
        oldFiles.close();
        hub.machine(machine);
    }

    @Override
    public boolean hasCapacity(long connectionId) {
        return connections.containsKey(connectionId) && connections.get(connectionId).hasCapacity;
    }

    @Override
    public boolean send(long connectionId, DirectBuffer buffer, int offset, int length) {
        Connection connection = connections.get(connectionId);
        if (!connection.takesFrame.getAsBoolean()) {
            return false;
        }
        connection.received.onFrame(buffer, offset, length);
        return true;
    }

    @Override
    public boolean send(long connectionId, DirectBuffer head, int length, SharedBytes events) {
        sharedEvents.add(events.identity());
        return !isPacing && WatchOutput.super.send(connectionId, head, length, events);
    }

    @Override
    public SharedPool sharedPool() {
        return pool;
    }

    @Override
    public boolean isPacing(long connectionId) {
        return isPacing;
    }

    @Override
    public void reply(long connectionId, DirectBuffer buffer, int offset, int length) {
        connections.get(connectionId).received.onFrame(buffer, offset, length);
    }

    @Override
    public long raftTerm() {
        return 1;
    }

    @Override
    public void close() {
        index.close();
        store.close();
        files.close();
    }
}
