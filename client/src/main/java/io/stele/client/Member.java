package io.stele.client;

import java.util.List;

/**
 * A member of the cluster.
 *
 * @param name empty until the member has started once
 * @param isLearner whether it is a non-voting member
 */
public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
    /** Keeps unmodifiable copies of the lists. */
    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }
}
