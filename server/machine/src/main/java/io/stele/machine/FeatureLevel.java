package io.stele.machine;

import io.stele.machine.record.MachineMetadata;

/**
 * Versions of what is replicated: log entries, state and digest rules. The cluster's level is part of the state, only
 * rises, and never exceeds the level of the oldest member.
 */
public final class FeatureLevel {
    /** The first release, and an empty state. */
    public static final int BASE = 1;

    /** Enforced authentication (principals, tokens, session owners), https peer URLs, requests over 8 MiB. */
    public static final int AUTH = 2;

    /** Label indexes. */
    public static final int INDEXES = 2;

    /** Page format 3: immutable values in extents. */
    public static final int VALUE_EXTENTS = MachineMetadata.VALUE_EXTENTS_LEVEL;

    /** Learners that the leader promotes by itself, and replacing a member in one change. */
    public static final int AUTO_PROMOTION = 3;

    /** The tables of sessions and tokens hold a fleet, and only entries that the leader has found idle leave them. */
    public static final int NO_EVICTION = MachineMetadata.NO_EVICTION_LEVEL;

    /** Read replicas: learners that serve clients, and that no voter waits for. */
    public static final int REPLICAS = 6;

    /** A deduplication session keeps a summary of each reply that it cannot store, so a retry gets that reply too. */
    public static final int REPLY_SUMMARIES = 7;

    /** A cluster can follow etcd. */
    public static final int FOLLOW_ETCD = 7;

    /** Versions may lack a link that the check of a data directory demanded before. */
    public static final int SPARSE_ANCHORS = MachineMetadata.SPARSE_ANCHORS_LEVEL;

    /** The state records whether the cluster began as a new one, and the sizes of its members' disks. */
    public static final int HISTORY_BUDGET = 8;

    /** A transaction is refused when it is applied if it costs too much, and a session stores no costly range. */
    public static final int BOUNDED_TXNS = 8;

    /** The member list tells a standby from a plain replica, and a voter can become a standby. */
    public static final int STANDBYS = 8;

    /** The holder of a simple token can revoke it. */
    public static final int LOGOUT = 8;

    /** The highest level that this build supports. */
    public static final int CURRENT = MachineMetadata.FEATURE_LEVEL_MAX;

    private FeatureLevel() {}
}
