package io.stele.server.inquiry;

import io.stele.machine.record.MemberRecord;
import io.stele.node.log.NodeIdentity;
import io.stele.node.peer.Joining;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.PeerUrls;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks the running members for their cluster's identity and for the ID of the member that is joining. Runs once at
 * start-up, and may block.
 */
public final class ClusterInquiry {
    private static final int TIMEOUT_MS = 5_000;

    /** Timeout of a linearizable request, which cannot succeed while a two-member cluster waits for this member. */
    private static final int QUORUM_TIMEOUT_MS = 1_500;

    private final ClusterConfig cluster;
    private final String name;
    private final PeerDialer dialer;

    public ClusterInquiry(ClusterConfig cluster, String name, PeerDialer dialer) {
        this.cluster = cluster;
        this.name = name;
        this.dialer = dialer;
    }

    /**
     * Tries a linearizable request first, because a lagging member may confuse this member with an earlier one at the
     * same address. Throws with a one-line message if no member answers or the answer does not match.
     */
    public Joining ask() {
        try {
            return ask(true, QUORUM_TIMEOUT_MS);
        } catch (IllegalStateException e) { // no quorum; "not a member" is a ConfigException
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
                AdminConnection.MemberList answer =
                        MemberInquiry.ask(dialer, member.peerUrls(), linearizable, timeoutMs);
                return new Joining(new NodeIdentity(answer.clusterId(), ownId(answer.members())), answer.members());
            } catch (ConfigException e) {
                unknown = e; // this member may lag: try the next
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

    /** The member with one of this member's peer URLs, compared as text and then by resolved address. */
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
