package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.simulator.Prng;
import java.util.SplittableRandom;

/**
 * The disks and the network that a cluster has to live with. Unlike a fault, they do not pass.
 *
 * @param syncNs the longest that a sync takes on a slow member; it takes at least three quarters of that
 * @param slowMembers a bit for each member whose syncs take that long
 * @param farMembers a bit for each member that is a round trip away from all others
 */
record Environment(long syncNs, long slowMembers, long roundTripNs, long farMembers) {
    static final long ALL = -1;
    static final Environment NONE = new Environment(0, 0, 0, 0);

    private static final long NS_MIN = 100_000;
    private static final long SYNC_NS_MAX = 3 * SECOND_NS;
    private static final long ROUND_TRIP_NS_MAX = 400 * MS_NS;

    static Environment draw(SplittableRandom random, int memberCount) {
        return new Environment(
                time(random, SYNC_NS_MAX),
                members(random, memberCount),
                time(random, ROUND_TRIP_NS_MAX),
                members(random, memberCount));
    }

    /** Mostly short, so that most seeds commit many entries between their faults. */
    private static long time(SplittableRandom random, long mostNs) {
        return random.nextInt(6) == 0
                ? random.nextLong(mostNs / 2, mostNs + 1)
                : Prng.logUniform(random, NS_MIN, mostNs);
    }

    private static long members(SplittableRandom random, int count) {
        long one = 1L << random.nextInt(count);
        return switch (random.nextInt(3)) {
            case 0 -> one;
            case 1 -> one | random.nextLong();
            default -> ALL;
        };
    }

    /** The time that so many syncs take on a member. */
    long syncsNs(int member, long count, SplittableRandom random) {
        return count > 0 && has(slowMembers, member) ? count * (syncNs - random.nextLong(syncNs / 4 + 1)) : 0;
    }

    long oneWayNs(int from, int to) {
        return has(farMembers, from) || has(farMembers, to) ? roundTripNs / 2 : 0;
    }

    private static boolean has(long members, int member) {
        return (members >>> member & 1) != 0;
    }

    @Override
    public String toString() {
        return "syncs of " + syncNs / 1000 + " us on " + describe(slowMembers) + ", round trips of "
                + roundTripNs / 1000 + " us to " + describe(farMembers);
    }

    private static String describe(long members) {
        return members == ALL ? "all members" : "members 0b" + Long.toBinaryString(members & 0xFF);
    }
}
