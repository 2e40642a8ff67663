package io.stele.server.config;

import io.stele.settings.ClusterConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.MemberRules;
import io.stele.transport.peer.PeerLinkContext;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags for cluster membership. */
final class ClusterOptions {
    /** etcd's default, which its sample files spell out. etcd takes it as unset. */
    private static final String INITIAL_CLUSTER_OF_ETCD = "default=http://localhost:2380";

    private static final String LISTEN_PEER_URL_DEFAULT = "http://127.0.0.1:2380";

    @Flag(topic = HelpTopic.CLUSTER, scope = FlagClass.HOST)
    @Option(
            names = "--listen-peer-urls",
            paramLabel = "URLS",
            description = "Comma-separated URLs to listen on for peer traffic, over both UDP and TCP; https://"
                    + " encrypts it. A single member must set this before others can be added (default: "
                    + LISTEN_PEER_URL_DEFAULT + ").")
    private String listenPeerUrls;

    @Flag(topic = HelpTopic.CLUSTER, scope = FlagClass.HOST)
    @Option(
            names = "--initial-advertise-peer-urls",
            paramLabel = "URLS",
            description = "Comma-separated peer URLs at which the other members reach this one (default:"
                    + " --listen-peer-urls).")
    private String advertisePeerUrls;

    @Flag(topic = HelpTopic.CLUSTER, scope = FlagClass.HOST)
    @Option(
            names = "--initial-cluster",
            paramLabel = "MEMBERS",
            description =
                    "Members to bootstrap or join, as comma-separated name=URL pairs (default: this member" + " only).")
    private String initialCluster;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-srv",
            paramLabel = "DOMAIN",
            description = "DNS domain whose _etcd-server-ssl._tcp and _etcd-server._tcp SRV records list the"
                    + " initial members.")
    private String discoverySrv;

    @Flag(topic = HelpTopic.DISCOVERY, scope = FlagClass.HOST)
    @Option(
            names = "--discovery-srv-name",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Suffix of the SRV service name, for several clusters in one domain.")
    private String discoverySrvName;

    @Flag(topic = HelpTopic.CLUSTER, scope = FlagClass.HOST)
    @Option(
            names = "--initial-cluster-state",
            paramLabel = "STATE",
            defaultValue = "new",
            description = "'new' to bootstrap a cluster, 'existing' to join one (default: ${DEFAULT-VALUE}).")
    private String initialClusterState;

    @Flag(topic = HelpTopic.CLUSTER, scope = FlagClass.HOST)
    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            defaultValue = "stele-cluster",
            description =
                    "Token that makes the cluster and member IDs unique at bootstrap (default:" + " ${DEFAULT-VALUE}).")
    private String clusterToken;

    @Flag(topic = HelpTopic.CLUSTER, scope = FlagClass.CLUSTER)
    @Option(
            names = "--max-learners",
            paramLabel = "N",
            defaultValue = "1",
            description = "Maximum number of learners in the cluster (default: ${DEFAULT-VALUE}).")
    private int maxLearners;

    @Flag(topic = HelpTopic.CLUSTER, scope = FlagClass.CLUSTER)
    @Option(
            names = "--strict-reconfig-check",
            arity = "0..1",
            defaultValue = "true",
            fallbackValue = "true",
            description = "Reject membership changes that could cause quorum loss (default: ${DEFAULT-VALUE}).")
    private boolean strictReconfigCheck;

    @Flag(topic = HelpTopic.UPGRADE, scope = FlagClass.HOST)
    @Option(
            names = "--force-new-cluster",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            description = "Recover from permanent quorum loss: remove all other members and start a single-member"
                    + " cluster from this member's data. Writes it never received are lost. Move the other members'"
                    + " data away. The flag acts once, and again only after a start without it.")
    private boolean forceNewCluster;

    @Flag(topic = HelpTopic.UPGRADE, scope = FlagClass.HOST)
    @Option(
            names = "--force-new-cluster-bump-revision",
            paramLabel = "COUNT",
            defaultValue = "" + ClusterConfig.REVISION_BUMP_DEFAULT,
            description = "With --force-new-cluster, continue this far after the highest known revision and compact"
                    + " there, so that no revision of a lost write is used again. 0 keeps the revision and the history"
                    + " (default: ${DEFAULT-VALUE}).")
    private long revisionBump;

    @Flag(topic = HelpTopic.UPGRADE, scope = FlagClass.HOST)
    @Option(
            names = "--moved-members",
            paramLabel = "MEMBERS",
            defaultValue = "",
            description = "New peer URLs of members, as comma-separated name=URL pairs, to regain a quorum after their"
                    + " addresses have changed. No member may still run at its old address. Follow it with 'member"
                    + " update'.")
    private String movedMembers;

    @Flag(topic = HelpTopic.ELECTIONS, scope = FlagClass.HOST)
    @Option(
            names = "--peer-mtu",
            paramLabel = "BYTES",
            defaultValue = "" + PeerLinkContext.PATH_MTU_DEFAULT,
            description = "Largest IP packet sent to a peer, in bytes. Raise it only if every path between the members"
                    + " carries such packets (default: ${DEFAULT-VALUE}).")
    private int peerMtu;

    @Flag(topic = HelpTopic.LIMITS, scope = FlagClass.HOST)
    @Option(
            names = "--feature-gates",
            paramLabel = "NAME=BOOL,...",
            defaultValue = "",
            description = "etcd's feature gates. With SetMemberLocalAddr=true, traffic to peers leaves from the first"
                    + " IP address in --initial-advertise-peer-urls that is not loopback. Other gates have no effect.")
    private String featureGates;

    @Mixin
    private final DiscoveryOptions discovery = new DiscoveryOptions();

    /** Null until {@link #discover} has found them. */
    private List<InitialMember> discovered;

    /** Finds the other members of a new cluster by its discovery token. False if there is nothing to find. */
    boolean discover(String name, ClusterConfig alone) {
        if (discovery.token() == null || alone.isBootstrapped()) {
            return false;
        }
        if (alone.existing()) {
            throw new ConfigException(
                    "--discovery-endpoints only bootstraps a new cluster; to join one, use --initial-cluster");
        }
        if (isWildcard(alone.advertisePeerUrls())) {
            throw new ConfigException("--initial-advertise-peer-urls must name this member's address for discovery");
        }
        discovered = discovery.discover(new InitialMember(name, alone.advertisePeerUrls()));
        return true;
    }

    /** {@code isBootstrapped}: whether the member is already bootstrapped, in which case discovery is skipped. */
    ClusterConfig toConfig(String name, boolean isBootstrapped) {
        if (!initialClusterState.matches("new|existing")) {
            throw new ConfigException(
                    "--initial-cluster-state must be new or existing, got '" + initialClusterState + "'");
        }
        var listen = ListenUrl.parseList(
                "--listen-peer-urls", isSet(listenPeerUrls) ? listenPeerUrls : LISTEN_PEER_URL_DEFAULT);
        boolean isByDns = isSet(discoverySrv);
        boolean isByToken = discovery.token() != null;
        boolean isSample =
                INITIAL_CLUSTER_OF_ETCD.equals(initialCluster) && (isByDns || isByToken || !name.equals("default"));
        boolean isListed = isSet(initialCluster) && !isSample;
        if (isByDns && isListed) {
            throw new ConfigException("--discovery-srv and --initial-cluster cannot be used together: choose one");
        }
        if (isByToken && (isByDns || isListed)) {
            throw new ConfigException("--discovery-endpoints and " + (isByDns ? "--discovery-srv" : "--initial-cluster")
                    + " cannot be used together: choose one");
        }
        boolean joins = initialClusterState.equals("existing");
        var advertise = isSet(advertisePeerUrls)
                ? ListenUrl.parseList("--initial-advertise-peer-urls", advertisePeerUrls)
                : listen;
        List<InitialMember> members = List.of(new InitialMember(name, advertise));
        if (isListed && !isBootstrapped) {
            members = InitialMember.parseList("--initial-cluster", initialCluster);
        } else if (isListed) {
            List<InitialMember> listed = membersIfUsable(name);
            joins |= listed.isEmpty();
            members = listed.isEmpty() ? members : listed;
        } else if (isByDns && !isBootstrapped) {
            members = DnsCluster.ofHost().find(discoverySrv, discoverySrvName, name, advertise);
        } else if (discovered != null) {
            members = discovered;
        }
        for (InitialMember member : members) {
            // As in etcd, the two flags must agree only when a cluster is bootstrapped.
            if (member.name().equals(name)
                    && ((joins && !isBootstrapped) || (!isSet(advertisePeerUrls) && isWildcard(listen)))) {
                advertise = member.peerUrls();
            }
        }
        return new ClusterConfig(
                isByToken ? discovery.token() : clusterToken,
                listen,
                isSet(listenPeerUrls),
                advertise,
                members,
                joins || ((isByDns || isByToken) && isBootstrapped),
                new MemberRules(maxLearners, strictReconfigCheck),
                forceNewCluster,
                peerMtu,
                FeatureGates.isEnabled(featureGates, FeatureGates.SET_MEMBER_LOCAL_ADDR),
                isBootstrapped,
                InitialMember.parseList("--moved-members", movedMembers),
                revisionBump);
    }

    /** etcd does not read the flag after the first start, and scripts leave anything in it. Empty if unusable. */
    private List<InitialMember> membersIfUsable(String name) {
        try {
            List<InitialMember> members = InitialMember.parseList("--initial-cluster", initialCluster);
            List<ListenUrl> urls = members.stream()
                    .flatMap(member -> member.peerUrls().stream())
                    .toList();
            boolean hasSelf = members.stream().anyMatch(member -> member.name().equals(name));
            return hasSelf && Set.copyOf(urls).size() == urls.size() ? members : List.of();
        } catch (ConfigException e) {
            return List.of(); // the member list in the data directory counts
        }
    }

    private static boolean isWildcard(List<ListenUrl> urls) {
        return urls.stream()
                .anyMatch(url -> url.host().equals("0.0.0.0") || url.host().equals("::"));
    }

    private static boolean isSet(String value) {
        return value != null && !value.isEmpty();
    }
}
