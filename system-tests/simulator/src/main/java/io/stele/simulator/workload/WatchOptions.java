package io.stele.simulator.workload;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.simulator.Prng;
import java.util.SplittableRandom;

/** The watch clients that a seed selects. */
public final class WatchOptions {

    public final int clientCount;
    public final int watchesMax;

    /** The average time between two actions of a client. */
    public final long thinkNs;

    /** At one in this many actions, a client stops reading, reconnects or requests progress; 0 for never. */
    public final int readPauseOneIn;

    public final int leaveOneIn;
    public final int progressRequestOneIn;
    public final int cancelOneIn;
    public final long readPauseNs;

    /** At one in this many actions, all clients move to one member at once, with a watch of old events; 0 for never. */
    public final int gatherOneIn;

    public WatchOptions(SplittableRandom random) {
        clientCount = 1 + random.nextInt(4);
        watchesMax = (int) Prng.logUniform(random, 1, 12);
        thinkNs = Prng.logUniform(random, 10 * MS_NS, 500 * MS_NS);
        readPauseOneIn = random.nextBoolean() ? 0 : 3 + random.nextInt(30);
        leaveOneIn = random.nextBoolean() ? 0 : 3 + random.nextInt(60);
        progressRequestOneIn = random.nextBoolean() ? 0 : 2 + random.nextInt(10);
        cancelOneIn = random.nextBoolean() ? 0 : 5 + random.nextInt(40);
        readPauseNs = Prng.logUniform(random, 100 * MS_NS, 8_000 * MS_NS);
        gatherOneIn = random.nextBoolean() ? 0 : 20 + random.nextInt(200);
    }

    @Override
    public String toString() {
        return clientCount + " watchers, " + watchesMax + " watches each";
    }
}
