package io.stele.spring;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClusterState;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.SteleClient;
import io.stele.client.WatchEvent;
import io.stele.client.recipes.PrefixCache;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 */
final class ServiceDirectory implements SmartInitializingSingleton, AutoCloseable {
    private static final Log LOG = LogFactory.getLog(ServiceDirectory.class);

    /** A gateway may take service names from its requests. Further services are read from the cluster each time. */
    private static final int SINGLES_MAX = 1000;

    /** The health check lists the services, and must not wait long for a cluster that has never answered. */
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(1);

    private final SteleClient client;
    private final String prefix;
    private final ApplicationEventPublisher events;

    /** The caches of single services. They serve a user who may not read the whole prefix. */
    private final Map<String, PrefixCache> singles = new HashMap<>();

    private volatile PrefixCache all;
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

    List<ServiceInstance> instances(String service) {
        Bytes folder = Bytes.of(prefix + service + "/");
        Collection<KeyValue> pairs = cached(folder)
                .orElseGet(() -> client.blocking()
                        .get(folder, GetOptions.DEFAULT.withPrefix())
                        .pairs());
        return pairs.stream()
                .filter(pair -> service.equals(serviceOf(pair)))
                .flatMap(pair -> parse(pair, false).stream())
                .toList();
    }

    List<String> services() {
        follow();
        Collection<KeyValue> pairs = isLoaded()
                ? all.snapshot().pairs().values()
                : BlockingClient.await(listing()
                                .get(
                                        Bytes.of(prefix),
                                        GetOptions.DEFAULT.withPrefix().withKeysOnly()))
                        .pairs();
        return pairs.stream()
                .map(this::serviceOf)
                .filter(service -> !service.isEmpty())
                .distinct()
                .toList();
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

    private synchronized Optional<Collection<KeyValue>> cached(Bytes folder) {
        follow();
        PrefixCache cache = all;
        if (isLoaded(cache)) {
            closeSingles();
        } else if (!isClosed) {
            cache = singles.computeIfAbsent(
                    folder.utf8(),
                    name -> singles.size() < SINGLES_MAX ? PrefixCache.start(client, name, this::onChange) : null);
        }
        return isLoaded(cache)
                ? Optional.of(cache.snapshot()
                        .pairs()
                        .subMap(folder, folder.prefixEnd())
                        .values())
                : Optional.empty();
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
            client.scheduler().execute(() -> announce(heartbeat));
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
