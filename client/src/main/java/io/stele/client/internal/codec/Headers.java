package io.stele.client.internal.codec;

import io.stele.client.Header;
import io.stele.transport.dial.ServerIdentity;

/** Lets consecutive results from one member and revision share their header. */
public final class Headers {
    /** Immutable, so a race between network threads only costs another one. */
    private Header last = new Header(0, 0, 0, 0);

    Header of(ServerIdentity server, long revision, long raftTerm) {
        Header header = last;
        if (header.revision() != revision
                || header.raftTerm() != raftTerm
                || header.memberId() != server.memberId()
                || header.clusterId() != server.clusterId()) {
            header = new Header(server.clusterId(), server.memberId(), revision, raftTerm);
            last = header;
        }
        return header;
    }
}
