package io.stele.settings;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;

/** Compares peer URLs as etcd does: a host name equals the addresses that it resolves to. */
public final class PeerUrls {
    private PeerUrls() {}

    /** May block on a name server, unless the list has the very same URL. */
    public static boolean contains(List<ListenUrl> urls, ListenUrl url) {
        return urls.contains(url)
                || urls.stream()
                        .anyMatch(each -> each.scheme() == url.scheme()
                                && each.port() == url.port()
                                && !Collections.disjoint(resolve(each), resolve(url)));
    }

    private static List<InetAddress> resolve(ListenUrl url) {
        try {
            return List.of(InetAddress.getAllByName(url.host()));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
