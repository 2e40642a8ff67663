package io.stele.node.auth;

import io.stele.node.queue.Envelope;
import io.stele.node.queue.RequestQueue;
import io.stele.node.queue.Responder;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.port.Caller;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Requests whose credentials cannot be checked yet. Later requests of the same caller queue behind them, so that each
 * caller's order is kept; other callers, even on the same gateway connection, are not delayed.
 */
final class ParkedRequests {
    /** Parked requests may take the heap limit divided by this, not counting the last one added. */
    private static final int HEAP_SHARE = 8;

    /** What a request has waited for. */
    enum Wait {
        NOTHING,
        /** The check of its token's signature. */
        SIGNATURE,
        /** That, and a read index requested after its arrival. */
        READ_INDEX
    }

    /** The requests of one caller. */
    private final class Group {
        private final Caller caller;
        private final Wait awaited;
        private final RequestQueue<Envelope> requests =
                new RequestQueue<>(account, Function.identity(), ParkedRequests::footprint);

        /** How many of the first requests arrived before the wait began. */
        private int coveredCount;

        private ApiError failure;

        private Group(Caller caller, Wait awaited) {
            this.caller = caller;
            this.awaited = awaited;
        }
    }

    private final Authenticator authenticator;
    private final AuthCalls calls;
    private final Responder responder;
    private final Consumer<Envelope> resubmit;
    private final Map<Caller, Group> byCaller = new HashMap<>();
    private final ArrayDeque<Group> unstarted = new ArrayDeque<>();
    private final ArrayDeque<Group> finished = new ArrayDeque<>();
    private final MemoryAccount account = new MemoryAccount(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    private Envelope released;
    private Wait releasedAfter;

    ParkedRequests(Authenticator authenticator, AuthCalls calls, Responder responder, Consumer<Envelope> resubmit) {
        this.authenticator = authenticator;
        this.calls = calls;
        this.responder = responder;
        this.resubmit = resubmit;
    }

    boolean has(Caller caller) {
        return !byCaller.isEmpty() && byCaller.containsKey(caller);
    }

    /** Denied requests may use half of the capacity, so that a flood of them leaves room for new tokens. */
    boolean hasCapacityForDenied() {
        return account.bytes() < account.limitBytes() / 2;
    }

    Wait waitedFor(Envelope request) {
        return request == released ? releasedAfter : Wait.NOTHING;
    }

    /** Why the read index for the request that is being resubmitted could not be obtained; null if it was. */
    ApiError readIndexFailure() {
        return finished.peek().failure;
    }

    /** {@code awaited} is ignored if the caller has parked requests already. */
    void park(Envelope request, Wait awaited) {
        if (account.isFull()) {
            responder.refuse(request, Limit.UNCHECKED_REQUESTS);
            return;
        }
        Group group = byCaller.get(request.caller());
        if (group == null) {
            group = new Group(request.caller(), awaited);
            byCaller.put(group.caller, group);
            unstarted.add(group);
        }
        group.requests.add(request.retain());
    }

    /** If a damaged page interrupts it, the rest stays queued. */
    int doWork() {
        int workCount = 0;
        for (; !finished.isEmpty(); workCount++) {
            Group group = finished.peek();
            byCaller.remove(group.caller, group);
            while (!group.requests.isEmpty()) {
                release(group.requests.poll(), group.coveredCount-- > 0 ? group.awaited : Wait.SIGNATURE);
            }
            finished.poll();
        }
        for (; !unstarted.isEmpty(); workCount++) {
            start(unstarted.poll());
        }
        return workCount;
    }

    private void start(Group group) {
        group.coveredCount = group.requests.count();
        if (group.awaited == Wait.SIGNATURE) {
            authenticator.verify(group.caller, () -> finished.add(group));
        } else {
            calls.catchUp(failure -> {
                group.failure = failure;
                finished.add(group);
            });
        }
    }

    private void release(Envelope request, Wait after) {
        if (!responder.isConnected(request.connectionId())) {
            responder.release(request, ErrorCode.CANCELLED); // a watch created now would never be removed
            return;
        }
        released = request;
        releasedAfter = after;
        try {
            resubmit.accept(request);
        } finally {
            released = null;
        }
    }

    /** Each request may come with a token of its own. */
    private static int footprint(Envelope request) {
        return request.footprint() + Character.BYTES * request.caller().token().length();
    }
}
