package io.stele.server.config;

import io.stele.transport.peer.PeerLinkContext;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags that say who the members are. */
final class ClusterOptions {
    @Option(
            names = "--listen-peer-urls",
            paramLabel = "URLS",
            defaultValue = "http://127.0.0.1:2380",
            description = "Comma-separated URLs to listen on for peer traffic, over both UDP and TCP; https://"
                    + " encrypts it. A single member must set this before others can be added (default:"
                    + " ${DEFAULT-VALUE}).")
    private String listenPeerUrls;

    @Option(
            names = "--initial-advertise-peer-urls",
            paramLabel = "URLS",
            description = "Comma-separated peer URLs at which the other members reach this one (default:"
                    + " --listen-peer-urls).")
    private String advertisePeerUrls;

    @Option(
            names = "--initial-cluster",
            paramLabel = "MEMBERS",
            description =
                    "Members to bootstrap or join, as comma-separated name=URL pairs (default: this member" + " only).")
    private String initialCluster;

    @Option(
            names = "--discovery-srv",
            paramLabel = "DOMAIN",
            description = "DNS domain whose _etcd-server-ssl._tcp and _etcd-server._tcp SRV records list the"
                    + " initial members.")
    private String discoverySrv;

    @Option(
            names = "--discovery-srv-name",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Suffix of the SRV service name, for several clusters in one domain.")
    private String discoverySrvName;

    @Option(
            names = "--initial-cluster-state",
            paramLabel = "STATE",
            defaultValue = "new",
            description = "'new' to bootstrap a cluster, 'existing' to join one (default: ${DEFAULT-VALUE}).")
    private String initialClusterState;

    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            defaultValue = "stele-cluster",
            description =
                    "Token that makes the cluster and member IDs unique at bootstrap (default:" + " ${DEFAULT-VALUE}).")
    private String clusterToken;

    @Option(
            names = "--max-learners",
            paramLabel = "N",
            defaultValue = "1",
            description = "Maximum number of learners in the cluster (default: ${DEFAULT-VALUE}).")
    private int maxLearners;

    @Option(
            names = "--strict-reconfig-check",
            arity = "0..1",
            defaultValue = "true",
            fallbackValue = "true",
            description = "Reject membership changes that could cause quorum loss (default: ${DEFAULT-VALUE}).")
    private boolean strictReconfigCheck;

    @Option(
            names = "--force-new-cluster",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            description = "Recover from permanent quorum loss: remove all other members and start a single-member"
                    + " cluster from this member's data. Writes it never received are lost. Use for one start"
                    + " only, and delete the other members' data.")
    private boolean forceNewCluster;

    @Option(
            names = "--peer-mtu",
            paramLabel = "BYTES",
            defaultValue = "" + PeerLinkContext.PATH_MTU_DEFAULT,
            description = "Largest IP packet sent to a peer, in bytes. Raise it only if every path between the members"
                    + " carries such packets (default: ${DEFAULT-VALUE}).")
    private int peerMtu;

    /** {@code isFounded}: whether the member has a cluster already; then nobody is asked who belongs to it. */
    ClusterConfig toConfig(String name, boolean isFounded) {
        if (!initialClusterState.matches("new|existing")) {
            throw new ConfigException(
                    "--initial-cluster-state must be new or existing, got '" + initialClusterState + "'");
        }
        var listen = ListenUrl.parseList("--listen-peer-urls", listenPeerUrls);
        var advertise = advertisePeerUrls == null
                ? listen
                : ListenUrl.parseList("--initial-advertise-peer-urls", advertisePeerUrls);
        boolean isByDns = discoverySrv != null && !discoverySrv.isEmpty();
        if (isByDns && initialCluster != null) {
            throw new ConfigException("--discovery-srv and --initial-cluster cannot be used together: choose one");
        }
        List<InitialMember> members = List.of(new InitialMember(name, advertise));
        if (initialCluster != null) {
            members = InitialMember.parseList("--initial-cluster", initialCluster);
        } else if (isByDns && !isFounded) {
            members = new DnsCluster("dns:").find(discoverySrv, discoverySrvName, name, advertise);
        }
        for (InitialMember member : members) {
            if (isFounded && member.name().equals(name)) {
                advertise = member.peerUrls(); // as in etcd, the --initial flags need not agree after the first start
            }
        }
        return new ClusterConfig(
                clusterToken,
                listen,
                advertise,
                members,
                initialClusterState.equals("existing") || (isByDns && isFounded),
                new MemberRules(maxLearners, strictReconfigCheck),
                forceNewCluster,
                peerMtu);
    }
}
