package io.stele.perf.kubernetes;

/** The kinds of objects. Events expire with a lease. */
enum Resource {
    PODS,
    EVENTS;

    /** Every tenth object is an event. */
    private static final int EVENT_INTERVAL = 10;

    static Resource of(int object) {
        return object % EVENT_INTERVAL == EVENT_INTERVAL - 1 ? EVENTS : PODS;
    }

    String directory() {
        return this == PODS ? "pods/" : "events/";
    }
}
