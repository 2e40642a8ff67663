package io.stele.client.internal.lease;

import io.stele.client.LeaseListener;
import io.stele.client.internal.request.Callbacks;
import io.stele.client.internal.request.SerialExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** One lease that a client renews. {@code LeaseKeeping} is its handle, and says when it counts as lost. */
public final class KeptLease {
    /** How long a lease with an unknown TTL counts as live before the first reply. */
    public static final long FIRST_REPLY_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long PERIOD_NS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int RENEWALS_PER_TTL = 3;

    private final LeaseRenewals renewals;
    private final long leaseId;
    private final LeaseListener listener;
    private final boolean wantsRenewals;
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final Callbacks callbacks;
    private final SerialExecutor notifications;
    private boolean isAnswered;
    private volatile String lastError = "";
    private volatile long deadlineNs;
    private volatile long periodNs = PERIOD_NS_MIN;
    private volatile long ttlNs = Long.MAX_VALUE;

    KeptLease(LeaseRenewals renewals, long leaseId, long deadlineNs, LeaseListener listener, Callbacks callbacks) {
        this.callbacks = callbacks;
        notifications = new SerialExecutor(callbacks);
        this.renewals = renewals;
        this.leaseId = leaseId;
        this.listener = listener;
        wantsRenewals = overridesOnRenewed(listener);
        this.deadlineNs = deadlineNs;
    }

    /** A call that does nothing would still start a thread with each renewal of an idle client. */
    private static boolean overridesOnRenewed(LeaseListener listener) {
        try {
            return listener != null
                    && listener.getClass().getMethod("onRenewed", long.class).getDeclaringClass()
                            != LeaseListener.class;
        } catch (NoSuchMethodException e) { // an obfuscator has renamed it
            return true;
        }
    }

    void start() {
        renew();
    }

    public long leaseId() {
        return leaseId;
    }

    public boolean isLive() {
        return !isOver.get() && renewals.nanoTime() - deadlineNs < 0;
    }

    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, deadlineNs - renewals.nanoTime()));
    }

    public CompletableFuture<String> lost() {
        return lost;
    }

    public void close() {
        isOver.set(true);
        renewals.forget(this);
    }

    /** Sends renewals at a fixed interval, without waiting for replies. That is short until the TTL is known. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failed renewal counts as a missing one
    private void renew() {
        check();
        if (isOver.get()) {
            return;
        }
        long sentNs = renewals.nanoTime();
        renewals.send(leaseId, ttlNs).whenComplete((reply, failure) -> {
            lastError = failure == null ? "" : ": " + failure.getMessage();
            if (reply != null) {
                onAnswer(sentNs, reply.ttl());
            }
        });
        renewals.schedule(this::renew, periodNs);
        watchDeadline(sentNs + periodNs);
    }

    /** Checks at the deadline if that comes before the next renewal, also after a late answer has moved it. */
    private void watchDeadline(long renewalNs) {
        check();
        long dueNs = deadlineNs;
        if (!isOver.get() && dueNs - renewalNs <= 0) {
            renewals.schedule(() -> watchDeadline(renewalNs), dueNs - renewals.nanoTime());
        }
    }

    private void onAnswer(long sentNs, long ttl) {
        if (ttl <= 0) {
            lose(renewals.whyGone());
        } else if (!isOver.get()) {
            ttlNs = TimeUnit.SECONDS.toNanos(ttl);
            synchronized (this) {
                boolean isNewer = !isAnswered || sentNs + ttlNs - deadlineNs > 0;
                deadlineNs = isNewer ? sentNs + ttlNs : deadlineNs;
                isAnswered = true;
                periodNs = Math.max(PERIOD_NS_MIN, ttlNs / RENEWALS_PER_TTL);
            }
            if (wantsRenewals && notifications.isIdle()) { // a blocked listener must not accumulate notifications
                notifications.execute(() -> listener.onRenewed(ttl));
            }
        }
    }

    private void check() {
        if (deadlineNs - renewals.nanoTime() <= 0) {
            lose("lease not renewed in time" + lastError);
        }
    }

    public void lose(String why) {
        if (isOver.compareAndSet(false, true)) {
            renewals.forget(this);
            lost.completeAsync(() -> why, callbacks.threads());
            notifications.execute(() -> listener.onLost(why));
            callbacks.hurry();
        }
    }
}
