package io.stele.ctl.command;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.StreamResult;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Octets;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A Java client that connects on first use, and turns failures into one-line messages. It retries until the dial
 * timeout, so that a server that is just starting is waited for.
 */
public final class Connection implements AutoCloseable {
    /**
     * Creates a connection. With numbered writes, an abandoned write cannot take effect after a later one. That costs a
     * session, which the first write opens.
     */
    @FunctionalInterface
    public interface Connector {
        Connection connect(
                List<String> endpoints,
                Security security,
                long dialTimeoutNs,
                long commandTimeoutNs,
                boolean isNumbered);
    }

    /**
     * The buffer for a list that arrives faster than it is printed. A shorter list completes no matter how slowly the
     * output is read.
     */
    private static final int UNTAKEN_KB_MAX = 128 * 1024;

    private static final long REDIAL_NS = 50_000_000L;

    /** On a busy machine, the first TLS handshake of a new JVM can take longer than the default dial timeout. */
    private static final long TLS_START_SECONDS = 5;

    private final List<String> endpoints;
    private final Security security;
    private final long dialTimeoutNs;
    private final long commandTimeoutNs;
    private final boolean isNumbered;
    private SteleClient client;

    public Connection(
            List<String> endpoints, Security security, long dialTimeoutNs, long commandTimeoutNs, boolean isNumbered) {
        this.endpoints = endpoints;
        this.security = security;
        this.dialTimeoutNs = dialTimeoutNs;
        this.commandTimeoutNs = commandTimeoutNs;
        this.isNumbered = isNumbered;
    }

    public synchronized SteleClient client() {
        if (client != null) {
            return client;
        }
        if (commandTimeoutNs <= 0 || dialTimeoutNs <= 0) {
            throw new CliException(CliException.ERROR, "context deadline exceeded: timeouts must be greater than 0");
        }
        long deadlineNs = System.nanoTime() + dialTimeoutNs;
        while (true) {
            try {
                // Use the JDK's selector: loading the native one takes longer than a whole command.
                client = SteleClient.connect(security.context(endpoints)
                        .directCallbacks(true)
                        .connectTimeout(Duration.ofNanos(dialTimeoutNs)
                                .plusSeconds(security.isAnyTls(endpoints) ? TLS_START_SECONDS : 0))
                        .requestTimeout(Duration.ofNanos(commandTimeoutNs))
                        .cluster(false)
                        .exactlyOnce(isNumbered)
                        .useEpoll(false));
                return client;
            } catch (IllegalArgumentException e) {
                throw new CliException(CliException.ERROR, Octets.utf8(e.getMessage()));
            } catch (SteleException e) {
                if (e.code() != ErrorCode.UNAVAILABLE || e.reason() != SteleException.Reason.CANNOT_CONNECT) {
                    throw failure(e);
                }
                if (System.nanoTime() + REDIAL_NS - deadlineNs > 0) {
                    throw new CliException(
                            CliException.ERROR,
                            Octets.utf8(e.getMessage()) + "; check --endpoints and that the server is running",
                            true);
                }
            }
            LockSupport.parkNanos(REDIAL_NS);
        }
    }

    /** Waits for a reply, or throws a {@link CliException}. */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof SteleException cause) {
                throw failure(cause);
            }
            if (e.getCause() instanceof CliException cause) {
                throw cause;
            }
            if (e.getCause() instanceof IllegalArgumentException cause) {
                throw new CliException(CliException.ERROR, Octets.utf8(cause.getMessage()));
            }
            throw e;
        }
    }

    private static CliException failure(SteleException e) {
        boolean absent = e.code() == ErrorCode.DEADLINE_EXCEEDED || e.code() == ErrorCode.UNAVAILABLE;
        boolean forgotten = e.code() == ErrorCode.ABORTED; // the write's session or its reply was lost
        boolean unknown = e.isOutcomeUnknown() && absent;
        String text = Octets.utf8(String.valueOf(e.getMessage()));
        return new CliException(
                CliException.ERROR,
                unknown ? text + "; the write may or may not have been applied" : text,
                absent || forgotten);
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    /** Passes on a range's pairs as they arrive, with a bounded buffer. */
    public void stream(Bytes key, GetOptions options, Consumer<KeyValue> pairs) {
        LinkedBlockingQueue<Optional<KeyValue>> arrived = new LinkedBlockingQueue<>();
        Semaphore permits = new Semaphore(UNTAKEN_KB_MAX);
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<StreamResult> streamed = client().kv().stream(key, options, view -> {
                    if (!isOver.get()) {
                        KeyValue pair = view.copy();
                        permits.acquireUninterruptibly(lengthInKb(pair)); // applies back pressure to the server
                        arrived.add(Optional.of(pair));
                    }
                })
                .whenComplete((result, failure) -> arrived.add(Optional.empty()));
        try {
            for (var next = arrived.take(); next.isPresent(); next = arrived.take()) {
                pairs.accept(next.get());
                permits.release(lengthInKb(next.get()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException(CliException.ERROR, "interrupted");
        } finally {
            isOver.set(true);
            permits.release(UNTAKEN_KB_MAX); // the consumer has stopped, and must not block the network thread
        }
        await(streamed);
    }

    /** A pair's approximate heap size, at least 1. */
    private static int lengthInKb(KeyValue pair) {
        return 1 + (pair.key().length() + pair.value().length()) / 1024;
    }
}
