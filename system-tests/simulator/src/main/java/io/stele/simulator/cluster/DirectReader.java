package io.stele.simulator.cluster;

import io.stele.simulator.workload.Call;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.port.Caller;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A further I/O thread of a process, which runs when it is called. What it cannot answer never reaches the node. */
final class DirectReader implements IoReader.Client {
    private final IoReader reader;
    private final long connectionId;
    private byte[] reply;

    DirectReader(IoReader.Factory readers, long connectionId) {
        this.connectionId = connectionId;
        reader = readers.open(() -> {}, () -> {});
    }

    /** The reply to a probe, or to a read that need not wait; null for a miss. */
    byte[] ask(Call call) {
        reply = null;
        reader.offer(this, call.identity.caller(), 0, 0, new UnsafeBuffer(call.request), 0, call.request.length);
        reader.doWork();
        return reply;
    }

    @Override
    public long id() {
        return connectionId;
    }

    @Override
    public boolean canReply(long correlationId, int length) {
        return true;
    }

    @Override
    public void reply(DirectBuffer frame, int length) {
        reply = new byte[length];
        frame.getBytes(0, reply);
    }

    @Override
    public boolean passToNode(Caller caller, long receivedNs, long timeoutNs, DirectBuffer frame, int length) {
        return true;
    }
}
