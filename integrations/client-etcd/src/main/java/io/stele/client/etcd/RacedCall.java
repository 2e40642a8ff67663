package io.stele.client.etcd;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A call that can be sent again while it has no response, because a proxy may have passed it to a member that hangs.
 * The first copy that responds becomes the call, and the others are cancelled.
 */
final class RacedCall<Q, R> extends ClientCall<Q, R> {
    private static final int COPIES_MAX = 3;

    private final Supplier<ClientCall<Q, R>> calls;
    private final List<ClientCall<Q, R>> copies = new ArrayList<>(1);

    /** What a further copy has to catch up on. Null once no copy may be added. */
    private List<Consumer<ClientCall<Q, R>>> steps = new ArrayList<>(4);

    RacedCall(Supplier<ClientCall<Q, R>> calls) {
        this.calls = calls;
        copies.add(calls.get());
    }

    /** Only for a call that does no harm if it is served twice. */
    void addCopy() {
        if (steps != null && copies.size() < COPIES_MAX) {
            ClientCall<Q, R> copy = calls.get();
            copies.add(copy);
            List.copyOf(steps).forEach(step -> step.accept(copy));
        }
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        onAll(copy -> {
            Metadata own = new Metadata(); // gRPC modifies it
            own.merge(headers);
            copy.start(
                    new Listener<>() {
                        @Override
                        public void onMessage(R response) {
                            if (choose(copy)) {
                                listener.onMessage(response);
                            }
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            if (choose(copy)) {
                                listener.onClose(status, trailers);
                            }
                        }
                    },
                    own);
        });
    }

    /** Returns false if another copy was first. */
    private boolean choose(ClientCall<Q, R> copy) {
        if (!copies.contains(copy)) {
            return false;
        }
        steps = null;
        while (copies.size() > 1) {
            ClientCall<Q, R> loser = copies.remove(copies.get(0).equals(copy) ? 1 : 0);
            loser.cancel("another member has responded", null);
            loser.request(Integer.MAX_VALUE); // gRPC frees responses only when they are taken
        }
        return true;
    }

    @Override
    public void request(int count) {
        onAll(copy -> copy.request(count));
    }

    @Override
    public void sendMessage(Q message) {
        onAll(copy -> copy.sendMessage(message));
    }

    @Override
    public void halfClose() {
        onAll(ClientCall::halfClose);
    }

    @Override
    public void cancel(String message, Throwable cause) {
        steps = null;
        onAll(copy -> copy.cancel(message, cause));
    }

    private void onAll(Consumer<ClientCall<Q, R>> step) {
        if (steps != null) {
            steps.add(step);
        }
        List.copyOf(copies).forEach(step);
    }
}
