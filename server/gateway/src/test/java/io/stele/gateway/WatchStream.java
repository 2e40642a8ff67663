package io.stele.gateway;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.stele.gateway.etcdserverpb.WatchCancelRequest;
import io.stele.gateway.etcdserverpb.WatchCreateRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.Queue;

/** A watch stream and its responses. */
final class WatchStream {
    final Responses<WatchResponse> responses = new Responses<>();
    final StreamObserver<WatchRequest> requests;

    private final Queue<Event> events = new ArrayDeque<>();

    WatchStream(Channel channel) {
        requests = WatchGrpc.newStub(channel).watch(responses);
    }

    /** Asks for a watch without waiting for the response. */
    void request(WatchCreateRequest.Builder watch) {
        requests.onNext(Rpc.create(watch));
    }

    WatchResponse create(WatchCreateRequest.Builder watch) {
        request(watch);
        return next();
    }

    void cancel(long watchId) {
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watchId))
                .build());
    }

    WatchResponse next() {
        return responses.next();
    }

    Event nextEvent() {
        if (events.isEmpty()) {
            events.addAll(next().getEventsList());
        }
        return events.remove();
    }
}
