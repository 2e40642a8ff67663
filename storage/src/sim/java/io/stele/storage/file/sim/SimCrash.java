package io.stele.storage.file.sim;

/**
 * The simulated machine lost power, or the process was killed. This is an {@code Error} so that the code under test
 * does not handle it. Every further disk call throws it until the disk is mounted again.
 */
public final class SimCrash extends Error {
    private static final long serialVersionUID = 1L;

    SimCrash(String message) {
        super(message);
    }
}
