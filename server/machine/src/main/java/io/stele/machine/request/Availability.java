package io.stele.machine.request;

/** The members and listeners that accept a request type. */
public enum Availability {
    INTERNAL(Source.INTERNAL, OnLearner.REFUSE, OnCorruption.REFUSE),
    VOTERS(Source.CLIENT_PORT, OnLearner.REFUSE, OnCorruption.REFUSE),
    MEMBERS(Source.CLIENT_PORT, OnLearner.SERVE, OnCorruption.REFUSE),
    STALE_READS(Source.CLIENT_PORT, OnLearner.SERVE_IF_LOCAL, OnCorruption.REFUSE),

    /** An operator needs the request to remove diverged members. */
    REPAIR(Source.CLIENT_PORT, OnLearner.REFUSE, OnCorruption.SERVE_UNLESS_FENCED),

    /** An internal step of a {@link #REPAIR} request, such as the login before it. */
    INTERNAL_REPAIR(Source.INTERNAL, OnLearner.SERVE, OnCorruption.SERVE_UNLESS_FENCED),

    /** Unlike in etcd a learner serves it, so that a client that knows only learners finds the voters. */
    DISCOVERY(Source.ANY_PORT, OnLearner.SERVE, OnCorruption.SERVE_UNLESS_FENCED),

    PEERS(Source.PEER_PORT, OnLearner.SERVE, OnCorruption.SERVE),
    ALWAYS(Source.CLIENT_PORT, OnLearner.SERVE, OnCorruption.SERVE),
    ALWAYS_ON_ANY_PORT(Source.ANY_PORT, OnLearner.SERVE, OnCorruption.SERVE);

    /** Where a request may come from. */
    public enum Source {
        /** Only the member itself. */
        INTERNAL,
        /** Also a client listener, directly or forwarded by a follower. */
        CLIENT_PORT,
        /** Also the peer TCP port: joining and removed members need the request. */
        ANY_PORT,

        /** Only the peer TCP port. */
        PEER_PORT
    }

    /** What a learner that is no read replica does with a client's request. */
    public enum OnLearner {
        REFUSE,
        SERVE_IF_LOCAL,
        SERVE
    }

    /** What a member does when it is fenced or lost, or when the members' states differ and no majority agrees. */
    public enum OnCorruption {
        REFUSE,
        SERVE_UNLESS_FENCED,
        SERVE
    }

    private final Source source;
    private final OnLearner onLearner;
    private final OnCorruption onCorruption;

    Availability(Source source, OnLearner onLearner, OnCorruption onCorruption) {
        this.source = source;
        this.onLearner = onLearner;
        this.onCorruption = onCorruption;
    }

    public Source source() {
        return source;
    }

    public OnLearner onLearner() {
        return onLearner;
    }

    public OnCorruption onCorruption() {
        return onCorruption;
    }
}
