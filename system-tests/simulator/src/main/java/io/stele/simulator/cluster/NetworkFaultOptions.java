package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.simulator.Prng;
import java.util.SplittableRandom;

/** The network's baseline behaviour in one run, apart from injected faults. */
final class NetworkFaultOptions {
    static final int MILLION = 1_000_000;

    final long delayNs;

    /** Extra delay of some frames. Frames are reordered if it exceeds the gap between them. */
    final long jitterNs;

    /** Rates per million frames. */
    final int lost;

    final int repeated;
    final int flipped;
    final int backPressured;

    /** The maximum extra delay of a duplicate. */
    final long repeatDelayNs;

    /** Whether members notice that a link is cut. */
    final boolean cutsAreSeen;

    NetworkFaultOptions(SplittableRandom random) {
        delayNs = Prng.logUniform(random, 20_000, 10 * MS_NS);
        jitterNs = random.nextBoolean() ? 0 : Prng.logUniform(random, 10_000, 50 * MS_NS);
        lost = rate(random, 200_000);
        repeated = rate(random, 300_000);
        flipped = rate(random, 20_000);
        backPressured = rate(random, 100_000);
        repeatDelayNs = Prng.logUniform(random, 10_000, 20 * SECOND_NS);
        cutsAreSeen = random.nextBoolean();
    }

    private static int rate(SplittableRandom random, int most) {
        return random.nextBoolean() ? 0 : (int) Prng.logUniform(random, 100, most);
    }

    @Override
    public String toString() {
        return "frames take " + delayNs / 1000 + " + " + jitterNs / 1000 + " us, percent lost " + lost / 10_000.0
                + ", repeated " + repeated / 10_000.0 + ", flipped " + flipped / 10_000.0;
    }
}
