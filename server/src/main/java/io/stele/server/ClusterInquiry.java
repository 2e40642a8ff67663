package io.stele.server;

import io.stele.server.config.ClusterConfig;
import io.stele.server.config.ConfigException;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.server.config.PeerUrls;
import io.stele.server.machine.record.MemberRecord;
import io.stele.server.node.Joining;
import io.stele.server.node.state.NodeIdentity;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks the members that are there which cluster they are, and who the one is that is about to join. Done once, before
 * anything else runs; it may block.
 */
final class ClusterInquiry {
    private static final int TIMEOUT_MS = 5_000;

    /** For an answer with a quorum behind it. There is none where a lone member waits for this one to be the second. */
    private static final int QUORUM_TIMEOUT_MS = 1_500;

    private final ClusterConfig cluster;
    private final String name;
    private final PeerDialer dialer;

    ClusterInquiry(ClusterConfig cluster, String name, PeerDialer dialer) {
        this.cluster = cluster;
        this.name = name;
        this.dialer = dialer;
    }

    /**
     * Who is behind may take this member for one that was at its address before: so first whoever knows for sure. It
     * throws with one clear line if nobody answers, or what does not fit.
     */
    Joining ask() {
        try {
            return ask(true, QUORUM_TIMEOUT_MS);
        } catch (IllegalStateException e) { // nobody knows for sure; that it is no member would be an answer
            return ask(false, TIMEOUT_MS);
        }
    }

    private Joining ask(boolean linearizable, int timeoutMs) {
        List<String> failures = new ArrayList<>();
        ConfigException unknown = null;
        for (InitialMember member : cluster.members()) {
            if (member.name().equals(name)) {
                continue;
            }
            try {
                MemberInquiry.Answer answer = MemberInquiry.ask(dialer, member.peerUrls(), linearizable, timeoutMs);
                return new Joining(new NodeIdentity(answer.clusterId(), ownId(answer.members())), answer.members());
            } catch (ConfigException e) {
                unknown = e; // it may be behind: another one may know
            } catch (IOException e) {
                failures.add(member.name() + " at " + e.getMessage());
            }
        }
        if (unknown != null) {
            throw unknown;
        }
        throw new IllegalStateException("could not retrieve cluster information from the given URLs: "
                + (failures.isEmpty() ? "--initial-cluster names no other member" : String.join("; ", failures)));
    }

    /** The member at one of this one's addresses: by the URL's text, else by what it resolves to. */
    private long ownId(List<MemberRecord> members) {
        List<String> own =
                cluster.advertisePeerUrls().stream().map(ListenUrl::toString).toList();
        for (MemberRecord member : members) {
            if (member.peerUrls().stream().anyMatch(own::contains)) {
                return member.memberId();
            }
        }
        for (MemberRecord member : members) {
            for (String url : member.peerUrls()) {
                if (!url.isEmpty() && PeerUrls.contains(cluster.advertisePeerUrls(), ListenUrl.parse("member", url))) {
                    return member.memberId();
                }
            }
        }
        throw new ConfigException(
                "no member of the cluster has the peer URLs " + own + "; add it first, with 'stelectl member add'");
    }
}
