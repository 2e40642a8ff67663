package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.ReplyHandler;
import io.stele.gateway.node.Statuses;
import io.stele.transport.ApiError;
import io.stele.transport.MessageSequence;
import io.stele.transport.client.Caller;
import io.stele.transport.codec.StatusReplyDecoder;

/**
 * What a learner does not do for etcd's clients, though its node would, or is not asked: the node's own clients find
 * the other members through it, those of etcd are told to ask another one.
 */
final class LearnerGate {
    private LearnerGate() {}

    /** Goes on where this member is no learner, else refuses. */
    static void pass(NodeCalls node, ResponseSink<?> answer, Runnable then) {
        var unused = node.connection().call(Caller.PROBE, node.writer().status(), new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                StatusReplyDecoder status = new StatusReplyDecoder()
                        .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
                if (status.flags().learner()) {
                    answer.fail(Statuses.of(ApiError.NOT_FOR_LEARNER));
                } else if (!answer.isOver()) {
                    then.run();
                }
            }

            @Override
            public void onFailure(Status status) {
                answer.fail(status);
            }
        });
    }
}
