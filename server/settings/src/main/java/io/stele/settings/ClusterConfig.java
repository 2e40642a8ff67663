package io.stele.settings;

import io.stele.transport.peer.PeerLinkContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * How a member finds its cluster. Unless noted, a setting applies only until the member has a data directory, which
 * then holds the member list.
 *
 * @param token distinguishes clusters that have members at the same addresses
 * @param listenPeerUrls where this member listens for its peers; always applies
 * @param expectsPeers whether it listens there even without peers; always applies
 * @param advertisePeerUrls where its peers find it; always applies
 * @param members the initial members, including this one
 * @param existing whether to join a cluster instead of bootstrapping one
 * @param rules which membership changes are allowed; always applies
 * @param forcesNew whether an existing member removes all others and continues alone; always applies
 * @param peerMtu bytes of the longest IP packet that is sent to a peer; always applies
 * @param dialsFromAdvertised whether traffic to peers leaves from the advertised address; always applies
 * @param isBootstrapped whether the member has a data directory, so that it may have moved since its first start
 * @param movedMembers members that the operator knows to be at other addresses than the listed ones; always applies
 * @param revisionBump what {@code forcesNew} adds to the revision; always applies
 */
public record ClusterConfig(
        String token,
        List<ListenUrl> listenPeerUrls,
        boolean expectsPeers,
        List<ListenUrl> advertisePeerUrls,
        List<InitialMember> members,
        boolean existing,
        MemberRules rules,
        boolean forcesNew,
        int peerMtu,
        boolean dialsFromAdvertised,
        boolean isBootstrapped,
        List<InitialMember> movedMembers,
        long revisionBump) {
    /** More than any cluster is likely to have committed without the surviving member. */
    public static final long REVISION_BUMP_DEFAULT = 1_000_000_000;

    /** Leaves room for thousands of such jumps. */
    public static final long REVISION_BUMP_MAX = 1_000_000_000_000_000L;

    private static final int DEFAULT_PORT = 2380;
    private static final int PEER_MTU_MIN = 576;
    private static final int PEER_MTU_MAX = 16_384;

    public ClusterConfig {
        listenPeerUrls = List.copyOf(listenPeerUrls);
        advertisePeerUrls = List.copyOf(advertisePeerUrls);
        members = List.copyOf(members);
        movedMembers = List.copyOf(movedMembers);
        if (peerMtu < PEER_MTU_MIN || peerMtu > PEER_MTU_MAX) {
            throw new ConfigException(
                    "--peer-mtu must be between " + PEER_MTU_MIN + " and " + PEER_MTU_MAX + ", got " + peerMtu);
        }
        if (revisionBump < 0 || revisionBump > REVISION_BUMP_MAX) {
            throw new ConfigException("--force-new-cluster-bump-revision must be between 0 and " + REVISION_BUMP_MAX
                    + ", got " + revisionBump);
        }
    }

    /** For the first start of a member that listens at the URLs which it advertises. */
    public static ClusterConfig of(
            String token, List<ListenUrl> peerUrls, List<InitialMember> members, boolean existing, boolean forcesNew) {
        return first(token, peerUrls, true, members, existing, forcesNew);
    }

    /** For the bootstrap of a new cluster. */
    public static ClusterConfig of(String token, List<ListenUrl> peerUrls, List<InitialMember> members) {
        return of(token, peerUrls, members, false, false);
    }

    /** A single-member cluster, which does not listen for peers while it has none. */
    public static ClusterConfig alone(String name, String token) {
        List<ListenUrl> urls = List.of(new ListenUrl("127.0.0.1", DEFAULT_PORT));
        return first(token, urls, false, List.of(new InitialMember(name, urls)), false, false);
    }

    private static ClusterConfig first(
            String token,
            List<ListenUrl> peerUrls,
            boolean expectsPeers,
            List<InitialMember> members,
            boolean existing,
            boolean forcesNew) {
        return new ClusterConfig(
                token,
                peerUrls,
                expectsPeers,
                peerUrls,
                members,
                existing,
                MemberRules.DEFAULT,
                forcesNew,
                PeerLinkContext.PATH_MTU_DEFAULT,
                false,
                false,
                List.of(),
                REVISION_BUMP_DEFAULT);
    }

    /** The initial member with this name; throws if there is none. */
    public InitialMember member(String name) {
        for (InitialMember member : members) {
            if (member.name().equals(name)) {
                return member;
            }
        }
        throw new ConfigException("couldn't find local name \"" + name + "\" in the initial cluster configuration");
    }

    /** Whether the initial cluster has other members. */
    public boolean hasPeers() {
        return members.size() > 1;
    }

    /**
     * Whether the member has or expects peers. Without peer settings a node leaves the peer port unbound, so that
     * several can run on one machine.
     */
    public boolean isListening() {
        return hasPeers() || existing || expectsPeers;
    }

    /** Throws on the first inconsistent setting. */
    public void checkFor(String name) {
        if (listenPeerUrls.isEmpty() || advertisePeerUrls.isEmpty()) {
            throw new ConfigException("--listen-peer-urls and --initial-advertise-peer-urls must name a URL");
        }
        if (hasPeers() && listenPeerUrls.stream().anyMatch(url -> url.port() == 0)) {
            throw new ConfigException(
                    "--listen-peer-urls needs a fixed port in a cluster, got " + join(listenPeerUrls));
        }
        List<ListenUrl> own = member(name).peerUrls();
        if (!isBootstrapped) {
            checkAdvertised(name, own);
        }
        Set<ListenUrl> seen = new HashSet<>();
        for (InitialMember member : members) {
            for (ListenUrl url : member.peerUrls()) {
                if (!seen.add(url)) {
                    throw new ConfigException("initial cluster " + initialCluster() + " has duplicate url");
                }
            }
        }
    }

    private void checkAdvertised(String name, List<ListenUrl> own) {
        for (ListenUrl url : own) {
            if (!PeerUrls.contains(advertisePeerUrls, url)) {
                throw new ConfigException("--initial-cluster has " + name + "=" + url
                        + " but missing from --initial-advertise-peer-urls=" + join(advertisePeerUrls));
            }
        }
        for (ListenUrl url : advertisePeerUrls) {
            if (!PeerUrls.contains(own, url)) {
                throw new ConfigException("--initial-advertise-peer-urls has " + url
                        + " but missing from --initial-cluster=" + initialCluster());
            }
        }
    }

    private String initialCluster() {
        List<String> parts = new ArrayList<>();
        for (InitialMember member : members) {
            for (ListenUrl url : member.peerUrls()) {
                parts.add(member.name() + "=" + url);
            }
        }
        return String.join(",", parts);
    }

    private static String join(List<ListenUrl> urls) {
        return String.join(",", urls.stream().map(ListenUrl::toString).toList());
    }
}
