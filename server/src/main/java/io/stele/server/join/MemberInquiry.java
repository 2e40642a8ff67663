package io.stele.server.join;

import io.stele.server.config.ListenUrl;
import io.stele.server.join.MemberConnection.MemberList;
import io.stele.server.network.PeerNetwork;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Requests the member list from another member's peer TCP port, on a connection of its own. Blocks. */
final class MemberInquiry {
    private MemberInquiry() {}

    /**
     * Tries one member's URLs in order; only the https ones, if it has any.
     *
     * @param linearizable whether a quorum must confirm the answer
     */
    static MemberList ask(PeerDialer dialer, List<ListenUrl> urls, boolean linearizable, int timeoutMs)
            throws IOException {
        List<String> failures = new ArrayList<>();
        for (PeerAddress url : PeerAddress.usable(PeerNetwork.addresses(urls))) {
            try (MemberConnection connection = MemberConnection.open(dialer, url, timeoutMs)) {
                return connection.members(linearizable);
            } catch (IOException e) {
                failures.add(url + ": " + MemberConnection.describe(e));
            }
        }
        throw new IOException(String.join("; ", failures));
    }
}
