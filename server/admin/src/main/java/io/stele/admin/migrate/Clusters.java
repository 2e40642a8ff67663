package io.stele.admin.migrate;

import io.stele.transport.source.KeySourceProvider;
import io.stele.transport.source.SourceMember;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.util.List;

/** How to reach the two clusters of a migration. */
public record Clusters(KeySourceProvider provider, Access etcd, Access stele) {
    /**
     * One cluster's client URLs and credentials.
     *
     * @param user {@code name:password}, or null
     */
    public record Access(List<String> endpoints, String user, TlsSettings tls) {
        @Override
        public String toString() {
            return endpoints.toString();
        }
    }

    Clusters withEtcdEndpoints(List<String> endpoints) {
        return new Clusters(provider, new Access(endpoints, etcd.user, etcd.tls), stele);
    }

    /** It connects at the first call. */
    SourceMember openEtcd(String endpoint) {
        return provider.openMember(endpoint, etcd.user, etcd.tls);
    }

    AnyMember<SourceMember> etcdMember() {
        return new AnyMember<>(etcd.endpoints, endpoint -> {
            SourceMember member = openEtcd(endpoint);
            try {
                member.revision();
                return member;
            } catch (IOException | RuntimeException e) {
                member.close();
                throw e;
            }
        });
    }

    AnyMember<SteleMember> steleMember() {
        return new AnyMember<>(stele.endpoints, endpoint -> new SteleMember(endpoint, stele));
    }
}
