package io.stele.server.config;

import java.util.List;

/** Whose setting a server flag is. Each flag is named here, so a new one needs a decision. Not for applications. */
public enum FlagClass {
    /** The member's identity, addresses, disks, resources and logs, and the flags for one start. */
    HOST("""
            name data-dir wal-dir host-dir host-detected-address config-file help version
            listen-client-urls advertise-client-urls listen-client-http-urls listen-metrics-urls listen-peer-urls
            initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
            discovery-srv discovery-srv-name discovery-endpoints discovery-token discovery-dial-timeout
            discovery-request-timeout discovery-cacert discovery-cert discovery-key discovery-insecure-transport
            discovery-insecure-skip-tls-verify discovery-user discovery-password
            peer-mtu leader-priority feature-gates
            cert-file key-file auto-tls client-cert-file client-key-file self-signed-cert-validity
            peer-cert-file peer-key-file peer-auto-tls peer-client-cert-file peer-client-key-file
            checkpoint-bytes wal-segment-bytes key-index-bytes max-client-bytes
            warm-up-timeout io-threads threading-mode
            log-level log-format log-outputs enable-log-rotation log-rotation-config-json
            warning-apply-duration warning-unary-request-duration distributed-tracing-instance-id
            force-new-cluster force-new-cluster-bump-revision moved-members
            """),

    /** What must not depend on which member leads, or on which one a client or a peer reaches. */
    CLUSTER("""
            host-cert-validity host-san
            enable-v2 enable-grpc-gateway cors host-whitelist grpc-snapshot-format
            max-learners strict-reconfig-check heartbeat-interval election-timeout feature-level-max
            trusted-ca-file client-cert-auth client-crl-file client-cert-allowed-cn client-cert-allowed-hostname
            peer-trusted-ca-file peer-client-cert-auth peer-crl-file peer-cert-allowed-cn peer-cert-allowed-hostname
            peer-skip-client-san-verification tls-min-version tls-max-version cipher-suites
            bcrypt-cost auth-token auth-token-ttl audit-log-file audit-log-max-bytes user-limits-file
            auto-compaction-mode auto-compaction-retention quota-backend-bytes
            max-concurrent-streams max-connections-per-address max-request-bytes max-txn-ops
            grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout watch-progress-notify-interval
            metrics enable-distributed-tracing distributed-tracing-address distributed-tracing-service-name
            distributed-tracing-sampling-rate
            backup-dir backup-s3-endpoint backup-key-file backup-allow-unencrypted backup-compress backup-interval
            backup-snapshot-interval backup-retention backup-retention-count backup-wal-bytes
            """);

    private final String names;

    FlagClass(String names) {
        this.names = names;
    }

    /** Null for a flag without a class. The etcd flags that have no effect are the host's. */
    public static FlagClass of(String flag) {
        if (CLUSTER.flags().contains(flag)) {
            return CLUSTER;
        }
        return HOST.flags().contains(flag) || EtcdFlags.isKnown(flag) ? HOST : null;
    }

    /** Without their dashes. */
    public List<String> flags() {
        return List.of(names.strip().split("\\s+", -1));
    }
}
