package io.stele.server.node.agent;

/**
 * Stops a node that cannot continue safely: an fsync failed, durable data is corrupt, or an invariant is broken. In
 * production the process halts; tests and the simulator record the failure and drop the node.
 */
@FunctionalInterface
public interface FailStop {
    /** Exit code of a process whose storage failed. */
    int STORAGE_FAILURE = 70;

    /** Called at most once per cause, on the failing thread; the caller does no more work after it returns. */
    void stop(String agent, Throwable cause);
}
