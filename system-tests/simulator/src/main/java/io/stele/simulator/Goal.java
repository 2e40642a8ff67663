package io.stele.simulator;

import java.util.Locale;

/** A kind of fault, or a situation, that the runs of a long series must reach. */
public interface Goal {
    /** How many unfiltered seeds reach a goal, and so from how many runs on its absence is no accident. */
    enum Rate {
        /** At least one seed in 16, so 200 seeds miss it less than three times in a million. */
        COMMON(200),
        /** At least one seed in 80, so 1,000 seeds miss it less than four times in a million. */
        UNCOMMON(1000),
        /** No series has to reach it. A test searches selected seeds for it, or has a script. */
        RARE(Long.MAX_VALUE);

        public final long requiredFromRuns;

        Rate(long requiredFromRuns) {
            this.requiredFromRuns = requiredFromRuns;
        }
    }

    String name();

    /** Its name in reports. */
    default String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Every kind of fault is common. If one is not, inject it more often. */
    default Rate rate() {
        return Rate.COMMON;
    }
}
