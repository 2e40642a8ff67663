package io.stele.transport.peer;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The incoming streams: a subscription for each stream kind on each listen address.
 *
 * <p>A wildcard UDP socket replies from the address that the routing table prefers. If that is not the advertised
 * address, the sender's connected socket or a firewall drops the reply. So each advertised address that this host has
 * gets a socket of its own beside the wildcard.
 */
final class PeerListeners {
    private static final long REFRESH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private record Listener(StreamKind streamKind, Subscription subscription) {}

    private final List<PeerAddress> urls;
    private final IncomingStreams streams;
    private final Consumer<Image> newImages;
    private final Consumer<Throwable> errors;
    private final BackgroundTask resolver;
    private final List<Listener> listeners = new ArrayList<>();
    private final Set<InetSocketAddress> bound = new HashSet<>();
    private final Set<Integer> wildcardPorts = new HashSet<>();
    private final Set<PeerAddress> advertised = new HashSet<>();
    private final AtomicReference<List<PeerTarget>> resolved = new AtomicReference<>();
    private volatile boolean needsRefresh;
    private long nextRefreshNs;
    private Aeron aeron;

    PeerListeners(
            List<PeerAddress> urls, IncomingStreams streams, Consumer<Image> newImages, Consumer<Throwable> errors) {
        this.urls = urls;
        this.streams = streams;
        this.newImages = newImages;
        this.errors = errors;
        resolver = new BackgroundTask("stele-resolve", errors);
    }

    void advertise(List<PeerAddress> addresses) {
        if (advertised.addAll(addresses)) {
            refreshSoon();
        }
    }

    /** Any thread. An advertised name may have moved, or a floating address may have come to this host. */
    void refreshSoon() {
        needsRefresh = true;
    }

    void open(Aeron client, long nowNs) throws UnknownHostException {
        if (urls.isEmpty()) {
            throw new AeronException("--listen-peer-urls has no fixed port");
        }
        aeron = client;
        for (PeerAddress url : urls) {
            InetAddress ip = InetAddress.getByName(url.host());
            if (!ip.isAnyLocalAddress() || wildcardPorts.add(url.port())) {
                bind(new InetSocketAddress(ip, url.port()));
            }
        }
        bindAdvertised(PeerTarget.literals(List.copyOf(advertised)));
        nextRefreshNs = nowNs;
        refreshSoon();
        onTick(nowNs);
    }

    void onTick(long nowNs) {
        List<PeerTarget> targets = resolved.getAndSet(null);
        if (targets != null) {
            bindAdvertised(targets);
        }
        if (needsRefresh && !wildcardPorts.isEmpty() && nowNs - nextRefreshNs >= 0 && !resolver.isRunning()) {
            needsRefresh = false;
            nextRefreshNs = nowNs + REFRESH_INTERVAL_NS;
            List<PeerAddress> addresses = List.copyOf(advertised);
            resolver.start(() -> resolved.set(PeerTarget.resolve(addresses)));
        }
    }

    private void bindAdvertised(List<PeerTarget> targets) {
        for (PeerTarget target : targets) {
            InetSocketAddress address = target.address();
            if (wildcardPorts.contains(address.getPort()) && isLocal(address.getAddress())) {
                try {
                    bind(address);
                } catch (AeronException e) { // the wildcard still receives
                    errors.accept(e);
                }
            }
        }
    }

    private static boolean isLocal(InetAddress ip) {
        try (DatagramSocket socket = new DatagramSocket(0, ip)) {
            return !socket.getLocalAddress().isAnyLocalAddress();
        } catch (IOException e) {
            return false;
        }
    }

    private void bind(InetSocketAddress address) {
        if (bound.contains(address)) {
            return;
        }
        String channel = PeerDriver.channel(address).build();
        for (StreamKind streamKind : StreamKind.values()) {
            Subscription subscription = aeron.addSubscription(
                    channel, PeerDriver.streamId(streamKind), this::onAvailable, streams::onUnavailable);
            listeners.add(
                    streamKind == StreamKind.URGENT ? 0 : listeners.size(), new Listener(streamKind, subscription));
        }
        bound.add(address);
    }

    private void onAvailable(Image image) {
        streams.onAvailable(image, aeron.countersReader());
        newImages.accept(image);
    }

    /** Polls the stream kinds up to {@code last}, URGENT first. */
    int poll(StreamKind last, int limit) {
        int workCount = 0;
        for (int i = 0; i < listeners.size(); i++) {
            Listener listener = listeners.get(i);
            if (listener.streamKind.code() <= last.code()) {
                workCount += listener.subscription.poll(streams, limit);
            }
        }
        return workCount;
    }

    boolean hasStream(long memberId, StreamKind streamKind, PeerSessions sessions) {
        for (int i = 0; i < listeners.size(); i++) {
            Subscription subscription = listeners.get(i).subscription;
            for (int image = 0; image < subscription.imageCount(); image++) {
                if (sessions.isFrom(
                        memberId, streamKind, subscription.imageAtIndex(image).sessionId())) {
                    return true;
                }
            }
        }
        return false;
    }

    void onDriverClosed() {
        streams.clear();
        listeners.clear();
        bound.clear();
        wildcardPorts.clear();
    }
}
