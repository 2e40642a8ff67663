package io.stele.gateway.v2;

import io.grpc.Status;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.node.LeaseReader;
import io.stele.gateway.node.MemberReader;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.RequestWriter;
import io.stele.gateway.node.StatusReader;
import io.stele.protocol.MessageSequence;
import io.stele.transport.server.port.Caller;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends the native requests of one v2 call. After {@link #abandon}, their replies are dropped. */
final class NodeRequests {
    private static final ReplyHandler IGNORE_REPLY = new ReplyHandler() {
        @Override
        public void onReply(MessageSequence reply) {
            // the result is not needed
        }

        @Override
        public void onFailure(Status status) {
            // the lease expires anyway, and the next request that finds the leftover keys deletes them
        }
    };

    private final NodeCalls node;
    private final Caller caller;
    private final Consumer<Status> failure;
    private boolean isAbandoned;

    NodeRequests(NodeCalls node, Caller caller, Consumer<Status> failure) {
        this.node = node;
        this.caller = caller;
        this.failure = failure;
    }

    void abandon() {
        isAbandoned = true;
    }

    void txn(TxnRequest request, Consumer<TxnResponse> then) {
        send(node.writer().txn(request), node.reader()::txn, then);
    }

    void key(RangeRequest request, Consumer<RangeResponse> then) {
        send(node.writer().range(request), node.reader()::range, then);
    }

    void grant(long seconds, Consumer<Long> then) {
        send(
                node.writer().leaseGrant(0, seconds),
                reply -> LeaseReader.grant(node.reader(), reply).getID(),
                then);
    }

    void members(Consumer<List<Member>> then) {
        send(
                node.writer().memberList(false),
                reply -> MemberReader.<List<Member>>read(node.reader(), reply, (header, all, changed) -> all),
                then);
    }

    void status(String version, Consumer<StatusResponse> then) {
        send(node.writer().status(), reply -> StatusReader.read(node.reader(), reply, version), then);
    }

    /** For the headers of a request that has succeeded: a token that expires now must not turn that into an error. */
    void responseHeaders(String version, Consumer<StatusResponse> then) {
        node.call(
                Caller.PROBE,
                node.writer().status(),
                reply -> {
                    if (!isAbandoned) {
                        then.accept(StatusReader.read(node.reader(), reply, version));
                    }
                },
                failure);
    }

    /** Fetches the member's status and its compact revision. */
    void history(String version, BiConsumer<StatusResponse, Long> then) {
        long[] compacted = new long[1];
        send(
                node.writer().status(),
                reply -> {
                    compacted[0] = StatusReader.compactRevision(reply);
                    return StatusReader.read(node.reader(), reply, version);
                },
                member -> then.accept(member, compacted[0]));
    }

    private <R> void send(RequestWriter request, Function<MessageSequence, R> read, Consumer<R> then) {
        var unused = node.connection().call(caller, request, new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                if (isAbandoned) {
                    return;
                }
                try {
                    then.accept(read.apply(reply));
                } catch (IllegalArgumentException e) { // a v3 client has written an invalid value under the v2 prefix
                    isAbandoned = true;
                    failure.accept(Status.DATA_LOSS.withDescription(e.getMessage()));
                }
            }

            @Override
            public void onFailure(Status status) {
                if (!isAbandoned) {
                    failure.accept(status);
                }
            }
        });
    }

    /** Revokes a lease without keys, even if the call was abandoned. */
    void revoke(long lease) {
        var unused = node.connection().call(caller, node.writer().leaseRevoke(lease), IGNORE_REPLY);
    }

    /** Runs a clean-up transaction, even if the call was abandoned. */
    void execute(TxnRequest request) {
        var unused = node.connection().call(caller, node.writer().txn(request), IGNORE_REPLY);
    }
}
