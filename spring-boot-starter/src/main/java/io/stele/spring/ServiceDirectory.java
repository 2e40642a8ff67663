package io.stele.spring;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.client.recipes.Discovery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Answers Spring Cloud's discovery clients. From the first request for a service on, a {@link Discovery} follows its
 * instances, so later requests are local and get the last known instances during an outage.
 */
final class ServiceDirectory implements AutoCloseable {
    private static final Log LOG = LogFactory.getLog(ServiceDirectory.class);

    /** A gateway may take service names from its requests. Further services are read from the cluster each time. */
    private static final int FOLLOWED_MAX = 1000;

    private final SteleClient client;
    private final String prefix;
    private final Map<String, Discovery> followed = new HashMap<>();
    private boolean isClosed;

    ServiceDirectory(SteleClient client, String prefix) {
        this.client = client;
        this.prefix = prefix;
    }

    List<ServiceInstance> instances(String service) {
        Discovery discovery = follow(service);
        boolean isCurrent = discovery != null && !discovery.isStale();
        SortedMap<String, Bytes> values = discovery == null ? new TreeMap<>() : discovery.instances();
        return parse(service, isCurrent || !values.isEmpty() ? values : read(service), false);
    }

    List<String> services() {
        return list(prefix, GetOptions.DEFAULT.withKeysOnly()).stream()
                .map(pair -> pair.key().utf8().substring(prefix.length()))
                .filter(rest -> rest.lastIndexOf('/') > 0)
                .map(rest -> rest.substring(0, rest.lastIndexOf('/')))
                .distinct()
                .toList();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        followed.values().forEach(Discovery::close);
        followed.clear();
    }

    private synchronized Discovery follow(String service) {
        if (!followed.containsKey(service) && followed.size() < FOLLOWED_MAX && !isClosed) {
            followed.put(service, Discovery.start(client, prefix + service, values -> parse(service, values, true)));
        }
        return followed.get(service);
    }

    private SortedMap<String, Bytes> read(String service) {
        String folder = prefix + service + "/";
        SortedMap<String, Bytes> values = new TreeMap<>();
        list(folder, GetOptions.DEFAULT)
                .forEach(pair -> values.put(pair.key().utf8().substring(folder.length()), pair.value()));
        values.keySet().removeIf(name -> name.contains("/"));
        return values;
    }

    private List<KeyValue> list(String folder, GetOptions options) {
        return client.blocking().get(Bytes.of(folder), options.withPrefix()).pairs();
    }

    /** Invalid values are reported when the service changes, and not at each request. */
    private List<ServiceInstance> parse(String service, SortedMap<String, Bytes> values, boolean reports) {
        List<ServiceInstance> instances = new ArrayList<>();
        values.forEach((name, value) -> {
            try {
                instances.add(InstanceUrl.parse(service, name, value.utf8()));
            } catch (IllegalArgumentException e) {
                if (reports) {
                    LOG.warn("the instance " + prefix + service + "/" + name + " is left out: " + e.getMessage());
                }
            }
        });
        return instances;
    }
}
