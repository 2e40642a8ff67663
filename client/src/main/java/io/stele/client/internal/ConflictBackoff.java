package io.stele.client.internal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongBinaryOperator;

/**
 * The random pauses between the attempts of one optimistic write. Not part of the API.
 *
 * <p>Rivals stop colliding once their pauses are spread over as many attempts as there are rivals. So the limit counts
 * in the duration of an attempt, and grows quickly. Against writers that do not back off, only many attempts help, so
 * the long pauses have a budget.
 */
public final class ConflictBackoff {
    private static final int FACTOR = 4;
    private static final long LIMIT_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final long shortLimitNs;
    private final LongBinaryOperator random;
    private long budgetNs;
    private long limitNs;

    /** Once the pauses have used up the budget, each is below the short limit. */
    public ConflictBackoff(long budgetNs, long shortLimitNs, LongBinaryOperator random) {
        this.budgetNs = budgetNs;
        this.shortLimitNs = shortLimitNs;
        this.random = random;
    }

    /** The pause after a failed attempt of this duration. */
    public long nextPauseNs(long attemptNs) {
        limitNs = Math.min(LIMIT_NS_MAX, FACTOR * Math.max(limitNs, attemptNs + 1));
        long pauseNs = random.applyAsLong(0, Math.min(limitNs, Math.max(shortLimitNs, budgetNs)));
        budgetNs -= pauseNs;
        return pauseNs;
    }
}
