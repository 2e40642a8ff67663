package io.stele.gateway.call;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counters of one method, over gRPC, JSON and WebSocket. Thread-safe. */
public final class CallCounts {
    private final String service;
    private final String method;
    private final String type;
    private final LongAdder started = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final AtomicLongArray handled = new AtomicLongArray(Status.Code.values().length);
    private final CallDurations durations;
    private final ClientVersions versions;
    private final boolean isUnary;

    /** {@code measures}: whether call durations are recorded. */
    CallCounts(MethodDescriptor<?, ?> descriptor, boolean measures, ClientVersions versions) {
        this.versions = versions;
        isUnary = descriptor.getType() == MethodDescriptor.MethodType.UNARY;
        durations = measures ? new CallDurations() : null;
        service = descriptor.getServiceName();
        method = descriptor.getBareMethodName();
        type = descriptor.getType().name().toLowerCase(Locale.ROOT).replace("streaming", "stream");
    }

    /** Returns the start time for {@link #onHandled}. {@code clientVersion} may be null. */
    public long onStarted(CharSequence clientVersion) {
        versions.onCall(clientVersion, isUnary);
        started.increment();
        return durations == null ? 0 : System.nanoTime();
    }

    public void onReceived() {
        received.increment();
    }

    public void onSent() {
        sent.increment();
    }

    public void onHandled(Status.Code code, long startedNs) {
        handled.getAndIncrement(code.value());
        if (durations != null) {
            durations.record(System.nanoTime() - startedNs);
        }
    }

    /** The call durations, or null if they are not recorded. */
    public CallDurations durations() {
        return durations;
    }

    public String service() {
        return service;
    }

    public String method() {
        return method;
    }

    /** unary, server_stream or bidi_stream. */
    public String type() {
        return type;
    }

    public long started() {
        return started.sum();
    }

    public long received() {
        return received.sum();
    }

    public long sent() {
        return sent.sum();
    }

    public long handled(Status.Code code) {
        return handled.get(code.value());
    }
}
