package io.stele.client;

import io.stele.client.internal.Network;
import io.stele.client.internal.Scheduler;
import io.stele.protocol.HostAndPort;
import io.stele.protocol.Secrets;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link SteleClient}. Do not modify them after connecting. */
public final class ClientContext {
    private static final int PORT_DEFAULT = 2379;
    private static final long IN_FLIGHT_BYTES_MAX = 512 << 20;
    private static final int PATIENCE_FACTOR_MAX = 20;
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * Longer than a member lets a handshake wait for its turn. In cluster mode, other members are dialled meanwhile.
     */
    private static final long HANDSHAKE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    private static final long MEMORY_MIN = 1 << 20;
    private static final long MEMORY_MAX = 1L << 40;

    private final List<String> urls = new ArrayList<>();
    final List<Consumer<ConnectionState>> connectionListeners = new ArrayList<>();
    final List<Consumer<ClusterState>> clusterListeners = new ArrayList<>();
    final List<RequestListener> requestListeners = new ArrayList<>();
    final List<RecipeListener> recipeListeners = new ArrayList<>();
    final List<Consumer<Supplier<ClientStatistics>>> statisticsReaders = new ArrayList<>();
    List<Endpoint> endpoints = List.of();
    long connectTimeoutNs = CONNECT_TIMEOUT_NS;
    long requestTimeoutNs = Duration.ofSeconds(10).toNanos();
    int connectionCount = 1;
    int inFlightMax = 1024;
    long inFlightBytesMax = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);
    long memoryMax = Math.min(MEMORY_MAX, Runtime.getRuntime().maxMemory() / 3);
    int threadCount = 1;
    long spinLimitNs = Runtime.getRuntime().availableProcessors() > 1 ? TimeUnit.MICROSECONDS.toNanos(100) : 0;
    boolean useEpoll = true;
    boolean failFast;

    long answerTimeoutNs = Duration.ofMillis(500).toNanos();
    boolean hasAnswerTimeout;
    boolean connectLazily;

    @Nullable
    Supplier<Credentials> credentials;

    @Nullable
    Supplier<String> tokenSupplier;

    @Nullable
    Executor callbackExecutor;

    boolean directCallbacks;

    @Nullable
    RequestTracer tracer;

    @Nullable
    ClientResources resources;

    Scheduler scheduler = new SystemScheduler();

    /** Creates what replaces the sockets, once for requests and once for each watch thread; null for sockets. */
    @Nullable
    Supplier<Network> networks;

    /** Replaces the client's own threads for listeners and for closing; null outside a simulation. */
    @Nullable
    Executor threads;

    private @Nullable ClientTls tls;
    private @Nullable Boolean isCluster;
    private @Nullable Boolean followLeader;
    private @Nullable Boolean spreadReads;
    private boolean isExactlyOnce = true;

    /** A server address. For a Unix domain socket, the host is the path and the port is -1. */
    record Endpoint(String host, int port, boolean isTls) {
        boolean isUnix() {
            return port < 0;
        }

        /** Java 17 keeps the class of the last generated {@code equals} that has run, and with it the class loader. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Endpoint that && host.equals(that.host) && port == that.port && isTls == that.isTls;
        }

        @Override
        public int hashCode() {
            return Objects.hash(host, port, isTls);
        }

        @Override
        public String toString() {
            return isUnix() ? host : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }

        static Endpoint parse(String text, boolean isTlsDefault) {
            if (text.startsWith("unix://") || text.startsWith("unixs://")) {
                String path = text.substring(text.indexOf("//") + 2);
                if (path.isEmpty() || path.indexOf(0) >= 0) {
                    throw new IllegalArgumentException("endpoint \"" + text + "\" has no valid socket path");
                }
                return new Endpoint(path, -1, text.startsWith("unixs"));
            }
            URI uri;
            try {
                uri = URI.create(text.contains("://") ? text : (isTlsDefault ? "https://" : "http://") + text);
            } catch (IllegalArgumentException e) {
                throw notHostAndPort(text); // without the cause, whose message repeats the text
            }
            HostAndPort named = HostAndPort.of(uri);
            boolean isTls = "https".equals(uri.getScheme());
            if (named == null || !(isTls || "http".equals(uri.getScheme()))) {
                throw notHostAndPort(text);
            }
            return new Endpoint(named.host(), named.port() < 0 ? PORT_DEFAULT : named.port(), isTls);
        }

        private static IllegalArgumentException notHostAndPort(String text) {
            return new IllegalArgumentException(
                    "endpoint \"" + Secrets.ofProcess().redact(text) + "\" is not host:port");
        }
    }

    /**
     * Adds comma-separated endpoints: {@code host:port}, or URLs with the scheme {@code http}, {@code https}, {@code
     * unix} or {@code unixs}. jetcd's targets {@code ip:///host:port,host:port}, {@code dns:///host:port} and {@code
     * dns+srv:///name} work too. Default: {@code 127.0.0.1:2379}.
     *
     * <p>{@link SteleClient#connect} looks SRV records up once, and fails without them even if it is lazy. That needs
     * the JDK's module {@code jdk.naming.dns}.
     */
    public ClientContext endpoints(String list) {
        for (String text : list.split(",", -1)) {
            Endpoint.parse(GrpcTargets.name(text.trim()), false);
            urls.add(text.trim());
        }
        return this;
    }

    /** Adds each as by {@link #endpoints(String)}. */
    public ClientContext endpoints(String... list) {
        return endpoints(String.join(",", list));
    }

    /** Adds the URIs, each as by {@link #endpoints(String)}. */
    public ClientContext endpoints(URI... list) {
        return endpoints(List.of(list));
    }

    /** Adds strings or URIs, each as by {@link #endpoints(String)}. */
    public ClientContext endpoints(Iterable<?> list) {
        List<String> texts = new ArrayList<>();
        list.forEach(endpoint -> texts.add(endpoint.toString()));
        return endpoints(String.join(",", texts));
    }

    /**
     * Uses TLS for {@code https://} endpoints and for those without a scheme. The client then ignores plaintext URLs
     * that members advertise. Without this call, {@code https://} endpoints use {@link ClientTls#DEFAULT}.
     */
    public ClientContext tls(ClientTls value) {
        tls = Objects.requireNonNull(value);
        return this;
    }

    /**
     * Logs in as this user on connecting, and again whenever the token is rejected. The credentials may be set
     * before the cluster enables authentication. Without TLS, the password is sent in clear text. Replaces {@link
     * #token}.
     */
    public ClientContext credentials(String name, String secret) {
        Credentials fixed = new Credentials(name, secret);
        return credentials(() -> fixed);
    }

    /**
     * Like {@link #credentials(String, String)}, but calls the supplier for each login, so that a password can rotate.
     * It may block for up to the request timeout.
     */
    public ClientContext credentials(Supplier<Credentials> supplier) {
        credentials = Objects.requireNonNull(supplier);
        tokenSupplier = null;
        return this;
    }

    /**
     * Authenticates with tokens issued elsewhere, such as JWTs. The supplier is called on connecting and whenever
     * its last token is rejected; it may block for up to the request timeout. Replaces {@link #credentials}.
     */
    public ClientContext token(Supplier<String> supplier) {
        tokenSupplier = Objects.requireNonNull(supplier);
        credentials = null;
        return this;
    }

    /**
     * Completes futures and calls lease and connection listeners on this executor. Recipes advance on it too, so it
     * needs a free thread while a callback waits for a recipe. With several threads, callbacks run concurrently and in
     * any order. By default the client runs them one at a time, in the order of the replies.
     */
    public ClientContext callbackExecutor(Executor value) {
        callbackExecutor = Objects.requireNonNull(value);
        return this;
    }

    /**
     * Completes futures and calls stream handlers on the network thread, which saves a thread switch. Callbacks
     * must then never block: they would stall all requests and keep-alives. Default: false.
     */
    public ClientContext directCallbacks(boolean value) {
        directCallbacks = value;
        return this;
    }

    /** Adds a listener that receives every change of the connection state, in order. */
    public ClientContext connectionListener(Consumer<ConnectionState> listener) {
        connectionListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /** Adds a listener that receives every change of {@link SteleClient#clusterState}, in order. */
    public ClientContext clusterListener(Consumer<ClusterState> listener) {
        clusterListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /**
     * Whether {@link SteleClient#connect} returns at once and connects in the background. Requests wait for a
     * connection until their timeout, and then report why there is none. Default: false.
     */
    public ClientContext connectLazily(boolean value) {
        connectLazily = value;
        return this;
    }

    /** Adds a listener that receives the outcome and duration of every request. */
    public ClientContext requestListener(RequestListener listener) {
        requestListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /** Adds a listener, such as a metrics library, that learns of the client's latches and caches. */
    public ClientContext recipeListener(RecipeListener listener) {
        recipeListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /** Adds a reader, such as a metrics library, that is given {@link SteleClient#statistics} on connecting. */
    public ClientContext statisticsReader(Consumer<Supplier<ClientStatistics>> reader) {
        statisticsReaders.add(Objects.requireNonNull(reader));
        return this;
    }

    /** Reports each request as a span, and passes its context on to the server. Default: none. */
    public ClientContext tracer(RequestTracer value) {
        tracer = Objects.requireNonNull(value);
        return this;
    }

    /** Null if no endpoint uses TLS. */
    Dialer.@Nullable Security loadTls() {
        for (Endpoint endpoint : endpoints) {
            if (endpoint.isTls()) {
                return (tls == null ? ClientTls.DEFAULT : tls).load();
            }
        }
        if (tls != null) {
            throw new IllegalArgumentException(
                    "TLS is configured, but all endpoints are plaintext: " + urls + "; use https://");
        }
        return null;
    }

    /**
     * How long an attempt to connect to one endpoint may make no progress. Default: 5 seconds, but in cluster mode a
     * member that has accepted the connection has 15.
     */
    public ClientContext connectTimeout(Duration value) {
        connectTimeoutNs = value.toNanos();
        return this;
    }

    /** The timeout of a request, including retries. For a stream it applies to each chunk. Default: 10 seconds. */
    public ClientContext requestTimeout(Duration value) {
        requestTimeoutNs = value.toNanos();
        return this;
    }

    /** The number of connections for requests. Default: 1, which suits most applications. */
    public ClientContext connectionCount(int value) {
        connectionCount = value;
        return this;
    }

    /**
     * The limit of outstanding requests per connection. It also limits the requests queued while disconnected. See
     * {@link #failFast}. Default: 1024.
     */
    public ClientContext inFlightMax(int value) {
        inFlightMax = value;
        return this;
    }

    /**
     * The limit of the bytes of outstanding requests, which the last one may exceed. A consumer's new reads also wait
     * while its replies of this length wait for their callbacks or to be polled. At most half of {@link #memoryMax}
     * applies. Default: a sixteenth of the heap, and at most 32 MiB.
     *
     * @throws IllegalArgumentException unless it is between 1 byte and 512 MiB
     */
    public ClientContext inFlightBytesMax(long value) {
        if (value < 1 || value > IN_FLIGHT_BYTES_MAX) {
            throw new IllegalArgumentException("inFlightBytesMax must be between 1 and " + IN_FLIGHT_BYTES_MAX);
        }
        inFlightBytesMax = value;
        return this;
    }

    /**
     * The bytes that the client may hold for the application: queued and outstanding requests, replies that wait for
     * their callbacks or to be polled, and the events of polled watches. The reads of a consumer that falls
     * behind wait. Replies to writes, replies that a thread waits for, and a single long reply may exceed it. Default:
     * a third of the heap.
     *
     * @throws IllegalArgumentException unless it is between 1 MiB and 1 TiB
     */
    public ClientContext memoryMax(long value) {
        if (value < MEMORY_MIN || value > MEMORY_MAX) {
            throw new IllegalArgumentException("memoryMax must be between " + MEMORY_MIN + " and " + MEMORY_MAX);
        }
        memoryMax = value;
        return this;
    }

    /**
     * Whether a request beyond {@link #inFlightMax} or {@link #inFlightBytesMax} fails at once with {@code
     * RESOURCE_EXHAUSTED}. Otherwise the calling thread blocks, in order of arrival, until there is capacity. Its
     * timeout does not run while the requests ahead of it succeed. The client's network and callback threads never
     * block; their requests are queued. Default: false.
     *
     * <p>A callback's requests queue up to three quarters of {@link #memoryMax}, and then fail with {@code
     * RESOURCE_EXHAUSTED}. Keep-alives never wait.
     */
    public ClientContext failFast(boolean value) {
        failFast = value;
        return this;
    }

    /**
     * Whether to discover the cluster's members, choose among them and fail over from unresponsive ones. Otherwise
     * the client uses only the given endpoints and stays with one that responds. Default: true if there are several
     * endpoints.
     */
    public ClientContext cluster(boolean value) {
        isCluster = value;
        return this;
    }

    /**
     * In cluster mode, whether requests go straight to the leader, which saves a hop. Otherwise they go to the client's
     * home member, which is chosen at random and does not change with an election. By default, the client follows the
     * leader while it is busy: after a second of steady requests or a burst of a hundred, until up to a minute after it
     * has slowed down.
     */
    public ClientContext followLeader(boolean value) {
        followLeader = value;
        return this;
    }

    /**
     * Whether a client that follows the leader connects to all members for its gets of single keys. A linearizable get
     * then takes one round trip, and a near member may serve a serializable one. Otherwise only the leader takes part.
     * Default: true. Setting it to true also implies {@link #followLeader}, unless that is set.
     *
     * <p>No follower can fail a get: without their answers it takes two round trips, as ranges and transactions with
     * comparisons do. A serializable get goes to a member that is clearly nearer than the leader, while that member
     * keeps up and has the client's revision.
     */
    public ClientContext spreadReads(boolean value) {
        spreadReads = value;
        return this;
    }

    /**
     * Whether the cluster deduplicates this client's writes, so that a write whose reply was lost can be retried and is
     * still applied once. A write that has failed with {@link UnknownOutcomeException} is then never applied after a
     * write that the client starts later. Recipes do not depend on this. Default: true.
     */
    public ClientContext exactlyOnce(boolean value) {
        isExactlyOnce = value;
        return this;
    }

    /**
     * How long a member may be unresponsive before the client fails over or, outside cluster mode, tries a second
     * connection to it. Default: 500 ms, but a client that does not follow the leader waits until a request has used a
     * third of its timeout.
     *
     * <p>A client that has left its home member returns within about a minute after that member works again.
     */
    public ClientContext answerTimeout(Duration value) {
        answerTimeoutNs = value.toNanos();
        hasAnswerTimeout = true;
        return this;
    }

    /** The threads are shared with those of other clients for the same purpose, unless that is null. */
    Connector newConnector(DialerContext sockets, @Nullable String purpose, Consumer<Throwable> onFailure) {
        if (networks != null) {
            return new NetworkConnector(networks.get(), scheduler);
        }
        sockets.useEpoll(useEpoll)
                .loadsNativeCode(tls != null && tls.isNative())
                .replyWaitNs(spinLimitNs)
                .connectTimeoutNs(connectTimeoutNs)
                .handshakeTimeoutNs(
                        connectTimeoutNs == CONNECT_TIMEOUT_NS && isCluster() ? HANDSHAKE_TIMEOUT_NS : connectTimeoutNs)
                .onFailure(onFailure);
        Dialer dialer = resources == null || purpose == null
                ? new Dialer(sockets)
                : resources.newDialer(purpose, useEpoll, sockets);
        return new SocketConnector(dialer, this, tls, onFailure);
    }

    boolean isCluster() {
        return isCluster != null && isCluster;
    }

    boolean spreadsReads() {
        return spreadReads == null || spreadReads;
    }

    boolean alwaysFollowsLeader() {
        return followLeader == null ? spreadReads != null && spreadReads : followLeader;
    }

    boolean followsLeaderWhileBusy() {
        return followLeader == null && !alwaysFollowsLeader();
    }

    /** How long a request with this timeout waits for a light client's member, before another one is tried. */
    long patienceNs(long timeoutNs) {
        long thirdNs = timeoutNs / 3;
        return thirdNs / PATIENCE_FACTOR_MAX > answerTimeoutNs ? PATIENCE_FACTOR_MAX * answerTimeoutNs : thirdNs;
    }

    boolean isExactlyOnce() {
        return isExactlyOnce;
    }

    /**
     * How long a network thread may spin for the reply to a lone request, which saves a wake-up. It spins only while
     * such replies come within this time. With zero it always sleeps. Default: 100 µs, and zero on one core.
     */
    public ClientContext spinLimit(Duration value) {
        spinLimitNs = value.isZero() ? 0 : CallOptions.checkedNanos(value);
        return this;
    }

    /**
     * Runs the client on threads that it shares with other clients. It uses {@link #threadCount} of them, and they
     * never spin. Closing the client leaves them to the others. Default: threads of its own.
     */
    public ClientContext resources(ClientResources value) {
        resources = Objects.requireNonNull(value);
        return this;
    }

    /** The number of network threads. Default: 1. */
    public ClientContext threadCount(int value) {
        threadCount = value;
        return this;
    }

    /**
     * Whether to use Linux epoll instead of the JDK's selector, on Java 23 and older, or with {@link
     * ClientTls#withNativeProvider}. Default: true.
     */
    public ClientContext useEpoll(boolean value) {
        useEpoll = value;
        return this;
    }

    void conclude() {
        if (resources != null) {
            resources.requireOpen();
        }
        if (urls.isEmpty()) {
            endpoints("127.0.0.1:" + PORT_DEFAULT);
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
}
