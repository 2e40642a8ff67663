package io.stele.admin.lifecycle.rules;

import java.util.List;

/**
 * An operator's request that one pod begins a new cluster, once.
 *
 * @param lostPods names of the pods and members whose data the operator gives up
 * @param isExpired whether it is too old to be meant for the present outage
 * @param noun what a refusal calls a member's place: "pod" or "host"
 */
public record RecoveryRequest(Kind kind, List<String> lostPods, boolean isExpired, String noun) {
    /** Where the new cluster's data comes from. */
    public enum Kind {
        /** The pod's own data. */
        RECOVER,
        /** A data directory that was restored beside the pod's own. */
        RESTORE,
        /** The pod's own data, which was written under another roster. */
        MOVE
    }

    public RecoveryRequest {
        lostPods = List.copyOf(lostPods);
    }

    public RecoveryRequest(Kind kind, List<String> lostPods, boolean isExpired) {
        this(kind, lostPods, isExpired, "pod");
    }
}
