package io.stele.node;

/**
 * A node's status as of some duty cycle, for other threads.
 *
 * @param ready whether it serves: it has caught up, knows a leader and has applied all that it knows to be committed
 * @param lacksState whether it refuses clients until its cluster has given it a state
 * @param followsEtcd whether it refuses clients until its cluster has taken over from etcd
 * @param revision newest revision of its key space
 * @param appliedIndex last log entry applied
 * @param led whether it leads or knows the leader
 * @param leads whether it leads a cluster in which another member could, or has not finished its leadership transfer
 * @param removed whether it was removed long enough ago that it can stop without affecting the cluster
 * @param duplicate whether a peer has reported another process with this member's ID at its address
 */
public record NodeStatus(
        boolean ready,
        boolean lacksState,
        boolean followsEtcd,
        long revision,
        long appliedIndex,
        boolean led,
        boolean leads,
        boolean removed,
        boolean duplicate) {}
