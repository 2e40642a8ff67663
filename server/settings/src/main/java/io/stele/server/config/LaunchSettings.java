package io.stele.server.config;

import io.stele.consensus.RaftConfig;
import java.util.function.BooleanSupplier;

/** Settings beside {@link ServerConfig}, whose records cannot gain components without gaining constructors. */
public final class LaunchSettings {
    private static final long CLIENT_BYTES_MIN = 1024 * 1024;

    private long warmUpTimeoutNs;
    private long clientBytesMax;
    private int leaderPriority = RaftConfig.LEADER_PRIORITY_DEFAULT;
    private BooleanSupplier inviting = () -> false;
    private Runnable onCatchingUp = () -> {};
    private boolean recreatesDirectory;
    private boolean recovers;

    /** How long a member with peers may warm up; by default not at all. */
    public LaunchSettings warmUpTimeoutNs(long value) {
        warmUpTimeoutNs = value;
        return this;
    }

    public long warmUpTimeoutNs() {
        return warmUpTimeoutNs;
    }

    /** {@code --leader-priority}. */
    public LaunchSettings leaderPriority(int value) {
        if (value < 0) {
            throw new ConfigException("--leader-priority must not be negative, got " + value);
        }
        leaderPriority = value;
        return this;
    }

    public int leaderPriority() {
        return leaderPriority;
    }

    /** {@code --max-client-bytes}; 0 for five eighths of the heap limit. */
    public LaunchSettings clientBytesMax(long value) {
        if (value != 0 && value < CLIENT_BYTES_MIN) {
            throw new ConfigException("--max-client-bytes must be 0 or at least 1048576 (1 MiB), got " + value);
        }
        clientBytesMax = value;
        return this;
    }

    public long clientBytesMax() {
        return clientBytesMax;
    }

    /** Whether the member may still add pods to the cluster that it began. It must not block. */
    public LaunchSettings inviting(BooleanSupplier value) {
        inviting = value;
        return this;
    }

    public BooleanSupplier inviting() {
        return inviting;
    }

    /** Runs repeatedly during the launch, while the member knows a leader. It must not block. */
    public LaunchSettings onCatchingUp(Runnable value) {
        onCatchingUp = value;
        return this;
    }

    public Runnable onCatchingUp() {
        return onCatchingUp;
    }

    /**
     * Whether a member whose whole directory is deleted creates it again, to put its files back. By default it only
     * refuses writes until the directory exists, because an application may delete a temporary one before it closes
     * the server.
     */
    public LaunchSettings recreatesDirectory(boolean value) {
        recreatesDirectory = value;
        return this;
    }

    public boolean recreatesDirectory() {
        return recreatesDirectory;
    }

    /** Whether this start begins a new cluster, even if an earlier one has used {@code --force-new-cluster}. */
    public LaunchSettings recovers(boolean value) {
        recovers = value;
        return this;
    }

    public boolean recovers() {
        return recovers;
    }
}
