package io.stele.gateway.port;

import io.grpc.Status;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.Clearance;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Has the node authenticate a connection's client before a long request is buffered or decoded. The connection is not
 * read meanwhile. Belongs to the connection's thread.
 */
public final class CallerGate {
    public static final int UNCHECKED_LENGTH_MAX = Clearance.UNCHECKED_LENGTH_MAX;

    /** Resolves a request's credentials to a caller. */
    public interface Login {
        void resolve(Consumer<Caller> then, Consumer<Status> onFailure);
    }

    private final PartialRequests reading;
    private final BooleanSupplier isRequired;
    private final BiConsumer<Caller, Consumer<Status>> node;
    private final Clearance clearance = new Clearance();

    /** {@code node} calls back with OK for a caller that is authenticated, else with the error for the client. */
    public CallerGate(PartialRequests reading, BooleanSupplier isRequired, BiConsumer<Caller, Consumer<Status>> node) {
        this.reading = reading;
        this.isRequired = isRequired;
        this.node = node;
    }

    /** For a connection without a node behind it. */
    public static CallerGate open(PartialRequests reading) {
        return new CallerGate(reading, () -> false, (caller, then) -> then.accept(Status.OK));
    }

    public boolean isOpenFor(String credentials) {
        return !isRequired.getAsBoolean() || clearance.covers(credentials, System.nanoTime());
    }

    /** Calls back in a later task. */
    public void check(String credentials, Login login, Consumer<Status> then) {
        reading.beginCheck();
        Consumer<Status> onResult = result -> reading.eventLoop().execute(() -> {
            if (result.isOk()) {
                clearance.grant(credentials, System.nanoTime());
            }
            reading.endCheck();
            then.accept(result);
        });
        login.resolve(caller -> node.accept(caller, onResult), onResult);
    }
}
