package io.stele.gateway.call;

import java.util.concurrent.atomic.LongAdder;

/** Uncompressed bytes of the messages to and from gRPC clients. Thread-safe. */
public final class Traffic {
    private final LongAdder received = new LongAdder();
    private final LongAdder sent = new LongAdder();

    public void onReceived(int bytes) {
        received.add(bytes);
    }

    public void onSent(int bytes) {
        sent.add(bytes);
    }

    public long received() {
        return received.sum();
    }

    public long sent() {
        return sent.sum();
    }
}
