package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.cluster.check.LeaseCheck;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.LeaseOptions;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A client that holds one lease after another. It attaches keys, renews the lease and queries its TTL, and then revokes
 * it or lets it expire.
 */
final class LeaseClient {
    private static final int FIRST_NUMBER = 200;
    private static final long FIRST_LEASE_ID = 1L << 32;
    private static final int KEYS_OF_ONE = 3;

    private enum State {
        /** Has no lease. */
        NONE,
        /** Waits for a grant. */
        REQUESTED,
        /** Renews its lease. */
        KEPT,
        /** Waits for its lease to end. */
        NEGLECTED
    }

    private final ClusterWorld world;
    private final int number;
    private final LeaseOptions options;
    private final LeaseCheck check;
    private final SplittableRandom random;
    private final ClusterClient client;
    private final int place;
    private final List<Call> renewals = new ArrayList<>();
    private State state = State.NONE;
    private long leaseId;
    private long leaseCount;
    private int ttl;
    private Call grant;

    /** Its attempt to take the lock with the current lease; null if it makes none. */
    private Locker locker;

    private long nextRenewalNs;
    private boolean isSettled;

    LeaseClient(ClusterWorld world, int number) {
        this.world = world;
        this.number = number;
        options = world.options.leases;
        check = world.leases;
        random = world.prng.stream(Decision.LEASE, number, 0);
        client = ClusterClient.passive(world, FIRST_NUMBER + number);
        client.listener(this::onAnswered);
        place = world.scheduler.add(this::turn);
        world.scheduler.set(place, world.time.nanoTime() + ClusterOptions.around(random, options.thinkNs));
    }

    /** Stops sending requests. */
    void settle() {
        isSettled = true;
    }

    boolean isQuiet() {
        return client.isQuiet();
    }

    String describe() {
        return client.describe();
    }

    private void turn() {
        long nowNs = world.time.nanoTime();
        world.scheduler.set(place, nowNs + ClusterOptions.around(random, options.thinkNs));
        noteLostRenewals();
        if (isSettled || !client.ensureConnected(random)) {
            return;
        }
        switch (state) {
            case NONE -> grant();
            case REQUESTED -> onGrantRequested();
            case KEPT -> keep(nowNs);
            case NEGLECTED -> {
                lock();
                if (check.isOver(leaseId) && random.nextInt(4) == 0) {
                    state = State.NONE;
                } else if (random.nextInt(8) == 0) {
                    timeToLive();
                }
            }
        }
    }

    private void grant() {
        leaseId = FIRST_LEASE_ID * (number + 1) + ++leaseCount;
        ttl = LeaseOptions.ttl(random);
        check.onGrantSent(leaseId, ttl);
        grant = client.send(new RequestWriter().leaseGrant(leaseId, ttl), "grant lease " + leaseId + " for " + ttl);
        state = State.REQUESTED;
    }

    private void onGrantRequested() {
        if (grant.outcome == Call.Outcome.ANSWERED && check.isLive(leaseId)) {
            state = State.KEPT;
            locker = random.nextBoolean() ? null : new Locker(world, client, leaseId);
            nextRenewalNs = world.time.nanoTime();
        } else if (grant.outcome != Call.Outcome.WAITING) {
            state = State.NONE; // if the grant is applied later, the lease expires
        }
    }

    private void keep(long nowNs) {
        if (check.isOver(leaseId)) {
            world.coverage.note(Sometimes.LEASE_LOST);
            state = State.NONE;
            return;
        }
        if (nowNs >= nextRenewalNs) {
            nextRenewalNs = nowNs + ttl * SECOND_NS / 4;
            renew();
        }
        switch (random.nextInt(4)) {
            case 0 -> put();
            case 1 -> timeToLive();
            case 2 -> lock();
            default -> {
                // no other request in this step
            }
        }
        if (options.revokeOneIn > 0 && random.nextInt(options.revokeOneIn) == 0) {
            check.onRevokeSent(leaseId);
            client.send(new RequestWriter().leaseRevoke(leaseId), "revoke lease " + leaseId);
            state = State.NEGLECTED;
        } else if (random.nextInt(options.neglectOneIn) == 0) {
            state = State.NEGLECTED;
        }
    }

    private void lock() {
        if (locker != null) {
            locker.step(random.nextInt(4) == 0);
        }
    }

    private void renew() {
        check.onRenewalInFlight(leaseId);
        renewals.add(client.send(new RequestWriter().leaseKeepAlive(leaseId), "keep lease " + leaseId + " alive"));
    }

    private void put() {
        byte[] key = ("lease/" + number + "/" + random.nextInt(KEYS_OF_ONE)).getBytes(StandardCharsets.US_ASCII);
        byte[] value = new byte[random.nextInt(20)];
        client.send(new RequestWriter().put(key, value, leaseId, 0), "put with lease " + leaseId);
    }

    private void timeToLive() {
        boolean withKeys = random.nextBoolean();
        client.send(new RequestWriter().leaseTimeToLive(leaseId, withKeys), "time to live of lease " + leaseId);
    }

    private void onAnswered(Call call) {
        if (locker != null) {
            locker.onAnswered(call);
        }
        byte[] frame = call.frames.get(0);
        boolean isRenewal = renewals.remove(call);
        if (CanonicalReply.errorText(frame) != null) {
            if (isRenewal) {
                check.onRenewalLost(leaseIdOf(call));
            }
            if (call.wasRefused && random.nextBoolean()) {
                client.cut();
            }
        } else if (isRenewal) {
            check.onRenewed(frame, call.invokedNs);
        } else {
            check.onTimeToLive(frame, call.invokedNs);
        }
    }

    /** These renewals have an unknown outcome: they may still be in flight. */
    private void noteLostRenewals() {
        for (int i = renewals.size() - 1; i >= 0; i--) {
            Call call = renewals.get(i);
            if (call.outcome == Call.Outcome.UNKNOWN) {
                renewals.remove(i);
                check.onRenewalLost(leaseIdOf(call));
            } else {
                check.onRenewalInFlight(leaseIdOf(call));
            }
        }
    }

    private static long leaseIdOf(Call call) {
        return LeaseCheck.leaseIdOfRenewal(call.request);
    }
}
