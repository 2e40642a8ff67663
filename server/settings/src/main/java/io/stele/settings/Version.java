package io.stele.settings;

import io.stele.machine.record.MachineLimits;

/** The versions of this build and of the formats that it writes. */
public final class Version {
    public static final String NUMBER = "0.11.0";
    /** Layout of the data directory. */
    public static final String STORAGE = "1";
    /** The etcd API whose semantics these are. */
    public static final String ETCD_API = "3.7.1";

    /** The cluster version, which is the same for all patch releases. */
    public static final String CLUSTER = MachineLimits.CLUSTER_VERSION;

    private Version() {}
}
