package io.stele.consensus.progress;

/** Times the heartbeats to one member, one at a time, in whole ticks. A single late reply does not count. */
public final class RoundTrip {
    private long timedRound;
    private long sentTicks;
    private long last = -1;
    private long ticks = -1;

    RoundTrip() {}

    public void onSent(long round, long nowTicks) {
        if (timedRound == 0) {
            timedRound = round;
            sentTicks = nowTicks;
        }
    }

    /** Returns whether the reply has updated {@link #ticks}. */
    public boolean onReply(long round, long nowTicks) {
        boolean isTimed = timedRound != 0 && round == timedRound;
        if (round >= timedRound) {
            timedRound = 0;
        }
        if (!isTimed) {
            return false;
        }
        long previous = last;
        last = Math.max(0, nowTicks - sentTicks - 1);
        ticks = Math.min(previous, last);
        return isMeasured();
    }

    public boolean isMeasured() {
        return ticks >= 0;
    }

    /** 0 until it is measured. */
    public long ticks() {
        return Math.max(0, ticks);
    }
}
