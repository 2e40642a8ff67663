package io.stele.spring;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/** Spring Cloud's registry, on the client's self-healing registrations. An instance that is not up has no key. */
final class InstanceRegistry implements ServiceRegistry<Registration> {
    private final SteleClient client;
    private final DiscoveryProperties properties;
    private final Map<String, io.stele.client.recipes.Registration> byKey = new HashMap<>();

    // An instance has a key while it is in service and ready. Neither state overrides the other.
    private final Set<String> inService = new HashSet<>();
    private final Set<String> unready = new HashSet<>();

    InstanceRegistry(SteleClient client, DiscoveryProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    /** Returns at once; the key is written as soon as the cluster allows it. A second call updates the value. */
    @Override
    public synchronized void register(Registration instance) {
        Bytes value = Bytes.of(InstanceUrl.format(instance));
        inService.add(key(instance));
        if (unready.contains(key(instance))) {
            return;
        }
        var existing = byKey.get(key(instance));
        if (existing != null) {
            var unused = existing.update(value);
            return;
        }
        String service = properties.prefix() + instance.getServiceId();
        byKey.put(
                key(instance),
                io.stele.client.recipes.Registration.start(client, service, name(instance), value, properties.ttl()));
    }

    @Override
    public synchronized void deregister(Registration instance) {
        inService.remove(key(instance));
        removeKey(instance);
    }

    synchronized void onReadiness(Registration instance, boolean isReady) {
        if (!isReady) {
            unready.add(key(instance));
            removeKey(instance);
        } else if (unready.remove(key(instance)) && inService.contains(key(instance))) {
            register(instance);
        }
    }

    private void removeKey(Registration instance) {
        var removed = byKey.remove(key(instance));
        if (removed != null) {
            removed.close();
        }
    }

    @Override
    public synchronized void close() {
        byKey.values().forEach(io.stele.client.recipes.Registration::close);
        byKey.clear();
        inService.clear();
    }

    @Override
    public void setStatus(Registration instance, String status) {
        switch (status.toUpperCase(Locale.ROOT)) {
            case "UP" -> register(instance);
            case "DOWN", "OUT_OF_SERVICE" -> deregister(instance);
            default -> throw new IllegalArgumentException("the status must be UP, DOWN or OUT_OF_SERVICE");
        }
    }

    /** {@code DOWN} means that the instance should have a key, but the cluster has not confirmed one. */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the interface lets the caller choose the type
    public synchronized <T> T getStatus(Registration instance) {
        var registration = byKey.get(key(instance));
        return (T) (registration == null ? "OUT_OF_SERVICE" : registration.isRegistered() ? "UP" : "DOWN");
    }

    private static String key(Registration instance) {
        return instance.getServiceId() + "/" + name(instance);
    }

    private static String name(Registration instance) {
        return instance.getInstanceId() != null
                ? instance.getInstanceId()
                : instance.getHost() + ":" + instance.getPort();
    }
}
