package io.stele.transport.peer;

import java.util.concurrent.atomic.AtomicLong;

/** The datagrams exchanged with one peer, and the system calls that moved them. Any thread. */
public final class DatagramCounts {
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong sendCalls = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong receiveCalls = new AtomicLong();

    void onSendCall(int datagramCount) {
        sent.addAndGet(datagramCount);
        sendCalls.incrementAndGet();
    }

    void onReceiveCall(int datagramCount) {
        received.addAndGet(datagramCount);
        receiveCalls.incrementAndGet();
    }

    public long sent() {
        return sent.get();
    }

    public long sendCalls() {
        return sendCalls.get();
    }

    public long received() {
        return received.get();
    }

    public long receiveCalls() {
        return receiveCalls.get();
    }
}
