package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.auth.Principal;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.model.Frames;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.protocol.ApiError;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AuthChange;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.io.Fetch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** A state machine on a simulated disk, driven with {@link Request} objects in the way that a node drives it. */
public final class MachineFixture implements AutoCloseable {
    static final long TERM = 3;

    final SimDisk disk = new SimDisk();
    public final ReplyEncoder encoder = new ReplyEncoder();
    private final MachineLimits limits;
    private final Supplier<KeyIndex> indexes;
    private final RequestCodec requests = new RequestCodec();
    private final ReplyCodec replies = new ReplyCodec();
    private final Router router = new Router();
    private FileStore files;
    private PageStore store;
    private KeyIndex index;
    private StateMachine machine;
    private long correlationId;

    public MachineFixture() {
        this(new MachineLimits());
    }

    public MachineFixture(MachineLimits limits) {
        this(limits, HeapKeyIndex::new);
    }

    public MachineFixture(MachineLimits limits, Supplier<KeyIndex> indexes) {
        this.limits = limits;
        this.indexes = indexes;

        encoder.raftTerm(TERM);
        open();
    }

    public StateMachine machine() {
        return machine;
    }

    public PageStore store() {
        return store;
    }

    /** Validates the request, then applies or reads it, depending on its route. */
    public Reply ask(Request request) {
        int length = requests.encode(request, ++correlationId);
        assertNull(RequestFrame.refusal(requests.buffer(), 0, length));
        ApiError error = machine.checks().validate(requests.buffer(), 0, length);
        if (error != null) {
            return new Reply.Refusal(error.code().value(), error.text(), machine.revision());
        }
        if (route(length) == Route.PROPOSE) {
            return apply(length);
        }
        encoder.reset();
        SlicedRead scan = machine.reads().read(requests.buffer(), 0, length, Integer.MAX_VALUE, encoder);
        return encoder.isCut() ? wholeReply() : finish(scan, Integer.MAX_VALUE);
    }

    /** Applies the request without validation, as a follower does. */
    public Reply apply(Request request) {
        return apply(requests.encode(request, ++correlationId));
    }

    /** Applies a request as an entry with this principal, or as a plain command if null; returns its error or null. */
    public ApiError applyAs(Principal principal, DirectBuffer request) {
        ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        entry.putBytes(0, request, 0, request.capacity());
        int length = principal == null
                ? request.capacity()
                : new PrincipalEntry().append(principal, entry, request.capacity());
        byte type = principal == null ? StateMachine.COMMAND : PrincipalEntry.TYPE;
        encoder.reset();
        machine.apply(machine.appliedIndex() + 1, TERM, type, entry, 0, length, encoder);
        return encoder.length() == 0 ? null : AuthRequests.error(encoder.buffer());
    }

    /** Applies requests with every permission; they must succeed. */
    public void admin(DirectBuffer... changes) {
        for (DirectBuffer change : changes) {
            assertNull(applyAs(Principal.INTERNAL, change));
        }
    }

    /** Enables authentication, with the user root whose password is "secret". */
    public MachineFixture withAuth() {
        admin(
                AuthRequests.level(FeatureLevel.AUTH),
                AuthRequests.password(AuthChange.USER_ADD, "root", "secret"),
                AuthRequests.change(AuthChange.USER_GRANT, "root", "root"),
                AuthRequests.change(AuthChange.ENABLE, "", ""));
        return this;
    }

    /** Raises the feature level to that of value extents and lazy sweeps. */
    public MachineFixture withExtents() {
        admin(AuthRequests.level(FeatureLevel.VALUE_EXTENTS));
        checkpoint();
        return this;
    }

    /** Applies the request and leaves its reply, which may be cut, in {@link #encoder}. */
    void applyWithoutExpanding(Request request) {
        int length = requests.encode(request, ++correlationId);
        encoder.reset();
        machine.apply(machine.appliedIndex() + 1, TERM, StateMachine.COMMAND, requests.buffer(), 0, length, encoder);
    }

    public void applyUnheard(Request request) {
        int length = requests.encode(request, ++correlationId);
        machine.apply(machine.appliedIndex() + 1, TERM, StateMachine.COMMAND, requests.buffer(), 0, length, null);
    }

    public long removalCount(Request request) {
        return machine.checks().removalCount(requests.buffer(), 0, requests.encode(request, ++correlationId));
    }

    public long txnSteps(Request request) {
        int length = requests.encode(request, ++correlationId);
        return Math.round(machine.checks().txnCost(requests.buffer(), 0, length) * limits.txnStepsMax());
    }

    Route path(Request request) {
        return route(requests.encode(request, 1));
    }

    private Route route(int length) {
        return router.route(RequestType.of(requests.buffer(), 0), requests.buffer(), 0, length);
    }

    /** Starts a read; its first slice is in {@link #encoder}. */
    public SlicedRead startRead(Request request, int sliceBytes) {
        encoder.reset();
        return machine.reads()
                .read(requests.buffer(), 0, requests.encode(request, ++correlationId), sliceBytes, encoder);
    }

    /** Like {@link #startRead(Request, int)}, for an encoded request. */
    public SlicedRead startRead(DirectBuffer request, int sliceBytes) {
        encoder.reset();
        return machine.reads().read(request, 0, request.capacity(), sliceBytes, encoder);
    }

    /** Reads the next slice into {@link #encoder}; returns whether more follow. */
    public boolean next(SlicedRead scan, int sliceBytes) {
        encoder.reset();
        return scan.next(encoder, sliceBytes);
    }

    /** Does a dry run of a request, as an entry or as a read. */
    boolean fetch(Request request, Fetch fetch) {
        int length = requests.encode(request, 1);
        DirectBuffer buffer = requests.buffer();
        if (machine.checks().validate(buffer, 0, length) != null) {
            return true;
        }
        return route(length) == Route.PROPOSE
                ? machine.fetch(machine.appliedIndex() + 1, StateMachine.COMMAND, buffer, 0, length, true, fetch)
                : machine.reads().fetch(buffer, 0, length, Integer.MAX_VALUE, fetch);
    }

    /** Reads the rest of a range and joins the slices. */
    public Reply finish(SlicedRead scan, int sliceBytes) {
        List<Reply.Pair> pairs = new ArrayList<>();
        Reply reply = null;
        boolean more = true;
        while (more) {
            if (encoder.isCut()) {
                reply = wholeReply();
                break;
            }
            if (encoder.length() > 0) {
                reply = replies.decode(encoder.buffer(), 0, encoder.length());
                assertEquals(correlationId, replies.correlationId());
                if (reply instanceof Reply.Range range) {
                    pairs.addAll(range.pairs());
                }
            }
            more = scan != null && !scan.isDone();
            if (more) {
                next(scan, sliceBytes);
            }
        }
        if (scan != null) {
            scan.close();
        }
        return reply instanceof Reply.Range last
                ? new Reply.Range(last.revision(), last.count(), last.more(), pairs)
                : reply;
    }

    /** The reply in {@link #encoder}. */
    public Reply decodeReply() {
        return replies.decode(encoder.buffer(), 0, encoder.length());
    }

    Reply.Pair get(String key) {
        Reply.Range range = (Reply.Range) ask(Request.get(key));
        return range.pairs().isEmpty() ? null : range.pairs().get(0);
    }

    /** Runs the background work to its end. */
    public void settle() {
        int done;
        do {
            done = machine.sweep().doBackgroundWork(1000);
        } while (done > 0);
    }

    public void check() {
        assertEquals(List.of(), StateCheck.run(machine));
    }

    public void checkpoint() {
        store.checkpoint();
    }

    /** Stops without a checkpoint and starts again from the last one. */
    public void restart() {
        close();
        open();
    }

    /** Starts again from a checkpoint of the current state. */
    public void checkpointAndRestart() {
        checkpoint();
        restart();
    }

    static void assertRefused(ApiError error, Reply reply) {
        Reply.Refusal refusal = (Reply.Refusal) reply;
        assertEquals(error.text(), refusal.text());
        assertEquals(error.code().value(), refusal.code());
    }

    private Reply apply(int length) {
        encoder.reset();
        machine.apply(machine.appliedIndex() + 1, TERM, StateMachine.COMMAND, requests.buffer(), 0, length, encoder);
        return wholeReply();
    }

    /** The reply in {@link #encoder}, expanded in slices if it is cut. */
    private Reply wholeReply() {
        if (!encoder.isCut()) {
            return decodeReply();
        }
        Frames frames = new Frames();
        try (SlicedRead read = machine.reads().expand(encoder.outline())) {
            while (!read.isDone()) {
                next(read, limits.wholeReplyLength());
                frames.add(encoder);
            }
        }
        return frames.reply();
    }

    private void open() {
        files = disk.mount();
        store = PageStore.open(files, new PageStoreContext().regionBytes(4 * 1024 * 1024));
        index = indexes.get();
        machine = new StateMachine(store, index, limits);
    }

    @Override
    public void close() {
        index.close();
        store.close();
        files.close();
    }

    public void checkAndClose() {
        check();
        close();
    }
}
