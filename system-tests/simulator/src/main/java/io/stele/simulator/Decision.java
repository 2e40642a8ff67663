package io.stele.simulator;

/** The kinds of random decision. Each has its own sequence, so removing one fault leaves all others in place. */
public enum Decision {
    OPTIONS(1),
    SCHEDULE(2),
    CLOCK(3),
    WORKLOAD(4),
    CLIENT(5),
    FAULT(6),
    POWER(7),
    ROT(8),
    NETWORK(9),
    BOOT(10),
    ADMIN(11),
    WATCH(12),
    LEASE(13),
    EXACTLY_ONCE(14),
    ROLLOUT(15),
    AUTH(16),
    BACKUP(17),
    PAGE_CACHE(18),
    IMAGE(19),
    READ(20),
    LENT_VALUES(21),
    FEATURE(22),
    OVERLOAD(23);

    /** Part of the hash input: changing it changes every run. */
    final long salt;

    Decision(long salt) {
        this.salt = salt;
    }
}
