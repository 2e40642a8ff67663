package io.stele.server.inquiry;

import io.stele.server.inquiry.AdminConnection.MemberList;
import io.stele.server.network.PeerNetwork;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Sends a request to another member's peer TCP port, on a connection of its own. Blocks. */
final class MemberInquiry {
    interface Call<T> {
        T on(AdminConnection connection) throws IOException;
    }

    private MemberInquiry() {}

    /**
     * Tries one member's URLs in order; only the https ones, if it has any.
     *
     * @param linearizable whether a quorum must confirm the answer
     */
    static MemberList ask(PeerDialer dialer, List<ListenUrl> urls, boolean linearizable, int timeoutMs)
            throws IOException {
        return ask(dialer, urls, timeoutMs, connection -> connection.members(linearizable));
    }

    /** Likewise, for any request. */
    static <T> T ask(PeerDialer dialer, List<ListenUrl> urls, int timeoutMs, Call<T> call) throws IOException {
        List<String> failures = new ArrayList<>();
        for (PeerAddress url : PeerAddress.usable(PeerNetwork.addresses(urls))) {
            try (AdminConnection connection = AdminConnection.open(dialer, url, timeoutMs)) {
                return call.on(connection);
            } catch (IOException e) {
                failures.add(url + ": " + AdminConnection.describe(e));
            }
        }
        throw new IOException(String.join("; ", failures));
    }
}
