package io.stele.transport.peer;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Chooses the address at which to look for a member that is not connected. It resolves all the member's URLs in the
 * background and takes the next address whose TCP port is open, which also tells blocked UDP from a stopped member.
 */
final class PeerLocator {
    private final List<PeerAddress> urls;
    private final Predicate<InetSocketAddress> isTcpPortOpen;
    private final BackgroundTask task;
    private final AtomicInteger openCount = new AtomicInteger();
    private volatile PeerTarget target;

    /** @param previous the address in use, or null; it is kept if its host and port are still among the URLs */
    PeerLocator(
            List<PeerAddress> urls,
            PeerTarget previous,
            Predicate<InetSocketAddress> isTcpPortOpen,
            Consumer<Throwable> errors) {
        this.urls = urls;
        this.isTcpPortOpen = isTcpPortOpen;
        task = new BackgroundTask("stele-resolve", errors);
        target = urls.stream()
                .filter(url -> previous != null
                        && url.host().equals(previous.url().host())
                        && url.port() == previous.url().port())
                .map(url -> new PeerTarget(url, previous.address()))
                .findFirst()
                .or(() -> PeerTarget.literals(urls).stream().findFirst())
                .orElse(null);
    }

    /** Null as long as no host name has resolved. */
    PeerTarget target() {
        return target;
    }

    /** How many searches in a row have found an open TCP port. */
    int openCount() {
        return openCount.get();
    }

    void onConnected(PeerTarget working) {
        target = working;
        openCount.set(0);
    }

    void startSearch() {
        task.start(this::search);
    }

    void search() {
        List<PeerTarget> targets = PeerTarget.resolve(urls);
        int current = target == null ? -1 : targets.indexOf(target);
        if (current < 0 && !targets.isEmpty()) {
            target = targets.get(0);
        }
        for (int i = 1; i <= targets.size(); i++) {
            PeerTarget next = targets.get((current + i) % targets.size());
            if (isTcpPortOpen.test(next.address())) {
                target = next;
                openCount.incrementAndGet();
                return;
            }
        }
        openCount.set(0);
    }
}
