package io.stele.perf.fleet;

import io.stele.client.Bytes;
import io.stele.perf.load.Completion;
import io.stele.perf.load.FleetDialer;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Watcher;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One light client. It is present while it has its lease, its key and its watches. After any failure it is away, waits
 * with backoff and jitter, and tries the next member. Its writes wait meanwhile.
 *
 * <p>The fleet's lock guards its state. Only {@link #put} and the callbacks, which post to the fleet, run without it.
 */
final class FleetClient {
    static final int RENEWALS_PER_TTL = 3;

    private static final long BACKOFF_FIRST_NS = TimeUnit.SECONDS.toNanos(1);

    /** The longest backoff leaves a client so many attempts in one TTL. */
    private static final int ATTEMPTS_PER_TTL = 6;

    /** As long as gRPC waits for a connection. */
    private static final long ATTEMPT_MAX_NS = TimeUnit.SECONDS.toNanos(20);

    private static final int WRITE_ATTEMPTS_MAX = 3;

    private record Write(Bytes key, Bytes value, long lease, Completion completion, int attempt) {}

    private final Fleet fleet;
    private final int number;
    private final List<Write> waiting = new ArrayList<>(0);

    /** A fixed direction reaches every member in one round, and half the clients of a lost member go each way. */
    private final int direction;

    private int endpoint;
    private FleetDialer.Connection connection;
    private CompletableFuture<?> closed = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> watched;

    /** The connection while the client is present, else null. */
    private volatile FleetDialer.Connection present;

    /** Counts the times that the client has left, so that the late replies of an earlier stay have no effect. */
    private int stay;

    private int failures;
    private long awaySinceNs;
    private boolean mayHaveLease;
    private boolean hasLease;
    private boolean hasKey;
    private boolean hasJoined;
    private boolean hasLostLease;
    private boolean isRenewing;
    private int seenChanges;
    private long seenRevision;

    FleetClient(Fleet fleet, int number) {
        this.fleet = fleet;
        this.number = number;
        endpoint = number;
        direction = fleet.random(2) == 0 ? 1 : -1;
    }

    /** Begins an attempt to become present. */
    void dial() {
        if (connection == null) {
            int opened = Math.floorMod(endpoint, fleet.dialer().endpoints().size());
            watched = null;
            try {
                connection = fleet.dialer().open(opened, reason -> fleet.post(() -> onBroken(reason)));
            } catch (RuntimeException e) {
                fail(Reason.of(e));
                return;
            }
        }
        if (!fleet.dialer().failsOver()) {
            fleet.after(ATTEMPT_MAX_NS, ifStill(() -> {
                if (present == null) {
                    fail("no reply in time");
                }
            }));
        }
        if (mayHaveLease) {
            renew(this::register);
        } else {
            grant();
        }
    }

    private void onBroken(String reason) {
        if (present != null) {
            fail(reason);
        }
    }

    private void grant() {
        mayHaveLease = true;
        then(connection.grant(fleet.lease(number), fleet.plan().ttlSeconds()), granted -> {
            hasLease = true;
            register();
        });
    }

    /** The renewals begin here, because the key and the watches may take long on a busy member. */
    private void register() {
        renewAfter(fleet.random(fleet.ttlNs() / RENEWALS_PER_TTL));
        if (hasKey) {
            watch();
        } else {
            then(connection.put(fleet.key(number), new byte[0], fleet.lease(number)), put -> {
                hasKey = true;
                watch();
            });
        }
    }

    private void watch() {
        if (watched == null) {
            FleetDialer.Connection owner = connection;
            CompletableFuture<?>[] created =
                    new CompletableFuture<?>[fleet.plan().watches()];
            for (int i = 0; i < created.length; i++) {
                created[i] = connection.watch(new Watcher(
                        fleet.sharedKey(i),
                        Bytes.EMPTY,
                        i == 0 ? fleet.changes().resumeAt(seenRevision) : 0,
                        Watcher.Kind.CHANGES,
                        this::onEvent,
                        reason -> fleet.post(() -> onWatchLost(owner, reason))));
            }
            watched = CompletableFuture.allOf(created);
        }
        then(watched, all -> arrive());
    }

    private void onWatchLost(FleetDialer.Connection owner, String reason) {
        if (owner.equals(connection)) {
            fleet.onFailure(reason);
            leave(true);
        }
    }

    private void onEvent(Watcher.Event event) {
        if (event.valueLength() == Long.BYTES) {
            long atNs = fleet.nowNs();
            long change = event.int64(0);
            long revision = event.revision();
            fleet.post(() -> {
                seenRevision = Math.max(seenRevision, revision);
                seenChanges = fleet.changes().onEvent(seenChanges, change, revision, atNs);
            });
        }
    }

    private void arrive() {
        present = connection;
        failures = 0;
        fleet.onPresent(hasJoined, awaySinceNs);
        hasJoined = true;
        List<Write> writes = List.copyOf(waiting);
        waiting.clear();
        writes.forEach(this::send);
    }

    private void renewAfter(long delayNs) {
        fleet.after(delayNs, ifStill(() -> {
            if (isRenewing && !fleet.dialer().failsOver()) {
                fail("a keep-alive had no reply for a third of the TTL");
                return;
            }
            renewAfter(fleet.ttlNs() / RENEWALS_PER_TTL);
            if (!isRenewing) {
                renew(() -> {});
            }
        }));
    }

    private void renew(Runnable ifAlive) {
        long sentNs = fleet.nowNs();
        isRenewing = true;
        var answered = Completion.future(done -> connection.keepAlive(fleet.lease(number), done))
                .thenApply(alive -> {
                    fleet.onRenewal(sentNs);
                    return alive > 0;
                });
        then(answered, isAlive -> {
            isRenewing = false;
            if (isAlive) {
                hasLease = true;
                ifAlive.run();
                return;
            }
            hasLostLease |= hasLease;
            mayHaveLease = false;
            hasLease = false;
            hasKey = false;
            leave(false);
        });
    }

    /** Any thread may call it. */
    void put(byte[] key, byte[] value, long lease, Completion completion) {
        send(new Write(Bytes.of(key), Bytes.of(value), lease, completion, 1));
    }

    private void send(Write write) {
        FleetDialer.Connection used = present;
        if (used == null) {
            fleet.post(() -> sendWhenPresent(write));
            return;
        }
        var unused = used.put(write.key.toArray(), write.value.toArray(), write.lease)
                .whenComplete((put, failure) -> {
                    if (failure == null) {
                        write.completion.onSuccess(1, write.value.length());
                    } else {
                        fleet.post(() -> onWriteFailed(used, write, Reason.of(failure)));
                    }
                });
    }

    private void sendWhenPresent(Write write) {
        if (present == null) {
            waiting.add(write);
        } else {
            send(write);
        }
    }

    private void onWriteFailed(FleetDialer.Connection used, Write write, String reason) {
        if (used.equals(present)) {
            fail(reason);
        }
        if (write.attempt == WRITE_ATTEMPTS_MAX) {
            write.completion.onFailure(reason);
        } else {
            sendWhenPresent(new Write(write.key, write.value, write.lease, write.completion, write.attempt + 1));
        }
    }

    private void fail(String reason) {
        fleet.onFailure(reason);
        leave(!fleet.dialer().failsOver());
    }

    /** Leaves, with or without the connection, and dials again after a backoff. */
    void leave(boolean closes) {
        if (present != null) {
            present = null;
            awaySinceNs = fleet.nowNs();
            fleet.onAway();
        }
        stay++;
        isRenewing = false;
        if (closes) {
            closed = close();
            endpoint += direction;
        }
        long backoffNs = fleet.random(
                Math.min(fleet.ttlNs() / ATTEMPTS_PER_TTL, BACKOFF_FIRST_NS << Math.min(failures, Short.SIZE)));
        // A connection that fails over has its own backoff.
        long delayNs = connection != null && failures == 0 ? 0 : backoffNs;
        failures++;
        then(closed, none -> fleet.after(delayNs, ifStill(() -> fleet.dialSoon(ifStill(this::dial)))));
    }

    CompletableFuture<?> close() {
        if (connection != null) {
            closed = connection.close();
            connection = null;
        }
        return closed;
    }

    private <T> void then(CompletableFuture<T> call, Consumer<T> next) {
        int now = stay;
        var unused = call.whenComplete((result, failure) -> fleet.post(() -> {
            if (now == stay && failure == null) {
                next.accept(result);
            } else if (now == stay) {
                fail(Reason.of(failure));
            }
        }));
    }

    private Runnable ifStill(Runnable task) {
        int now = stay;
        return () -> {
            if (now == stay) {
                task.run();
            }
        };
    }

    boolean isPresent() {
        return present != null;
    }

    /** Returns whether the client has lost a lease since the last call. */
    boolean takeLoss() {
        boolean had = hasLostLease;
        hasLostLease = false;
        return had;
    }

    void giveUpChanges() {
        seenChanges = fleet.changes().giveUp(seenChanges, fleet.nowNs());
    }
}
