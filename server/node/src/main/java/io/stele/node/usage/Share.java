package io.stele.node.usage;

/** One account's part in the {@link Contention} for the node's time. All costs are estimated nanoseconds. */
public final class Share {
    private static final int MEAN_WEIGHT = 8;

    long load;
    long previousLoad;
    long activeNs;
    boolean isActive;

    private long inFlightCost;
    private long cycle;
    private long cycleCost;
    private long meanReplyCost;
    private long restedNs;
    private boolean hasRested;

    /** The expected cost of a request, from the account's recent ones. */
    public long estimate(int length) {
        return Account.cost(1, length, meanReplyCost);
    }

    /** The cost of the requests in flight, or of all that began in this duty cycle if that is more. */
    public long outstanding(long currentCycle) {
        return Math.max(inFlightCost, cycle == currentCycle ? cycleCost : 0);
    }

    public void onStarted(long cost, long currentCycle) {
        cycleCost = cost + (cycle == currentCycle ? cycleCost : 0);
        cycle = currentCycle;
        inFlightCost += cost;
    }

    public void onSettled(long cost) {
        inFlightCost -= cost;
    }

    public void onReply(long cost) {
        onReplies(1, cost);
    }

    /** {@code cost} is their sum. */
    public void onReplies(long count, long cost) {
        meanReplyCost += (cost / count - meanReplyCost) * Math.min(count, MEAN_WEIGHT) / MEAN_WEIGHT;
        load += isActive ? cost : 0;
    }

    /** Delays the next slice of the account's long reads. */
    public void rest(long durationNs, long nowNs) {
        restedNs = nowNs + durationNs;
        hasRested = true;
    }

    public long restNs(long nowNs) {
        return hasRested ? restedNs - nowNs : 0;
    }
}
