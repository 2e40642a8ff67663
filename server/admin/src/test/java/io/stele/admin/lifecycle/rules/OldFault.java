package io.stele.admin.lifecycle.rules;

/** A behaviour of an earlier release, which the model can take on to show that the check finds it. */
enum OldFault {
    /** A rollback runs the bootstrap Job of the revision that it returns to. */
    ROLLBACK_REPEATS_BOOTSTRAP,
    /** Each upgrade runs the bootstrap Job while the value "always" stays. */
    ALWAYS_STAYS,
    /** Kubernetes replaces a pod of the bootstrap Job that has failed. */
    BOOTSTRAP_JOB_IS_RETRIED,
    /** Behind a service mesh, the bootstrap Job takes an open port for a member. */
    OPEN_PORT_IS_A_MEMBER,
    /** The file force-new-cluster stays until the next start, which follows it whatever the pod sees. */
    FILE_FORCES_UNCHECKED,
    /** Neither the hook nor the pod asks whether the quorum can spare a member. */
    RESTARTS_UNCHECKED,
    /** The hook succeeds after a failure, unless the number of replicas changes. */
    HOOK_HIDES_FAILURE,
    /** A member of the old cluster keeps running after a restore, so its pod never joins. */
    SURVIVOR_KEEPS_RUNNING,
    /** The permit is a file that stays until the first pod restarts, and counts also without data. */
    PERMIT_OUTLIVES_BOOTSTRAP,
    /** A recovery takes a refused connection for an empty volume. */
    REFUSED_IS_EMPTY,
    /** A recovery compares the survivors' commit indexes. */
    COMMIT_INDEX_DECIDES,
    /** A volume without a superblock counts as empty. */
    PAGES_ARE_NO_DATA,
    /** A pod starts any volume that has data. */
    COPY_RESUMES,
    /** A pod that wants to stop counts on every member that still answers. */
    STOPS_RACE,
    /** The hook lets a new cluster shrink while its first member still adds the pods. */
    SHRINK_RACES_INVITATIONS
}
