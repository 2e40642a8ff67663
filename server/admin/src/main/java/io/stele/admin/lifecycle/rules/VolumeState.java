package io.stele.admin.lifecycle.rules;

/**
 * What a pod finds on its own volume.
 *
 * @param isBootstrapping whether a bootstrap has marked the data directory. The mark alone permits nothing.
 * @param request the operator's pending request, or null
 */
public record VolumeState(Data data, boolean isBootstrapping, RecoveryRequest request) {
    /**
     * The content of the data directory.
     *
     * @param exists whether it holds a superblock, pages or a WAL
     * @param clusterId 0 if there is no data or it cannot be read, as is the member ID
     * @param hasMembers whether it holds a member list
     * @param misplaced null unless that list has the member at another address than this pod's
     */
    public record Data(boolean exists, long clusterId, long memberId, boolean hasMembers, VolumeReport misplaced) {
        public static final Data NONE = new Data(false, 0, 0, false, null);
        public static final Data UNREADABLE = new Data(true, 0, 0, false, null);
    }

    /** What the pod tells the others while it waits; null if they must expect its member to run. */
    public VolumeReport report() {
        if (request != null) {
            return null;
        }
        return data.exists() ? data.misplaced() : VolumeReport.EMPTY;
    }
}
