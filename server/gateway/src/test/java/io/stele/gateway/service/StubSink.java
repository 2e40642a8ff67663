package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;

/** A client that sends no metadata, never cancels and is always ready. */
abstract class StubSink implements ResponseSink<WireMessage> {
    @Override
    public void abort(Status status) {
        fail(status);
    }

    @Override
    public boolean begin(long length) {
        throw new AssertionError("a stream has no message in parts");
    }

    @Override
    public void sendPart(WireMessage part) {
        throw new AssertionError("a stream has no message in parts");
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void onReady(Runnable task) {
        // always ready
    }

    @Override
    public void onCancel(Runnable task) {
        // never cancels
    }

    @Override
    public boolean requiresLeader() {
        return false;
    }

    @Override
    public ClientBudget.Holder holder() {
        return ClientBudget.UNCHARGED;
    }

    @Override
    public Caller caller() {
        return Caller.ANONYMOUS;
    }
}
