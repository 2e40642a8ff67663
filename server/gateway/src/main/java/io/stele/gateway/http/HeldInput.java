package io.stele.gateway.http;

import io.grpc.Status;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.PartialRequests;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/** Buffers what was already read from a connection while the node authenticates its client. */
final class HeldInput {
    private final CallerGate gate;
    private final PartialRequests reading;
    private final ArrayDeque<Object> messages = new ArrayDeque<>(1);
    private long charge;
    private boolean isChecking;

    HeldInput(CallerGate gate, PartialRequests reading) {
        this.gate = gate;
        this.reading = reading;
    }

    boolean isChecking() {
        return isChecking;
    }

    boolean needsCheck(long length, String credentials) {
        return length > CallerGate.UNCHECKED_LENGTH_MAX && !gate.isOpenFor(credentials);
    }

    /** Calls {@code onResult}, then passes the buffered input to {@code next}, which may start another check. */
    void check(String credentials, CallerGate.Login login, Consumer<Status> onResult, Consumer<Object> next) {
        isChecking = true;
        gate.check(credentials, login, result -> {
            isChecking = false;
            reading.release(charge);
            charge = 0;
            List<Object> held = List.copyOf(messages);
            messages.clear();
            onResult.accept(result);
            held.forEach(next);
        });
    }

    void hold(Object message, int length) {
        messages.add(message);
        charge += reading.hold(length);
    }
}
