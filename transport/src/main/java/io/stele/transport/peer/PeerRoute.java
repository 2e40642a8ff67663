package io.stele.transport.peer;

import io.aeron.exceptions.AeronException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The route to one peer: its address, and a stream of each kind.
 *
 * <p>An open stream keeps trying to connect, so a returning peer is found at once. A stream that stays unanswered is
 * still replaced, because it may never connect: a peer that lacked descriptors or space when it first saw a stream
 * ignores it from then on, and a socket keeps the address that this host had when it was opened.
 */
final class PeerRoute {
    /**
     * Reopens the unconnected streams on a fresh socket. If a stream cannot be opened, it stays as it was and
     * {@link AeronException} is thrown.
     */
    interface Opener {
        void open(PeerStream[] streams, InetSocketAddress address);
    }

    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long SEARCH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The log blames UDP only after so many checks have found TCP open, since a starting member opens its TCP port
     * first.
     */
    private static final int OPEN_COUNT_MIN = 3;

    /** The driver logs each failed attempt, and its log has limited space. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** The longest wait before a stream is replaced. Each attempt allocates buffers, and most silent peers are down. */
    private static final long BACKOFF_NS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** For this long after a challenge, announcements are ignored, so that the listed address can reply. */
    private static final long CONTEST_NS = TimeUnit.SECONDS.toNanos(1);

    private final long memberId;
    private final Opener opener;
    private final PeerStream[] streams;
    private final PeerLinkContext context;
    private final Consumer<Throwable> errors;
    private String label;
    private List<PeerAddress> urls = List.of();
    private List<PeerAddress> announced = List.of();
    private boolean wasContested;
    private long contestedNs;
    private PeerLocator locator;
    private PeerTarget target;
    private boolean wasOpenedAsFallback;
    private String trouble = "";
    private String loggedCause = "";
    private long timeoutNs;
    private long dueNs;
    private long nextSearchNs;
    private long connectedNs;

    /**
     * @param streams by stream kind
     */
    PeerRoute(PeerStream[] streams, Opener opener, PeerLinkContext context, Consumer<Throwable> errors) {
        this.streams = streams;
        this.opener = opener;
        this.context = context;
        this.errors = errors;
        memberId = streams[0].receiver();
        timeoutNs = context.timeoutNs;
    }

    /** Sets the member's name and URLs. If any URL is https, the others are not used. */
    void update(String name, List<PeerAddress> addresses, long nowNs) {
        String id = Long.toHexString(memberId);
        if (!name.isEmpty() || label == null) {
            label = "member " + (name.isEmpty() ? id : name.replaceAll("\\p{Cntrl}", "?") + " (" + id + ")");
        }
        List<PeerAddress> usable = PeerAddress.usable(addresses);
        if (!usable.equals(urls)) {
            urls = usable;
            connectedNs = nowNs;
            locate(List.of(), nowNs);
        }
    }

    /** Adds addresses that the member or the operator reports. The listed URLs still decide about encryption. */
    void onAnnounced(List<PeerAddress> addresses, long nowNs) {
        List<PeerAddress> unlisted = addresses.stream()
                .map(url -> new PeerAddress(url.host(), url.port(), isSecure()))
                .filter(url -> !urls.contains(url))
                .toList();
        boolean isContested = wasContested && nowNs - contestedNs < CONTEST_NS;
        if (!isConnected() && !isContested && !unlisted.equals(announced)) {
            context.info.accept(label + " does not respond at " + PeerAddress.join(urls)
                    + " and is reported to listen on " + PeerAddress.join(addresses));
            locate(unlisted, nowNs);
        }
    }

    /**
     * Two processes claim to be the member. Only the listed address can decide between them: a duplicate that replied
     * from the address it had announced would get the real member stopped.
     */
    void onContested(long nowNs) {
        wasContested = true;
        contestedNs = nowNs;
        if (!announced.isEmpty()) {
            locate(List.of(), nowNs);
        }
    }

    private void locate(List<PeerAddress> unlisted, long nowNs) {
        announced = unlisted;
        List<PeerAddress> all = Stream.concat(urls.stream(), announced.stream()).toList();
        locator = new PeerLocator(all, target, context.isTcpPortOpen, errors);
        followLocator();
        nextSearchNs = nowNs + SEARCH_INTERVAL_NS;
        if (target == null || !announced.isEmpty()) {
            locator.startSearch();
        }
    }

    long memberId() {
        return memberId;
    }

    /** The member as log lines name it. */
    String label() {
        return label;
    }

    boolean isSecure() {
        return urls.get(0).isSecure();
    }

    /** The address in use; null as long as no host name has resolved. */
    PeerTarget target() {
        return target;
    }

    boolean usesAnnouncedAddress() {
        return target != null && announced.contains(target.url());
    }

    boolean leadsTo(InetSocketAddress address) {
        return target != null && target.address().equals(address);
    }

    PeerStream stream(StreamKind streamKind) {
        return streams[streamKind.code()];
    }

    boolean isPublication(long registrationId) {
        return streams[0].isPublication(registrationId) || streams[1].isPublication(registrationId);
    }

    /** The peer has reset a stream; the next tick opens another. */
    void onReset(long registrationId) {
        for (PeerStream stream : streams) {
            if (stream.isPublication(registrationId)) {
                stream.close();
            }
        }
    }

    boolean isConnected() {
        return streams[0].isConnected() && streams[1].isConnected();
    }

    /** Continues sending unfinished frames. Returns the number of pieces sent. */
    int resume() {
        return streams[0].resume() + streams[1].resume();
    }

    /** Follows the member to another address, and reopens streams that failed or got no response. */
    void onTick(long nowNs) {
        for (PeerStream stream : streams) {
            stream.closeIfOutdated();
        }
        if (isConnected()) {
            onConnected(nowNs);
            return;
        }
        if (nowNs - nextSearchNs >= 0) {
            nextSearchNs = nowNs + SEARCH_INTERVAL_NS;
            locator.startSearch();
        }
        followLocator();
        if (nowNs - connectedNs >= SILENCE_NS) {
            logUnreachable(nowNs);
        }
        boolean isClosed = !streams[0].isOpen() || !streams[1].isOpen();
        if (target != null
                && ((isClosed && trouble.isEmpty()) || nowNs - dueNs >= 0 || hasFallenBack() != wasOpenedAsFallback)) {
            open(nowNs);
        }
    }

    private void onConnected(long nowNs) {
        if (!loggedCause.isEmpty()) {
            context.info.accept(label + " is now reachable at " + target.url());
            loggedCause = "";
        }
        locator.onConnected(target);
        connectedNs = nowNs;
        nextSearchNs = nowNs + SEARCH_INTERVAL_NS;
        trouble = "";
        timeoutNs = context.timeoutNs;
        dueNs = nowNs + timeoutNs;
    }

    private void followLocator() {
        PeerTarget found = locator.target();
        if (found == null || !leadsTo(found.address())) {
            close();
            timeoutNs = context.timeoutNs;
        }
        target = found;
    }

    private boolean hasFallenBack() {
        return context.dialer.hasFallenBack(target.address().getAddress());
    }

    private void open(long nowNs) {
        wasOpenedAsFallback = hasFallenBack();
        try {
            opener.open(streams, target.address());
            trouble = "";
            dueNs = nowNs + timeoutNs;
            timeoutNs = Math.min(2 * timeoutNs, BACKOFF_NS_MAX);
        } catch (AeronException e) { // for example no route to the host, which may change
            trouble = "; " + e.getMessage();
            dueNs = nowNs + RETRY_INTERVAL_NS;
        }
    }

    /** Logs once for each outage, and again when its cause changes. */
    private void logUnreachable(long nowNs) {
        int openCount = locator.openCount();
        String cause;
        if (target == null) {
            cause = "its host name does not resolve";
        } else if (openCount == 0 && streams[0].awaitsKeys()) {
            cause = "no response over TCP, which the key exchange needs; it is stopped or cut off by the network";
        } else if (openCount == 0) {
            cause = "no response over UDP or TCP; it is stopped or cut off by the network";
        } else if (openCount >= OPEN_COUNT_MIN && streams[0].awaitsKeys()) {
            cause = "its TCP port is open but the TLS key exchange fails; see both members' logs";
        } else if (openCount >= OPEN_COUNT_MIN) {
            cause = "its TCP port is open but UDP gets no response. Stele replicates over UDP: allow UDP on the peer"
                    + " port in the firewall. If UDP is not blocked, the peer is paused, belongs to another cluster"
                    + " or does not list this member";
        } else {
            return;
        }
        if (!cause.equals(loggedCause)) {
            loggedCause = cause;
            context.log.accept(label + " at " + PeerAddress.join(urls) + " has been unreachable for "
                    + TimeUnit.NANOSECONDS.toSeconds(nowNs - connectedNs) + " s: " + cause + trouble);
        }
    }

    void close() {
        for (PeerStream stream : streams) {
            stream.close();
        }
        trouble = "";
    }
}
