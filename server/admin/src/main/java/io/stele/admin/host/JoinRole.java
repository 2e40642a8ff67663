package io.stele.admin.host;

/** What a host becomes by a join. A token's record has the most that its holder may become. */
public enum JoinRole {
    VOTER,
    /** A read replica whose host has a voter's keys, so that the cluster can be recovered from it. */
    STANDBY,
    /** A read replica whose host gets no secret of the cluster. */
    REPLICA;

    /** Empty is what releases up to 0.9.0 record. */
    public static JoinRole parse(String name) {
        return name.isEmpty() ? VOTER : valueOf(name);
    }

    public boolean isReplica() {
        return this != VOTER;
    }

    public boolean getsKeys() {
        return this != REPLICA;
    }
}
