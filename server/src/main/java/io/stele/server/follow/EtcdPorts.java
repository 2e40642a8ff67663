package io.stele.server.follow;

import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Tells whether all of etcd's members have stopped. The peer ports count too: a member that is stopping closes its
 * client ports first, and answers keep-alives on the open connections for seconds. It closes its peer port last.
 */
final class EtcdPorts {
    private static final int TIMEOUT_MS = 500;

    final List<ListenUrl> urls;

    /** A member's loopback or wildcard URL names another host, unless etcd is reached at such a URL. */
    EtcdPorts(List<String> endpoints, List<String> memberUrls) {
        List<ListenUrl> given = parse(endpoints);
        boolean isLocal = given.stream().anyMatch(EtcdPorts::namesThisHost);
        urls = Stream.concat(given.stream(), parse(memberUrls).stream().filter(url -> isLocal || !namesThisHost(url)))
                .distinct()
                .toList();
    }

    private static boolean namesThisHost(ListenUrl url) {
        InetAddress address = url.address().getAddress();
        return address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress());
    }

    private static List<ListenUrl> parse(List<String> urls) {
        return urls.stream()
                .filter(url -> url.matches("https?:.*"))
                .map(url -> ListenUrl.parse("a URL of etcd", url))
                .toList();
    }

    /**
     * The URLs at which a member may still run.
     *
     * @param trustsSilence whether the operator has vouched for the members whose hosts do not answer. Otherwise they
     *     may only be cut off from this one
     */
    List<ListenUrl> running(boolean trustsSilence) {
        List<CompletableFuture<ListenUrl>> probes = urls.stream()
                .map(url -> CompletableFuture.supplyAsync(
                        () -> mayRun(url, trustsSilence) ? url : null, probe -> new Thread(probe).start()))
                .toList();
        return probes.stream()
                .map(CompletableFuture::join)
                .filter(url -> url != null)
                .toList();
    }

    private static boolean mayRun(ListenUrl url, boolean trustsSilence) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.host(), url.port()), TIMEOUT_MS);
            return true;
        } catch (ConnectException refused) {
            return false;
        } catch (IOException silence) {
            return !trustsSilence;
        }
    }
}
