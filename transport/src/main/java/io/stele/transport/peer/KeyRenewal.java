package io.stele.transport.peer;

import io.stele.transport.tls.TlsFailures;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;

/** Dials one member whenever new keys are needed, with backoff, and logs the state of the pair's encryption. */
final class KeyRenewal {
    /** Short, because the member may have moved. Allows for one lost SYN. */
    private static final int CONNECT_TIMEOUT_MS = 2_500;
    /**
     * Longer than the listener's own limit for a handshake. An overloaded peer works through abandoned handshakes too,
     * so giving up sooner would only lengthen its queue.
     */
    private static final int READ_TIMEOUT_MS = 15_000;

    private static final long RETRY_NS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_NS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** Earlier failures are normal while a peer starts or stops. */
    private static final long FAILURE_QUIET_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long PLAINTEXT_QUIET_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    private final PeerRoute route;
    private final PeerKeys keys;
    private final KeyExchange exchange;
    private final PeerLinkContext context;
    private final BackgroundTask task;
    private volatile String failure;
    private volatile boolean isPortClosed;
    private boolean wasConnected;
    private boolean isRenewing;
    private long retryNs;
    private long nextAttemptNs;
    private long nextWarningNs;
    private long plaintextSinceNs;
    private boolean hasLoggedPlaintext;
    private boolean hasLoggedEncrypted;

    KeyRenewal(PeerRoute route, PeerKeys keys, KeyExchange exchange, PeerLinkContext context) {
        this.route = route;
        this.keys = keys;
        this.exchange = exchange;
        this.context = context;
        task = new BackgroundTask("stele-key-exchange", e -> failure = e.toString());
        plaintextSinceNs = context.clock.nanoTime();
    }

    /** Does not wait for the streams: authenticated ones cannot connect before there are keys. */
    void onTick(long nowNs) {
        // Read before the keys, because a finished task has already added its own.
        boolean isDialling = task.isRunning();
        keys.update(nowNs);
        keys.onConnection(route.isConnected(), nowNs);
        isRenewing &= wasConnected || !route.isConnected(); // the peer has come up: no more backoff
        wasConnected = route.isConnected();
        if (route.target() == null || !keys.needsExchange(nowNs)) {
            isRenewing = false;
            logState(nowNs);
            return;
        }
        if (!isRenewing) {
            isRenewing = true;
            failure = null;
            retryNs = RETRY_NS_MIN;
            nextAttemptNs = nowNs;
            nextWarningNs = nowNs + FAILURE_QUIET_NS;
        }
        if (isPortClosed && !route.isConnected()) { // the route logs that the peer is unreachable
            nextWarningNs = nowNs + FAILURE_QUIET_NS;
        } else if (!isDialling && failure != null && nowNs - nextWarningNs >= 0) {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            logFailure(nowNs);
        }
        if (isDialling) {
            nextAttemptNs = nowNs + retryNs; // the pause begins when the attempt has ended
        } else if (nowNs - nextAttemptNs >= 0) {
            nextAttemptNs = nowNs + retryNs;
            retryNs = Math.min(2 * retryNs, RETRY_NS_MAX);
            PeerTarget target = route.target();
            task.start(() -> dial(target));
        }
    }

    private void dial(PeerTarget target) {
        try (SSLSocket socket = context.dialer.connectTls(target, CONNECT_TIMEOUT_MS, READ_TIMEOUT_MS)) {
            isPortClosed = false;
            exchange.request(socket, route.memberId(), keys);
            failure = null;
        } catch (IOException e) {
            isPortClosed = e instanceof SocketException || e instanceof SocketTimeoutException;
            failure = TlsFailures.describe(e);
        }
    }

    private void logFailure(long nowNs) {
        SessionKeys current = keys.forSending();
        String consequence = current == null
                ? "replication with it needs a successful exchange"
                : "the current keys expire in "
                        + TimeUnit.NANOSECONDS.toMinutes(SessionKeys.AGE_NS_MAX - current.ageNs(nowNs)) + " min";
        context.log.accept("TLS key exchange with " + route.label() + " at "
                + route.target().url() + " failed: " + failure + "; " + consequence + "; retrying");
        hasLoggedEncrypted = false;
    }

    private void logState(long nowNs) {
        boolean isEncrypted = keys.forSending() != null;
        if (isEncrypted && !hasLoggedEncrypted && route.isConnected()) {
            hasLoggedEncrypted = true;
            hasLoggedPlaintext = false;
            context.info.accept("traffic with " + route.label() + " is encrypted (AES-256-GCM)");
        }
        if (isEncrypted || !route.isConnected() || !keys.allowsPlaintext() || !context.dialer.hasCertificate()) {
            plaintextSinceNs = nowNs;
        } else if (!hasLoggedPlaintext && nowNs - plaintextSinceNs >= PLAINTEXT_QUIET_NS) {
            hasLoggedPlaintext = true;
            hasLoggedEncrypted = false;
            context.log.accept("traffic with " + route.label() + " is not encrypted because its peer URL is http://;"
                    + " restart it with an https:// peer URL, then run 'stelectl member update'");
        }
    }
}
