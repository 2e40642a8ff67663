package io.stele.gateway.service;

import io.grpc.MethodDescriptor.MethodType;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.NodeCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Implements etcd's "require leader" option: fails a call immediately while the member knows no leader, and ends a
 * stream when it loses the leader.
 */
public final class LeaderGate {
    /** The metadata with which a client requires a leader. */
    private final Supplier<NodeCalls> calls;

    private final Supplier<RequireLeaderMonitor> monitor;

    public LeaderGate(Supplier<NodeCalls> calls, Supplier<RequireLeaderMonitor> monitor) {
        this.calls = calls;
        this.monitor = monitor;
    }

    public List<Method<?, ?>> guard(List<Method<?, ?>> methods) {
        List<Method<?, ?>> guarded = new ArrayList<>();
        for (Method<?, ?> method : methods) {
            guarded.add(guard(method));
        }
        return guarded;
    }

    private <Q, R> Method<Q, R> guard(Method<Q, R> method) {
        return new Method<>(method.descriptor(), sink -> open(method, sink));
    }

    private <Q, R> Requests<Q> open(Method<Q, R> method, ResponseSink<R> sink) {
        Requests<Q> requests = method.opener().apply(sink);
        if (!sink.requiresLeader()) {
            return requests;
        }
        MethodType type = method.descriptor().getType();
        if (type != MethodType.UNARY) {
            monitor.get().add(sink);
        }
        if (type.clientSendsOneMessage()) {
            return new Guarded<>(requests, sink);
        }
        // Requests that arrive during this check wait for a leader in the node.
        RequireLeaderMonitor.checkLeader(calls.get(), failure -> {
            if (failure != null) {
                sink.abort(failure);
            }
        });
        return requests;
    }

    /** Delays the request until the leader check has passed. */
    private final class Guarded<Q, R> implements Requests<Q> {
        private final Requests<Q> requests;
        private final ResponseSink<R> sink;
        private boolean hasRequest;

        Guarded(Requests<Q> requests, ResponseSink<R> sink) {
            this.requests = requests;
            this.sink = sink;
        }

        @Override
        public void onRequest(Q request) {
            hasRequest = true;
            RequireLeaderMonitor.checkLeader(calls.get(), failure -> {
                if (failure != null) {
                    sink.fail(failure);
                } else if (!sink.isOver()) {
                    requests.onRequest(request);
                }
            });
        }

        @Override
        public void onEnd() {
            if (!hasRequest) {
                requests.onEnd(); // fails the call; with a request, the end could overtake it
            }
        }
    }
}
