package io.stele.admin.lifecycle.rules;

/**
 * The pods for read replicas, which follow all those for voters.
 *
 * @param first the number of the first one
 * @param count how many of them, from that one, should be read replicas
 */
public record ReplicaPods(int first, int count) {
    public static final ReplicaPods NONE = new ReplicaPods(Integer.MAX_VALUE, 0);

    public boolean contains(int pod) {
        return pod >= first;
    }

    /** Whether the pod should be a read replica. */
    public boolean wants(int pod) {
        return contains(pod) && pod - first < count;
    }
}
