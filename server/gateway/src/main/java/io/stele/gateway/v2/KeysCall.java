package io.stele.gateway.v2;

import io.grpc.Status;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseOp;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.http.HttpSite;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import io.stele.gateway.service.KeyWait;
import io.stele.transport.server.port.Caller;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One request to {@code /v2/keys}: a read, a write, or a long poll for a change. */
final class KeysCall implements HttpSite.Opened {
    /** How long a write is retried after conflicts with other writers, and a listing after compactions. */
    private static final long CHANGE_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private final KeysRequest request;
    private final KeysSink sink;
    private final KeysStats stats;
    private final NodeCalls node;
    private final Caller caller;
    private final String version;
    private final NodeRequests requests;
    private final long deadlineNs = System.nanoTime() + CHANGE_NS_MAX;
    private long lease;
    private long expiresMs;
    private ListCall list;

    private KeyWait wait;
    private boolean hasBegun;

    KeysCall(KeysRequest request, KeysSink sink, KeysStats stats, NodeCalls node, Caller caller, String version) {
        this.request = request;
        this.sink = sink;
        this.stats = stats;
        this.node = node;
        this.caller = caller;
        this.version = version;
        requests = new NodeRequests(node, caller, this::onFailure);
    }

    @Override
    public void start() {
        if (request.awaits()) {
            await();
        } else if (request.action() == Action.GET) {
            read();
        } else if (request.ttlSeconds() >= 0) {
            long seconds = Math.min(request.ttlSeconds(), TTL_SECONDS_MAX);
            requests.grant(Math.max(1, seconds), granted -> {
                lease = granted;
                expiresMs = System.currentTimeMillis() + TimeUnit.SECONDS.toMillis(seconds);
                readAndDecide();
            });
        } else {
            readAndDecide();
        }
    }

    @Override
    public void cancel() {
        sink.cancel();
        requests.abandon();
        if (list != null) {
            list.close();
        }
        if (wait != null) {
            endWait();
        }
    }

    @Override
    public void ready() {
        if (list != null) {
            list.resume();
        }
    }

    private void onFailure(Status status) {
        if (sink.isOver()) {
            return; // a lookup for a later event failed after the response was sent
        }
        if (list != null && list.fail()) {
            stats.onDone(request.action(), false);
            return;
        }
        if (list != null && status.getCode() == Status.Code.OUT_OF_RANGE && System.nanoTime() - deadlineNs < 0) {
            list = null; // its revision was compacted before the node held it
            sink.reservation().end();
            read();
            return;
        }
        if (wait != null) {
            endWait();
        }
        if (lease != 0 && Statuses.isAuthFailure(status)) {
            requests.revoke(lease); // the write was refused, so no key is attached
        }
        if (hasBegun) {
            sink.finish("");
        } else {
            fail(KeysException.of(status));
        }
    }

    private void fail(KeysException failure) {
        stats.onDone(request.action(), false);
        sink.fail(failure, Long.toHexString(node.reader().member().getClusterId()));
    }

    /** Sends the response, after fetching the member's status for its headers. */
    private void send(int status, String json, long index) {
        stats.onDone(request.action(), true);
        requests.responseHeaders(version, member -> sink.send(status, json, index, member));
    }

    // ---- reads

    private void read() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addAllSuccess(State.reads(request.path()));
        txn.addSuccess(RequestOp.newBuilder()
                .setRequestRange(
                        Listing.nodes(request.path().below(), request.path()).setCountOnly(true)));
        for (RequestOp.Builder read : txn.getSuccessBuilderList()) {
            read.getRequestRangeBuilder().setSerializable(!request.quorum());
        }
        requests.txn(txn.build(), response -> {
            try {
                onRead(response);
            } catch (KeysException e) {
                fail(e);
            }
        });
    }

    private void onRead(TxnResponse response) throws KeysException {
        KeyPath path = request.path();
        long revision = response.getHeader().getRevision();
        State state = new State(path, response.getResponsesList(), revision);
        int present = state.presentDepth();
        if (present < path.depth()) {
            throw new KeysException(
                    KeysError.KEY_NOT_FOUND, path.prefix(present + 1).toString(), revision);
        }
        V2Node top = path.isRoot() ? null : state.node(path.depth());
        if (top != null && !top.isDirectory()) {
            send(200, KeysJson.event(Action.GET, top, null, System.currentTimeMillis()), revision);
            return;
        }
        Listing listing = new Listing(path, top, request.recursive(), System.currentTimeMillis());
        RangeResponse below =
                response.getResponses(response.getResponsesCount() - 1).getResponseRange();
        list = new ListCall(listing, revision, sink, node, caller, this::onFailure, () -> {
            stats.onDone(request.action(), true);
            if (listing.leftover() != null) {
                requests.execute(V2Write.sweep(listing.leftover()));
            }
        });
        requests.responseHeaders(version, member -> list.start(below.getCount() == 0, member));
    }

    // ---- writes

    private void readAndDecide() {
        TxnRequest reads = TxnRequest.newBuilder()
                .addAllSuccess(State.reads(request.path()))
                .build();
        requests.txn(reads, response -> decide(response.getResponsesList(), response));
    }

    private void decide(List<ResponseOp> reads, TxnResponse response) {
        State state = new State(request.path(), reads, response.getHeader().getRevision());
        V2Write change;
        try {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new KeysException(KeysError.RAFT_INTERNAL, "etcdserver: request timed out", state.revision());
            }
            change = V2Write.of(request, state, lease, expiresMs);
        } catch (KeysException e) {
            if (lease != 0) {
                requests.revoke(lease);
            }
            fail(e);
            return;
        }
        if (change.leftover() != null) {
            requests.txn(V2Write.sweep(change.leftover()), swept -> readAndDecide());
        } else {
            requests.txn(change.txn(), done -> {
                if (done.getSucceeded()) {
                    onChanged(change, done.getHeader().getRevision());
                } else {
                    decide(done.getResponsesList(), done);
                }
            });
        }
    }

    private void onChanged(V2Write change, long revision) {
        V2Node previous = change.previous();
        if (previous != null && previous.lease() != 0) {
            requests.revoke(previous.lease());
        }
        Action action = request.action();
        boolean isNew = action == Action.CREATE || (action == Action.SET && previous == null);
        String json = request.noValueOnSuccess() && action != Action.DELETE && action != Action.COMPARE_AND_DELETE
                ? KeysJson.done(action)
                : KeysJson.event(action, change.after().written(revision), previous, System.currentTimeMillis());
        send(isNew ? 201 : 200, json, revision);
    }

    // ---- long polls

    private void await() {
        requests.history(version, (member, compacted) -> {
            long index = request.waitIndex();
            if (index != 0 && index < compacted) {
                fail(cleared(compacted, member.getHeader().getRevision()));
            } else {
                await(member);
            }
        });
    }

    private void await(StatusResponse member) {
        stats.onWaitBegun();
        wait = new KeyWait(node, caller, sink.holder(), this::onFailure);
        V2Watch events = new V2Watch(request, requests, wait, this::onEvent);
        wait.start(
                events.watch(),
                created -> {
                    hasBegun = true;
                    sink.begin(created.getRevision(), member);
                },
                events::onChange);
    }

    private void onEvent(String json) {
        if (!sink.isOver()) {
            endWait();
            sink.finish(json);
        }
    }

    private void endWait() {
        wait.close();
        stats.onWaitEnded();
    }

    private KeysException cleared(long compacted, long index) {
        String range = "[" + compacted + '/' + request.waitIndex() + ']';
        return new KeysException(KeysError.INDEX_CLEARED, "the requested history has been cleared " + range, index);
    }
}
