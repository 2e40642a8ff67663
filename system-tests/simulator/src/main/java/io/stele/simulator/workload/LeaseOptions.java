package io.stele.simulator.workload;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.simulator.Prng;
import java.util.SplittableRandom;

/** The lease clients that a seed selects. */
public final class LeaseOptions {
    private static final int TTL_MIN = 2;

    /** The longest that any lease lives without being renewed, in seconds. */
    public static final int TTL_MAX = 6;

    public final int clientCount;

    /** The average time between two actions of a client. */
    public final long thinkNs;

    /** At one in this many actions, a client revokes its lease or stops renewing it; 0 for never. */
    public final int revokeOneIn;

    public final int neglectOneIn;

    public LeaseOptions(SplittableRandom random) {
        clientCount = 1 + random.nextInt(4);
        thinkNs = Prng.logUniform(random, 30 * MS_NS, 800 * MS_NS);
        revokeOneIn = random.nextBoolean() ? 0 : 10 + random.nextInt(60);
        neglectOneIn = 3 + random.nextInt(60);
    }

    /** In seconds. */
    public static int ttl(SplittableRandom random) {
        return TTL_MIN + random.nextInt(TTL_MAX - TTL_MIN + 1);
    }

    @Override
    public String toString() {
        return clientCount + " with leases";
    }
}
