package io.stele.node.peer;

import io.stele.machine.record.MemberRecord;
import io.stele.node.log.NodeConfig;
import io.stele.node.recovery.rules.JoinRule;
import io.stele.node.state.StateView;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ListenUrl;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which members run at their listed peer URLs. For a peer, the link shows that. This member's own flags can be
 * wrong either way: a cloned VM still advertises its original's URL, and a flag often stays as it was after
 * {@code member update}. So they count only until {@code TimelineCheck} has found out which process is at that URL.
 */
public final class ListedAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ListedAddresses.class);

    private final long selfId;
    private final boolean isListening;
    private final List<String> advertised;
    private final StateView state;
    private final PeerRegistry peers;

    /** The URLs at which a query has reached this process, and those at which another one with its ID has answered. */
    private List<String> urlsOfThisProcess = List.of();

    private List<String> urlsOfAnotherProcess = List.of();
    private List<String> queriedUrls = List.of();
    private long roundCount;

    ListedAddresses(NodeConfig config, StateView state, PeerRegistry peers) {
        selfId = config.memberId();
        isListening = config.listensForPeers();
        advertised = advertised(config.server().cluster());
        this.state = state;
        this.peers = peers;
    }

    /** The advertised peer URLs, without wildcards. */
    public static List<String> advertised(ClusterConfig cluster) {
        return cluster.advertisePeerUrls().stream()
                .filter(url -> !url.host().equals("0.0.0.0") && !url.host().equals("::"))
                .map(ListenUrl::toString)
                .toList();
    }

    /** See {@link JoinRule#admitsMembers}. */
    public boolean admitsMembers() {
        return JoinRule.admitsMembers(
                state.machine().members().membership().voters(),
                id -> id == selfId ? isSelfElsewhere() : peers.usesAnnouncedAddress(id),
                id -> id == selfId || peers.isConnected(id));
    }

    /**
     * Whether this member may change its own listed URL. A sole voter at another address does that without any peer's
     * consent, and may grow afterwards. If it is a copy, the learners in its list are still its original's.
     */
    public boolean mayUpdateSelf() {
        if (!state.machine().members().membership().isSoleVoter(selfId) || !isSelfElsewhere()) {
            return true;
        }
        boolean isCopy = ownUrls().equals(urlsOfAnotherProcess);
        return peers.others().stream()
                .filter(learner -> isCopy || !learner.name().isEmpty())
                .allMatch(learner -> peers.hasAcknowledged(learner.memberId()));
    }

    /** This member's listed URLs; empty while its state lacks it. */
    public List<String> ownUrls() {
        MemberRecord self = state.machine().members().member(selfId);
        return self == null ? List.of() : self.peerUrls();
    }

    /** Whether a query of its listed URL has reached this process. */
    public boolean isSelfConfirmed() {
        return !Collections.disjoint(ownUrls(), urlsOfThisProcess);
    }

    /**
     * Whether this member should query its own listed URL in this round. Peers challenge that URL, but a sole voter has
     * none. The URL may never answer, so the pause between queries doubles until the URL changes or a request waits.
     */
    public boolean takeOwnQuery() {
        if (!ownUrls().equals(queriedUrls)) {
            queriedUrls = ownUrls();
            roundCount = 0;
        }
        boolean isAlone = state.machine().members().membership().isSoleVoter(selfId);
        boolean isDue = Long.bitCount(++roundCount) == 1;
        return isDue && isListening && !isSelfConfirmed() && (isAlone || isSelfElsewhere());
    }

    /** Makes the next round query this member's listed URL, if it is in doubt. */
    public void queryAgain() {
        roundCount = 0;
    }

    /** A query that has this member's ID as its sender was sent to these URLs. */
    public void onOwnQuery(List<String> urls) {
        if (!Collections.disjoint(ownUrls(), urls)) {
            urlsOfThisProcess = urls;
        }
    }

    /** A process with this member's ID has answered at these URLs. */
    public void onOwnAnswer(List<String> urls) {
        if (Collections.disjoint(urls, urlsOfThisProcess) && !urls.equals(urlsOfAnotherProcess)) {
            urlsOfAnotherProcess = urls;
            LOG.warn(
                    "another process with this member's ID answers at its listed peer URL {}, so this one is a copy."
                            + " Before you add a member to it, give it its own URL with 'stelectl member update {}'",
                    String.join(",", urls),
                    Long.toHexString(selfId));
        }
    }

    private boolean isSelfElsewhere() {
        List<String> listed = ownUrls();
        if (listed.isEmpty() || isSelfConfirmed()) {
            return false;
        }
        return listed.equals(urlsOfAnotherProcess)
                || (!advertised.isEmpty() && Collections.disjoint(listed, advertised));
    }
}
