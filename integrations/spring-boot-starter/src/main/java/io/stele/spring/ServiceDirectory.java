package io.stele.spring;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClusterState;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchEvent;
import io.stele.client.recipes.PrefixCache;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Answers Spring Cloud's discovery clients. One cache follows all services. Once that is loaded,
 * requests are local and get the last known instances during an outage. Changes are announced by a {@link
 * HeartbeatEvent}, on which a gateway reloads its routes.
 *
 * <p>If the user may read only some services, each of those gets a watch of its own, and the list of services has only
 * those that the application has looked up. A key whose value is not an HTTP or HTTPS address is left out, with a
 * warning.
 */
final class ServiceDirectory implements SmartInitializingSingleton, AutoCloseable {
    private static final Log LOG = LogFactory.getLog(ServiceDirectory.class);

    /** A gateway may take service names from its requests. Further services are read from the cluster each time. */
    private static final int SINGLES_MAX = 1000;

    /** The health check lists the services, and must not wait long for a cluster that has never answered. */
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(1);

    /** A parsed pair. The service is empty if the key names no instance, and the instance if the value is invalid. */
    private record Listed(String service, Optional<ServiceInstance> instance) {}

    /** A cache keeps its decoded values only while one and the same decoder is in use. */
    private final Function<KeyValue, Listed> decoder = this::decode;

    private final SteleClient client;
    private final String prefix;
    private final ApplicationEventPublisher events;

    /** The caches of single services. They serve a user who may not read the whole prefix. */
    private final Map<String, PrefixCache> singles = new ConcurrentHashMap<>();

    /** Its thread ends when it is idle, so it needs no closing. */
    private final Executor announcer =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "stele-discovery");
                thread.setDaemon(true);
                return thread;
            });

    private volatile PrefixCache all;
    private volatile boolean isListingDenied;
    private long changeCount;
    private long announcedCount;
    private boolean isAnnouncing;
    private boolean isStarted;
    private boolean isClosed;

    ServiceDirectory(SteleClient client, String prefix, ApplicationEventPublisher events) {
        this.client = client;
        this.prefix = prefix;
        this.events = events;
    }

    /** Whether requests return without waiting for the cluster. */
    boolean isLoaded() {
        return isLoaded(all);
    }

    private static boolean isLoaded(PrefixCache cache) {
        return cache != null && cache.revision() > 0;
    }

    /** Whether the instances of this service are known without asking the cluster. */
    boolean isLoaded(String service) {
        return isLoaded() || isLoaded(singles.get(prefix + service + "/"));
    }

    List<ServiceInstance> instances(String service) {
        Bytes folder = Bytes.of(prefix + service + "/");
        Collection<Listed> entries = cached(folder)
                .map(known -> known.subMap(folder, folder.prefixEnd()).values())
                .orElseGet(() -> client.blocking().get(folder, GetOptions.DEFAULT.withPrefix()).pairs().stream()
                        .map(decoder)
                        .toList());
        return entries.stream()
                .filter(entry -> service.equals(entry.service) && entry.instance.isPresent())
                .map(entry -> entry.instance.orElseThrow())
                .toList();
    }

    List<String> services() {
        follow();
        return entriesOf(all)
                .map(ServiceDirectory::servicesOf)
                .orElseGet(this::listServices)
                .filter(service -> !service.isEmpty())
                .distinct()
                .toList();
    }

    /** A user who may not read the whole prefix gets the services that the application has looked up. */
    private Stream<String> listServices() {
        if (!isListingDenied) {
            try {
                GetOptions keys = GetOptions.DEFAULT.withPrefix().withKeysOnly();
                return BlockingClient.await(listing().get(Bytes.of(prefix), keys)).pairs().stream()
                        .map(this::serviceOf);
            } catch (SteleException e) {
                if (e.status() != SteleException.Status.PERMISSION_DENIED) {
                    throw e;
                }
                isListingDenied = true; // the cache of all services notices a later grant
                LOG.info("the user may not read all of " + prefix + "; only services that were looked up are listed");
            }
        }
        return entriesOfSingles().stream().flatMap(ServiceDirectory::servicesOf).sorted();
    }

    private synchronized List<NavigableMap<Bytes, Listed>> entriesOfSingles() {
        return singles.values().stream()
                .flatMap(single -> entriesOf(single).stream())
                .toList();
    }

    private static Stream<String> servicesOf(Map<Bytes, Listed> entries) {
        return entries.values().stream().map(Listed::service);
    }

    /** Never waits, because the caller may be an event loop. */
    private Optional<NavigableMap<Bytes, Listed>> entriesOf(PrefixCache cache) {
        return isLoaded(cache) ? Optional.of(cache.decodedBy(decoder).peek()) : Optional.empty();
    }

    private KvClient listing() {
        return client.clusterState() == ClusterState.CONNECTED
                ? client.kv()
                : client.kv().withTimeout(LISTING_TIMEOUT);
    }

    @Override
    public synchronized void afterSingletonsInstantiated() {
        isStarted = true;
        follow();
        announceLater();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeSingles();
        if (all != null) {
            all.close();
            all = null;
        }
    }

    private synchronized void follow() {
        if (all == null && !isClosed) {
            all = PrefixCache.start(client, prefix, this::onChange);
        }
    }

    private Optional<NavigableMap<Bytes, Listed>> cached(Bytes folder) {
        return isLoaded() && singles.isEmpty() ? entriesOf(all) : chooseCache(folder);
    }

    private synchronized Optional<NavigableMap<Bytes, Listed>> chooseCache(Bytes folder) {
        follow();
        PrefixCache cache = all;
        if (isLoaded(cache)) {
            closeSingles();
        } else if (!isClosed) {
            cache = singles.computeIfAbsent(
                    folder.utf8(),
                    name -> singles.size() < SINGLES_MAX ? PrefixCache.start(client, name, this::onChange) : null);
        }
        return entriesOf(cache);
    }

    private void closeSingles() {
        singles.values().forEach(PrefixCache::close);
        singles.clear();
    }

    private synchronized void onChange(WatchEvent event) {
        if (serviceOf(event.pair()).isEmpty()) {
            return;
        }
        if (!event.isDelete()) {
            var unused = parse(event.pair(), true);
        }
        changeCount++;
        announceLater();
    }

    /** Listeners may block, so they run in the background, and the changes that come meanwhile are merged. */
    private synchronized void announceLater() {
        if (isStarted && !isClosed && !isAnnouncing && announcedCount < changeCount) {
            isAnnouncing = true;
            announcedCount = changeCount;
            HeartbeatEvent heartbeat = new HeartbeatEvent(this, changeCount);
            announcer.execute(() -> announce(heartbeat));
        }
    }

    private void announce(HeartbeatEvent heartbeat) {
        try {
            events.publishEvent(heartbeat);
        } catch (RuntimeException e) {
            LOG.error("a listener for changes of the services threw", e);
        } finally {
            synchronized (this) {
                isAnnouncing = false;
                announceLater();
            }
        }
    }

    private Listed decode(KeyValue pair) {
        return new Listed(serviceOf(pair), parse(pair, false));
    }

    /** Empty if the key names no instance. */
    private String serviceOf(KeyValue pair) {
        String rest = pair.key().utf8().substring(prefix.length());
        return rest.substring(0, Math.max(0, rest.lastIndexOf('/')));
    }

    /** An invalid value is reported when it is written, and not at each request. */
    private Optional<ServiceInstance> parse(KeyValue pair, boolean reports) {
        String key = pair.key().utf8();
        try {
            return Optional.of(InstanceUrl.parse(
                    serviceOf(pair),
                    key.substring(key.lastIndexOf('/') + 1),
                    pair.value().utf8()));
        } catch (IllegalArgumentException e) {
            if (reports) {
                LOG.warn("the instance " + pair.key() + " is left out: " + e.getMessage());
            }
            return Optional.empty();
        }
    }
}
