package io.stele.gateway.source;

import io.stele.transport.source.KeySource;
import io.stele.transport.source.KeySourceProvider;
import io.stele.transport.source.SourceMember;
import io.stele.transport.tls.TlsSettings;

/** Opens any server with etcd's v3 API as a source of keys. */
public final class EtcdSourceProvider implements KeySourceProvider {
    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public KeySource open(String endpoint, String user, long revision, TlsSettings tls) {
        return EtcdSource.open(endpoint, user, revision, tls);
    }

    @Override
    public SourceMember openMember(String endpoint, String user, TlsSettings tls) {
        return new EtcdMember(endpoint, EtcdConnection.open(endpoint, user, tls));
    }
}
