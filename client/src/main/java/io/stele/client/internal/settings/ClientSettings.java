package io.stele.client.internal.settings;

import io.stele.client.ClientStatistics;
import io.stele.client.ClusterState;
import io.stele.client.ConnectionState;
import io.stele.client.Credentials;
import io.stele.client.RecipeListener;
import io.stele.client.RequestListener;
import io.stele.client.RequestTracer;
import io.stele.client.internal.Network;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.SystemScheduler;
import io.stele.transport.dial.Dialer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values that an application has set on its {@code ClientContext}, which describes each of them. */
public final class ClientSettings {
    public static final long MEMORY_MAX = 1L << 40;
    private static final int PATIENCE_FACTOR_MAX = 20;
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * Longer than a member lets a handshake wait for its turn. In cluster mode, other members are dialled meanwhile.
     */
    private static final long HANDSHAKE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    private final List<String> urls = new ArrayList<>();
    public final List<Consumer<ConnectionState>> connectionListeners = new ArrayList<>();
    public final List<Consumer<ClusterState>> clusterListeners = new ArrayList<>();
    public final List<RequestListener> requestListeners = new ArrayList<>();
    public final List<RecipeListener> recipeListeners = new ArrayList<>();
    public final List<Consumer<Supplier<ClientStatistics>>> statisticsReaders = new ArrayList<>();
    public List<Endpoint> endpoints = List.of();
    public long connectTimeoutNs = CONNECT_TIMEOUT_NS;
    public long requestTimeoutNs = Duration.ofSeconds(10).toNanos();
    public int connectionCount = 1;
    public int inFlightMax = 1024;
    public long inFlightBytesMax = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);
    public long memoryMax = Math.min(MEMORY_MAX, Runtime.getRuntime().maxMemory() / 3);
    public int threadCount = 1;
    public long spinLimitNs = Runtime.getRuntime().availableProcessors() > 1 ? TimeUnit.MICROSECONDS.toNanos(100) : 0;
    public boolean useEpoll = true;
    public boolean failFast;

    public long answerTimeoutNs = Duration.ofMillis(500).toNanos();
    public boolean hasAnswerTimeout;
    public boolean connectLazily;

    public @Nullable Supplier<Credentials> credentials;

    public @Nullable Supplier<String> tokenSupplier;

    public @Nullable Executor callbackExecutor;

    public boolean directCallbacks;

    public @Nullable RequestTracer tracer;

    public @Nullable SharedThreads sharedThreads;

    public Scheduler scheduler = new SystemScheduler();

    /** Creates what replaces the sockets, once for requests and once for each watch thread; null for sockets. */
    public @Nullable Supplier<Network> networks;

    /** Replaces the client's own threads for listeners and for closing; null outside a simulation. */
    public @Nullable Executor threads;

    public @Nullable TlsSetup tls;

    public @Nullable Boolean isCluster;

    public @Nullable Boolean followLeader;

    public @Nullable Boolean spreadReads;

    public boolean isExactlyOnce = true;

    /** Throws {@link IllegalArgumentException} unless the text is an endpoint or one of jetcd's targets. */
    public void addEndpoint(String text) {
        Endpoint.parse(GrpcTargets.name(text), false);
        urls.add(text);
    }

    /** Checks the settings, and derives those that depend on others. */
    public void conclude() {
        if (sharedThreads != null) {
            sharedThreads.requireOpen();
        }
        if (urls.isEmpty()) {
            addEndpoint("127.0.0.1:" + Endpoint.PORT_DEFAULT);
        }
        boolean isTlsDefault = tls != null || urls.stream().anyMatch(url -> url.startsWith("https://"));
        endpoints = urls.stream()
                .flatMap(url -> GrpcTargets.endpoints(url).stream())
                .map(url -> Endpoint.parse(url, isTlsDefault))
                .toList();

        if (isCluster == null) {
            isCluster = endpoints.size() > 1;
        }
        if (connectionCount < 1 || inFlightMax < 1 || inFlightMax > 32 * 1024 || threadCount < 1) {
            throw new IllegalArgumentException(
                    "connectionCount and threadCount must be at least 1, and inFlightMax between 1 and 32768");
        }
        if (connectTimeoutNs <= 0 || requestTimeoutNs <= 0 || answerTimeoutNs <= 0) {
            throw new IllegalArgumentException("timeouts must be positive");
        }
    }

    /** Null if no endpoint uses TLS. */
    public Dialer.@Nullable Security loadTls() {
        for (Endpoint endpoint : endpoints) {
            if (endpoint.isTls()) {
                return tlsOrDefault().load();
            }
        }
        if (tls != null) {
            throw new IllegalArgumentException(
                    "TLS is configured, but all endpoints are plaintext: " + urls + "; use https://");
        }
        return null;
    }

    public boolean isCluster() {
        return isCluster != null && isCluster;
    }

    public boolean spreadsReads() {
        return spreadReads == null || spreadReads;
    }

    public boolean alwaysFollowsLeader() {
        return followLeader == null ? spreadReads != null && spreadReads : followLeader;
    }

    public boolean followsLeaderWhileBusy() {
        return followLeader == null && !alwaysFollowsLeader();
    }

    /** How long a request with this timeout waits for a light client's member, before another one is tried. */
    public long patienceNs(long timeoutNs) {
        long thirdNs = timeoutNs / 3;
        return thirdNs / PATIENCE_FACTOR_MAX > answerTimeoutNs ? PATIENCE_FACTOR_MAX * answerTimeoutNs : thirdNs;
    }

    public boolean isExactlyOnce() {
        return isExactlyOnce;
    }

    public TlsSetup tlsOrDefault() {
        return tls == null ? TlsSetup.DEFAULT : tls;
    }

    public long handshakeTimeoutNs() {
        return connectTimeoutNs == CONNECT_TIMEOUT_NS && isCluster() ? HANDSHAKE_TIMEOUT_NS : connectTimeoutNs;
    }
}
