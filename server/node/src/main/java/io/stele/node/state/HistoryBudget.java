package io.stele.node.state;

import io.stele.machine.MachineView;
import io.stele.machine.cluster.MemberTable;
import io.stele.settings.ServerConfig;

/** How many bytes the keys and their history may take before the oldest history is compacted. */
public final class HistoryBudget {
    private static final long BYTES_MAX = 8L << 30;

    /**
     * A repair needs the data twice. The rest is for what does not grow with the data, about 1 GiB with default flags:
     * the WAL, the reserve, and the pages that wait for a checkpoint, which can double a small page file.
     */
    private static final int DISK_SHARE = 5;

    /** Leaves room for the history that always stays, and for the writes during a step. */
    private static final int QUOTA_SHARE = 2;

    private HistoryBudget() {}

    /** Whether the flags and the cluster's past ask for a budget. A cluster that follows etcd compacts as etcd does. */
    public static boolean isWanted(ServerConfig config, MachineView machine) {
        return config.autoCompaction().hasBudget(machine.members().isNewCluster()) && !machine.followsEtcd();
    }

    /** The budget for the keys and their history; 0 if there is none. */
    public static long bytes(ServerConfig config, MachineView machine) {
        long diskBytes = machine.members().smallestVoterDiskBytes();
        if (diskBytes == MemberTable.UNKNOWN_DISK || !isWanted(config, machine)) {
            return 0;
        }
        long bytes = Math.min(BYTES_MAX, diskBytes / DISK_SHARE);
        return config.quotaBackendBytes() > 0 ? Math.min(bytes, config.quotaBackendBytes() / QUOTA_SHARE) : bytes;
    }
}
