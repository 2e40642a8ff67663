package io.stele.gateway.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.v3electionpb.CampaignRequest;
import io.stele.gateway.v3electionpb.CampaignResponse;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3electionpb.LeaderKey;
import io.stele.gateway.v3electionpb.LeaderRequest;
import io.stele.gateway.v3electionpb.LeaderResponse;
import io.stele.gateway.v3electionpb.ProclaimRequest;
import io.stele.gateway.v3electionpb.ProclaimResponse;
import io.stele.gateway.v3electionpb.ResignRequest;
import io.stele.gateway.v3electionpb.ResignResponse;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** etcd's Election service. The candidate with the oldest key under the name leads, while its lease lives. */
public final class ElectionService {
    private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    private static final Status NO_LEADER_GIVEN = Status.UNKNOWN.withDescription("\"leader\" field must be provided");

    private final Supplier<NodeCalls> calls;

    public ElectionService(Supplier<NodeCalls> calls) {
        this.calls = calls;
    }

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(ElectionGrpc.getCampaignMethod(), this::campaign),
                Method.of(ElectionGrpc.getProclaimMethod(), this::proclaim),
                Method.of(ElectionGrpc.getLeaderMethod(), this::leader),
                Method.of(ElectionGrpc.getObserveMethod(), this::observe),
                Method.of(ElectionGrpc.getResignMethod(), this::resign));
    }

    private void campaign(CampaignRequest request, ResponseSink<CampaignResponse> sink) {
        Waiter waiter = new Waiter(calls.get(), sink, request.getName());
        waiter.enqueue(request.getLease(), request.getValue(), placed -> {
            LeaderKey leader = LeaderKey.newBuilder()
                    .setName(request.getName())
                    .setKey(waiter.key())
                    .setRev(waiter.createRevision())
                    .setLease(waiter.lease())
                    .build();
            Consumer<ResponseHeader> placedAt = header -> {
                CampaignResponse elected = CampaignResponse.newBuilder()
                        .setHeader(header)
                        .setLeader(leader)
                        .build();
                waiter.awaitTurn(header, NOT_LEADER, confirmed -> sink.reply(elected));
            };
            boolean hasOtherValue = !placed.getSucceeded()
                    && !placed.getResponses(0)
                            .getResponseRange()
                            .getKvs(0)
                            .getValue()
                            .equals(request.getValue());
            if (!hasOtherValue) {
                placedAt.accept(placed.getHeader());
                return;
            }
            waiter.txn(proclamation(leader, request.getValue()), done -> {
                if (done.getSucceeded()) {
                    placedAt.accept(done.getHeader());
                } else {
                    sink.fail(NOT_LEADER); // the key has been deleted
                }
            });
        });
    }

    private static TxnRequest proclamation(LeaderKey leader, ByteString value) {
        return TxnRequest.newBuilder()
                .addCompare(Recipe.isCreatedAt(leader.getKey(), leader.getRev()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(leader.getKey())
                                .setValue(value)
                                .setLease(leader.getLease())))
                .build();
    }

    private void proclaim(ProclaimRequest request, ResponseSink<ProclaimResponse> sink) {
        if (!request.hasLeader()) {
            sink.fail(NO_LEADER_GIVEN);
            return;
        }
        new Recipe(calls.get(), sink, sink::fail).txn(proclamation(request.getLeader(), request.getValue()), done -> {
            if (done.getSucceeded()) {
                sink.reply(ProclaimResponse.newBuilder()
                        .setHeader(done.getHeader())
                        .build());
            } else {
                sink.fail(NOT_LEADER);
            }
        });
    }

    private void resign(ResignRequest request, ResponseSink<ResignResponse> sink) {
        if (!request.hasLeader()) {
            sink.fail(NO_LEADER_GIVEN);
            return;
        }
        new Recipe(calls.get(), sink, sink::fail)
                .txn(
                        Recipe.leave(
                                request.getLeader().getKey(),
                                request.getLeader().getRev()),
                        done -> sink.reply(ResignResponse.newBuilder()
                                .setHeader(done.getHeader())
                                .build()));
    }

    private void leader(LeaderRequest request, ResponseSink<LeaderResponse> sink) {
        // etcd passes this timeout on without its code.
        Consumer<Status> fail = status -> sink.fail(
                ErrorTexts.etcdError(status.getDescription()) == ApiError.TIMEOUT
                        ? Status.UNKNOWN.withDescription(status.getDescription())
                        : status);
        new Recipe(calls.get(), sink, fail).range(first(request.getName()), found -> {
            if (found.getKvsCount() == 0) {
                sink.fail(NO_LEADER);
            } else {
                sink.reply(response(found.getHeader(), found.getKvs(0)));
            }
        });
    }

    private static RangeRequest first(ByteString name) {
        return Recipe.edge(Prefixes.queue(name), RangeRequest.SortOrder.ASCEND).build();
    }

    private static LeaderResponse response(ResponseHeader header, KeyValue pair) {
        return LeaderResponse.newBuilder().setHeader(header).setKv(pair).build();
    }

    /** Streams the current leader, then each later leader and proclamation. */
    private void observe(LeaderRequest request, ResponseSink<LeaderResponse> sink) {
        Recipe recipe = new Recipe(calls.get(), sink, sink::fail);
        sink.onCancel(recipe::abandon);
        sink.onReady(recipe::unpause);
        observeLeader(request.getName(), recipe, sink);
    }

    /** Applies back pressure: while the client does not read, only the changes of the last frame are buffered. */
    private static void pauseUnlessReady(Recipe recipe, ResponseSink<LeaderResponse> sink) {
        if (!sink.isReady()) {
            recipe.pause();
        }
    }

    private static void observeLeader(ByteString name, Recipe recipe, ResponseSink<LeaderResponse> sink) {
        recipe.range(first(name), found -> {
            long next = found.getHeader().getRevision() + 1;
            if (found.getKvsCount() == 0) {
                ByteString prefix = Prefixes.queue(name);
                recipe.changes(prefix, Prefixes.end(prefix), next, change -> {
                    if (!change.isDeletion()) {
                        recipe.stopWaiting();
                        observeLeader(name, recipe, sink);
                    }
                });
                return;
            }
            KeyValue leader = found.getKvs(0);
            sink.send(response(found.getHeader(), leader));
            recipe.changes(leader.getKey(), ByteString.EMPTY, next, change -> {
                if (change.isDeletion()) {
                    recipe.stopWaiting();
                    observeLeader(name, recipe, sink);
                } else {
                    sink.send(response(change.header(), change.pair()));
                    pauseUnlessReady(recipe, sink);
                }
            });
            pauseUnlessReady(recipe, sink);
        });
    }
}
