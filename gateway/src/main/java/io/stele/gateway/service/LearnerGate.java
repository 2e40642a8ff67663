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
 * Refuses calls that an etcd learner refuses but the node would serve. Native clients may use a learner to discover the
 * other members, while etcd's clients expect an error.
 */
final class LearnerGate {
    private LearnerGate() {}

    /** Runs {@code then} unless this member is a learner, in which case the call fails. */
    static void pass(NodeCalls node, ResponseSink<?> sink, Runnable then) {
        var unused = node.connection().call(Caller.PROBE, node.writer().status(), new ReplyHandler() {
            @Override
            public void onReply(MessageSequence reply) {
                StatusReplyDecoder status = new StatusReplyDecoder()
                        .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
                if (status.flags().learner()) {
                    sink.fail(Statuses.of(ApiError.NOT_FOR_LEARNER));
                } else if (!sink.isOver()) {
                    then.run();
                }
            }

            @Override
            public void onFailure(Status status) {
                sink.fail(status);
            }
        });
    }
}
