package io.stele.gateway.service;

import io.grpc.Metadata;
import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.client.Caller;

/** Whoever asks has sent nothing beside the request, stays, and is always ready. */
abstract class StubSink implements ResponseSink<WireMessage> {
    @Override
    public void abort(Status status) {
        fail(status);
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void onReady(Runnable task) {
        // it is always
    }

    @Override
    public void onCancel(Runnable task) {
        // it stays
    }

    @Override
    public String metadata(Metadata.Key<String> key) {
        return null;
    }

    @Override
    public Caller caller() {
        return Caller.ANONYMOUS;
    }
}
