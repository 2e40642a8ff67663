package io.stele.simulator.workload;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.simulator.Prng;
import java.util.SplittableRandom;

/** The exactly-once clients that a seed selects. */
public final class ExactlyOnceOptions {

    public final int clientCount;

    /** Concurrent writes of one client. */
    public final int slotCount;

    /** The average time between two actions of a client. */
    public final long thinkNs;

    /** At one in this many actions, an outstanding write is also sent to a second member; 0 for never. */
    public final int secondOneIn;

    /** At one in this many actions, an unanswered write is abandoned; 0 for never. */
    public final int giveUpOneIn;

    /** At one in this many actions, a session is closed or abandoned between two writes; 0 for never. */
    public final int closeOneIn;

    /** Unused sessions that a client opens with each real one, to fill the table. */
    public final int unusedMax;

    /** The members' session limit, often below the number of open sessions. */
    public final int sessionsMax;

    public ExactlyOnceOptions(SplittableRandom random) {
        clientCount = 1 + random.nextInt(4);
        slotCount = 1 + random.nextInt(4);
        thinkNs = Prng.logUniform(random, 10 * MS_NS, 400 * MS_NS);
        secondOneIn = random.nextBoolean() ? 0 : 2 + random.nextInt(10);
        giveUpOneIn = random.nextBoolean() ? 0 : 2 + random.nextInt(20);
        closeOneIn = random.nextInt(3) == 0 ? 0 : 10 + random.nextInt(100);
        unusedMax = random.nextBoolean() ? 0 : 1 + random.nextInt(12);
        sessionsMax = random.nextBoolean() ? 1024 : 1 + random.nextInt(40);
    }

    @Override
    public String toString() {
        return clientCount + " with sessions of " + slotCount + " writes each in one of " + sessionsMax + " sessions";
    }
}
