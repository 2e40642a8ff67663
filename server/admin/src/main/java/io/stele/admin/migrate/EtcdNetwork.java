package io.stele.admin.migrate;

import io.stele.settings.ListenUrl;
import io.stele.transport.source.SourceMember;
import java.util.List;
import java.util.Map;

/** The way to each single member of etcd. */
interface EtcdNetwork {
    /** What an attempt to connect finds. */
    enum Port {
        OPEN,
        CLOSED,
        /** The host is off, or only cut off from this one. */
        SILENT
    }

    /** It connects at the first call. */
    SourceMember open(String endpoint);

    /** Tries all of them at once. */
    Map<ListenUrl, Port> probe(List<ListenUrl> urls);
}
