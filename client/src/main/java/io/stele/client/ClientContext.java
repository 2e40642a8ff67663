package io.stele.client;

import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.settings.ClientSettings;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The settings of a {@link SteleClient}. Do not modify them after connecting. */
public final class ClientContext {
    private static final long IN_FLIGHT_BYTES_MAX = 512 << 20;

    private static final long MEMORY_MIN = 1 << 20;

    final ClientSettings settings = new ClientSettings();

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
            settings.addEndpoint(text.trim());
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
        settings.tls = value.setup;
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
        settings.credentials = Objects.requireNonNull(supplier);
        settings.tokenSupplier = null;
        return this;
    }

    /**
     * Authenticates with tokens issued elsewhere, such as JWTs. The supplier is called on connecting and whenever
     * its last token is rejected; it may block for up to the request timeout. Replaces {@link #credentials}.
     */
    public ClientContext token(Supplier<String> supplier) {
        settings.tokenSupplier = Objects.requireNonNull(supplier);
        settings.credentials = null;
        return this;
    }

    /**
     * Completes futures and calls lease and connection listeners on this executor. Recipes advance on it too, so it
     * needs a free thread while a callback waits for a recipe. With several threads, callbacks run concurrently and in
     * any order. By default the client runs them one at a time, in the order of the replies.
     */
    public ClientContext callbackExecutor(Executor value) {
        settings.callbackExecutor = Objects.requireNonNull(value);
        return this;
    }

    /**
     * Completes futures and calls stream handlers on the network thread, which saves a thread switch. Callbacks
     * must then never block: they would stall all requests and keep-alives. Default: false.
     */
    public ClientContext directCallbacks(boolean value) {
        settings.directCallbacks = value;
        return this;
    }

    /** Adds a listener that receives every change of the connection state, in order. */
    public ClientContext connectionListener(Consumer<ConnectionState> listener) {
        settings.connectionListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /** Adds a listener that receives every change of {@link SteleClient#clusterState}, in order. */
    public ClientContext clusterListener(Consumer<ClusterState> listener) {
        settings.clusterListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /**
     * Whether {@link SteleClient#connect} returns at once and connects in the background. Requests wait for a
     * connection until their timeout, and then report why there is none. Default: false.
     */
    public ClientContext connectLazily(boolean value) {
        settings.connectLazily = value;
        return this;
    }

    /** Adds a listener that receives the outcome and duration of every request. */
    public ClientContext requestListener(RequestListener listener) {
        settings.requestListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /** Adds a listener, such as a metrics library, that learns of the client's latches and caches. */
    public ClientContext recipeListener(RecipeListener listener) {
        settings.recipeListeners.add(Objects.requireNonNull(listener));
        return this;
    }

    /** Adds a reader, such as a metrics library, that is given {@link SteleClient#statistics} on connecting. */
    public ClientContext statisticsReader(Consumer<Supplier<ClientStatistics>> reader) {
        settings.statisticsReaders.add(Objects.requireNonNull(reader));
        return this;
    }

    /** Reports each request as a span, and passes its context on to the server. Default: none. */
    public ClientContext tracer(RequestTracer value) {
        settings.tracer = Objects.requireNonNull(value);
        return this;
    }

    /**
     * How long an attempt to connect to one endpoint may make no progress. Default: 5 seconds, but in cluster mode a
     * member that has accepted the connection has 15.
     */
    public ClientContext connectTimeout(Duration value) {
        settings.connectTimeoutNs = value.toNanos();
        return this;
    }

    /** The timeout of a request, including retries. For a stream it applies to each chunk. Default: 10 seconds. */
    public ClientContext requestTimeout(Duration value) {
        settings.requestTimeoutNs = value.toNanos();
        return this;
    }

    /** The number of connections for requests. Default: 1, which suits most applications. */
    public ClientContext connectionCount(int value) {
        settings.connectionCount = value;
        return this;
    }

    /**
     * The limit of outstanding requests per connection. It also limits the requests queued while disconnected. See
     * {@link #failFast}. Default: 1024.
     */
    public ClientContext inFlightMax(int value) {
        settings.inFlightMax = value;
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
        settings.inFlightBytesMax = value;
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
        if (value < MEMORY_MIN || value > ClientSettings.MEMORY_MAX) {
            throw new IllegalArgumentException(
                    "memoryMax must be between " + MEMORY_MIN + " and " + ClientSettings.MEMORY_MAX);
        }
        settings.memoryMax = value;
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
        settings.failFast = value;
        return this;
    }

    /**
     * Whether to discover the cluster's members, choose among them and fail over from unresponsive ones. Otherwise
     * the client uses only the given endpoints and stays with one that responds. Default: true if there are several
     * endpoints.
     */
    public ClientContext cluster(boolean value) {
        settings.isCluster = value;
        return this;
    }

    /**
     * In cluster mode, whether requests go straight to the leader, which saves a hop. Otherwise they go to the client's
     * home member, which is chosen at random and does not change with an election. By default, the client follows the
     * leader while it is busy: after a second of steady requests or a burst of a hundred, until up to a minute after it
     * has slowed down.
     */
    public ClientContext followLeader(boolean value) {
        settings.followLeader = value;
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
        settings.spreadReads = value;
        return this;
    }

    /**
     * Whether the cluster deduplicates this client's writes, so that a write whose reply was lost can be retried and is
     * still applied once. A write that has failed with {@link UnknownOutcomeException} is then never applied after a
     * write that the client starts later. Recipes do not depend on this. Default: true.
     */
    public ClientContext exactlyOnce(boolean value) {
        settings.isExactlyOnce = value;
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
        settings.answerTimeoutNs = value.toNanos();
        settings.hasAnswerTimeout = true;
        return this;
    }

    /**
     * How long a network thread may spin for the reply to a lone request, which saves a wake-up. It spins only while
     * such replies come within this time. With zero it always sleeps. Default: 100 µs, and zero on one core.
     */
    public ClientContext spinLimit(Duration value) {
        settings.spinLimitNs = value.isZero() ? 0 : CallOptions.checkedNanos(value);
        return this;
    }

    /**
     * Runs the client on threads that it shares with other clients. It uses {@link #threadCount} of them, and they
     * never spin. Closing the client leaves them to the others. Default: threads of its own.
     */
    public ClientContext resources(ClientResources value) {
        settings.sharedThreads = value.threads;
        return this;
    }

    /** The number of network threads. Default: 1. */
    public ClientContext threadCount(int value) {
        settings.threadCount = value;
        return this;
    }

    /**
     * Whether to use Linux epoll instead of the JDK's selector, on Java 23 and older, or with {@link
     * ClientTls#withNativeProvider}. Default: true.
     */
    public ClientContext useEpoll(boolean value) {
        settings.useEpoll = value;
        return this;
    }
}
