package io.stele.gateway.service;

import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.MemberHealth;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;

/**
 * Refuses calls that an etcd learner refuses but the node would serve. Native clients may use a learner to discover the
 * other members, while etcd's clients expect an error.
 */
final class LearnerGate {
    private LearnerGate() {}

    /** Runs {@code then} unless this member is an ordinary learner, in which case the call fails. */
    static void pass(NodeCalls node, ResponseSink<?> sink, Runnable then) {
        node.status(
                status -> {
                    if (MemberHealth.isOrdinaryLearner(status)) {
                        sink.fail(Statuses.of(ApiError.NOT_FOR_LEARNER));
                    } else if (!sink.isOver()) {
                        then.run();
                    }
                },
                sink::fail);
    }
}
