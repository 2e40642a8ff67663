package io.stele.client.internal.connection;

import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.dial.Endpoints;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.request.Router;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.client.internal.settings.Endpoint;
import io.stele.client.internal.value.Values;
import io.stele.protocol.ApiError;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.ErrorCode;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The connections that carry one client's requests, each in a {@link ConnectionSlot}, and what they share. */
public final class Connections implements Router {
    /** The client's watches, which stay with the member of its requests. */
    public interface WatchSide {
        /** The requests have another connection, whose handshake took this long. */
        void onRequestsConnected(long handshakeNs);

        /** The requests have lost their connection, or could not open one. */
        void onRequestsFailed();

        /** Whether any watches are served by another member than the home member. */
        boolean isAway();

        /** The home member serves again. */
        void moveTo(Endpoint home);
    }

    public final ClientCore client;
    public final Endpoints endpoints;
    public final Traffic traffic;
    public final Homing homing;
    public final ConnectionSlot[] slots;

    private final ClientSettings settings;
    private final CompletableFuture<Void> firstOpen = new CompletableFuture<>();
    private WatchSide watches;
    private LongPredicate anyLeaseEndsWithin;
    private volatile String lastFailure;
    private volatile boolean hasTlsFailed;

    /** Also creates the {@link ClientCore} whose requests they carry. Its constructor describes the arguments. */
    public Connections(ClientSettings settings, @Nullable Connections parent, Runnable onRestore, Runnable close) {
        this.settings = settings;
        traffic = new Traffic(settings.scheduler.nanoTime());
        lastFailure = settings.endpoints.get(0) + ": no answer in time";
        endpoints = parent != null ? parent.endpoints : new Endpoints(settings, settings.loadTls());
        slots = new ConnectionSlot[settings.connectionCount];
        client = new ClientCore(settings, parent != null ? parent.client : null, this, onRestore, close);
        for (int i = 0; i < slots.length; i++) {
            slots[i] = new ConnectionSlot(this, client.connector, i);
        }
        homing = new Homing(this, slots);
    }

    /**
     * Begins to connect.
     *
     * @param leaseTest whether a lease would be lost within so many nanoseconds without a renewal
     */
    @Initializer
    public void start(WatchSide watchSide, LongPredicate leaseTest) {
        watches = watchSide;
        anyLeaseEndsWithin = leaseTest;
        for (ConnectionSlot slot : slots) {
            slot.start();
        }
    }

    /** Closes the deduplication sessions, as a best effort: the cluster evicts unused ones anyway. */
    public void closeSessions() {
        MemberConnection connection = slots[0].connection();
        if (connection == null || client.dispatcher.isClosed) {
            return;
        }
        for (long id : client.dispatcher.dedupSessions.ids()) {
            HeapBuffer request = new HeapBuffer(client.writer().closeSession(id));
            connection.send(request, 0, request.capacity(), true, ClientCore.IGNORE_REPLY, 0);
        }
    }

    public void close() {
        for (ConnectionSlot slot : slots) {
            slot.close();
        }
        client.connector.close();
    }

    /** Waits until a member is connected, or every endpoint has failed. */
    public void awaitFirst() {
        try {
            int waitCount = 0;
            while (!isFirstOpen(settings.connectTimeoutNs)) {
                if (++waitCount >= endpoints.count()) { // the count grows as names are resolved
                    throw Values.failure(
                            ErrorCode.UNAVAILABLE,
                            SteleException.Reason.CANNOT_CONNECT,
                            Outcome.NOT_APPLIED,
                            cannotConnect());
                }
            }
        } catch (ExecutionException e) {
            throw Values.failure(
                    hasTlsFailed ? ErrorCode.UNAUTHENTICATED : ErrorCode.UNAVAILABLE,
                    SteleException.Reason.CANNOT_CONNECT,
                    Outcome.NOT_APPLIED,
                    String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SteleException(ErrorCode.CANCELLED, Outcome.NOT_APPLIED, "interrupted while connecting");
        }
    }

    private boolean isFirstOpen(long timeoutNs) throws ExecutionException, InterruptedException {
        try {
            firstOpen.get(timeoutNs, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    // ---- for the dispatcher

    @Override
    public boolean trySend(Request request) {
        int first = slots.length == 1 ? 0 : Math.floorMod(request.threadId(), slots.length);
        for (int i = 0; i < slots.length; i++) {
            ConnectionSlot slot = slots[(first + i) % slots.length];
            MemberConnection connection = slot.connection();
            if (connection == null) {
                continue;
            }

            if (!connection.fits(request)) {
                ApiError error = ApiError.REQUEST_TOO_LARGE;
                request.fail(error.code(), Outcome.NOT_APPLIED, error.text());
                return true;
            }
            if (request.body.isWrite() && !request.is(Trait.PRIORITY) && slot.awaitsEarlierWrites()) {
                return false;
            }
            if (slot.send(request, connection) == SendResult.QUEUED) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isConnected() {
        for (ConnectionSlot slot : slots) {
            if (slot.connection() != null) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String cannotConnect() {
        return settings.endpoints.size() == 1
                ? "cannot connect to " + lastFailure
                : "cannot connect to any of " + settings.endpoints + ", last " + lastFailure;
    }

    @Override
    public void findLeader() {
        for (ConnectionSlot slot : slots) {
            slot.refresh();
        }
    }

    // ---- for the slots and the watches

    /** How long a server with pending requests may be silent. */
    public long silenceLimitNs() {
        return endpoints.silenceLimitNs(settings.answerTimeoutNs, settings.scheduler.nanoTime());
    }

    void dial(MemberConnection connection) {
        endpoints.dial(client.connector, connection.endpoint(), connection);
    }

    /** The connection with which the watches belong; null if the requests have none. */
    public @Nullable MemberConnection homeConnection() {
        for (ConnectionSlot slot : slots) {
            MemberConnection home = slot.homeConnection();
            if (home != null) {
                return home;
            }
        }
        return null;
    }

    void slotOpened(long handshakeNs) {
        hasTlsFailed = false;
        client.onConnectionChange();
        firstOpen.complete(null);
        if (settings.connectLazily && client.authenticator().hasCredentials()) {
            var unused = client.authenticator().refresh(Authenticator.Token.NONE); // requests report a failed login
        }
        if (!client.isForStreams()) {
            client.timeline().verify();
        }
        client.dispatcher.queue.wake();
        watches.onRequestsConnected(handshakeNs);
    }

    void slotFailed(String text, int failureCount, boolean isTlsFailure) {
        if (isTlsFailure || !hasTlsFailed) { // a member that is down must not hide a certificate problem
            lastFailure = text;
            hasTlsFailed = isTlsFailure;
        }
        if (failureCount >= settings.endpoints.size() && !endpoints.hasUntriedAddress()) {
            firstOpen.completeExceptionally(new IllegalStateException(cannotConnect()));
        }
        watches.onRequestsFailed();
    }

    WatchSide watches() {
        return watches;
    }

    boolean anyLeaseEndsWithin(long durationNs) {
        return anyLeaseEndsWithin.test(durationNs);
    }
}
