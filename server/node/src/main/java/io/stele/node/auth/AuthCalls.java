package io.stele.node.auth;

import io.stele.consensus.RaftStatus;
import io.stele.machine.MachineView;
import io.stele.node.platform.CycleTime;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.ReadBarrier;
import io.stele.node.queue.ReplyListener;
import io.stele.node.queue.Responder;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.codec.AuthenticateReplyDecoder;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** The member's own requests on behalf of authentication. Results are delivered by {@link #doWork}. */
final class AuthCalls implements AuthHost {
    private final RaftStatus raft;
    private final StateView state;
    private final Responder responder;
    private final CycleTime time;
    private final Consumer<Envelope> submit;
    private final ArrayDeque<Runnable> results = new ArrayDeque<>();
    private final ReadBarrier barrier;

    AuthCalls(RaftStatus raft, StateView state, Responder responder, CycleTime time, Consumer<Envelope> submit) {
        this.raft = raft;
        this.state = state;
        this.responder = responder;
        this.time = time;
        this.submit = submit;
        barrier = new ReadBarrier(responder, submit);
    }

    @Override
    public MachineView machine() {
        return state.machine();
    }

    @Override
    public boolean isLeader() {
        return raft.isLeader();
    }

    @Override
    public void propose(DirectBuffer request, int length, TokenResult onResult) {
        call(request, length, (done, outcome, reply, offset) -> {
            ApiError error = error(outcome, reply, offset);
            String token = error != null
                    ? null
                    : new AuthenticateReplyDecoder()
                            .wrapAndApplyHeader(reply, offset, new MessageHeaderDecoder())
                            .token();
            results.add(() -> onResult.accept(token, error));
        });
    }

    /** Calls back with null once this member has applied everything that was committed before the call. */
    void catchUp(Consumer<ApiError> onResult) {
        barrier.begin(time.nanoTime(), (done, outcome, reply, offset) -> {
            ApiError error = error(outcome, reply, offset);
            results.add(() -> onResult.accept(error));
        });
    }

    int doWork() {
        int count = results.size();
        for (int i = 0; i < count; i++) {
            results.poll().run();
        }
        return count;
    }

    private void call(DirectBuffer request, int length, ReplyListener listener) {
        submit.accept(responder.openInternal(request, length, time.nanoTime()).listener(listener));
    }

    private static ApiError error(ErrorCode outcome, DirectBuffer reply, int offset) {
        if (outcome == ErrorCode.OK) {
            return null;
        }
        ApiError error = ErrorTexts.etcdError(ReplyListener.errorText(outcome, reply, offset));
        return error != null ? error : ApiError.UNHEALTHY; // not one of etcd's errors: the client may retry
    }
}
