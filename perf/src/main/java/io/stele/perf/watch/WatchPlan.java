package io.stele.perf.watch;

/**
 * The settings of a watch run.
 *
 * @param watchers of all written keys
 * @param keyWatchers additional watchers of one key each
 * @param connections shared by the watchers
 * @param rate puts per second
 * @param warmUpSeconds of load before the run, which is reported apart; watchers that start behind have none
 * @param behind puts before the watchers start, which they must catch up on
 * @param stalledConnections connections that periodically stop reading
 * @param stallSeconds the length of each stall
 * @param killEverySeconds the interval between leader kills; 0 for none
 */
public record WatchPlan(
        String prefix,
        int watchers,
        int keyWatchers,
        int connections,
        long rate,
        int warmUpSeconds,
        int seconds,
        long keys,
        int valueLength,
        long behind,
        int stalledConnections,
        int stallSeconds,
        int stallEverySeconds,
        int killEverySeconds) {}
