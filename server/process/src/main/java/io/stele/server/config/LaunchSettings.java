package io.stele.server.config;

import io.stele.node.Node;
import io.stele.node.recovery.rules.KeptMember;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What the {@code stele} command adds to one start of a member. An embedded server has none of it. */
public final class LaunchSettings {
    private long warmUpTimeoutNs;
    private BooleanSupplier inviting = () -> false;
    private Runnable onCatchingUp = () -> {};
    private boolean hasClusterKeys = true;
    private Consumer<Node> onOpened = node -> {};
    private boolean recreatesDirectory;
    private boolean recovers;
    private List<KeptMember> keptMembers = List.of();

    /** How long a member with peers may warm up; by default not at all. */
    public LaunchSettings warmUpTimeoutNs(long value) {
        warmUpTimeoutNs = value;
        return this;
    }

    public long warmUpTimeoutNs() {
        return warmUpTimeoutNs;
    }

    /** Whether the member may still add pods to the cluster that it began. It must not block. */
    public LaunchSettings inviting(BooleanSupplier value) {
        inviting = value;
        return this;
    }

    public BooleanSupplier inviting() {
        return inviting;
    }

    /** False on the host of a plain replica. Where the operator distributes the keys, each member has them. */
    public LaunchSettings hasClusterKeys(boolean value) {
        hasClusterKeys = value;
        return this;
    }

    public boolean hasClusterKeys() {
        return hasClusterKeys;
    }

    /** Runs once the node is open, which may be long before it is ready. It must not block. */
    public LaunchSettings onOpened(Consumer<Node> value) {
        onOpened = value;
        return this;
    }

    public Consumer<Node> onOpened() {
        return onOpened;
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

    /** The other members that the new cluster keeps. */
    public LaunchSettings keptMembers(List<KeptMember> value) {
        keptMembers = value;
        return this;
    }

    public List<KeptMember> keptMembers() {
        return keptMembers;
    }
}
