package io.stele.spring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Registers this application. It is in the last phase, so the key appears after the web server has started and goes
 * before the graceful shutdown begins. Spring Cloud's base class would remove it only after the server has stopped.
 */
final class SelfRegistration
        implements AutoServiceRegistration,
                SmartLifecycle,
                ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    private static final Log LOG = LogFactory.getLog(SelfRegistration.class);
    private static final List<String> WILDCARDS = List.of("", "0.0.0.0", "::", "[::]");

    private final ApplicationContext context;
    private final InstanceRegistry registry;
    private final DiscoveryProperties properties;
    private final Instance instance;
    private volatile boolean isRunning;
    private boolean isReady;

    /** This application. Its port, and thus its default name, are known only once the web server has started. */
    static final class Instance extends DefaultServiceInstance implements Registration {
        Instance(DiscoveryProperties properties, Environment environment) {
            super(
                    properties.instanceId(),
                    Objects.requireNonNullElse(
                            properties.serviceName(),
                            environment.getProperty("spring.application.name", "application")),
                    properties.host() != null ? properties.host() : address(environment),
                    0,
                    Objects.requireNonNullElse(properties.secure(), hasTls(environment)),
                    new LinkedHashMap<>(properties.metadata()));
        }

        private static String address(Environment environment) {
            String bound = environment.getProperty("server.address", "");
            return WILDCARDS.contains(bound) ? environment.getProperty("spring.cloud.client.ip-address") : bound;
        }

        private static boolean hasTls(Environment environment) {
            boolean isConfigured = Binder.get(environment)
                    .bind("server.ssl", Bindable.mapOf(String.class, Object.class))
                    .isBound();
            return environment.getProperty("server.ssl.enabled", Boolean.class, isConfigured);
        }
    }

    SelfRegistration(
            ApplicationContext context, InstanceRegistry registry, DiscoveryProperties properties, Instance instance) {
        this.context = context;
        this.registry = registry;
        this.properties = properties;
        this.instance = instance;
        // An application whose runner never returns serves requests, but never announces that it is ready.
        isReady = !properties.awaitReadiness();
    }

    @Override
    public synchronized void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        boolean isOfChild = event.getSource() instanceof ApplicationContext source && !source.equals(context);
        boolean isAccepting = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
        if ((isAccepting || properties.followReadiness()) && !isOfChild) {
            isReady = isAccepting;
            if (isRunning) {
                registry.onReadiness(instance, isReady);
            }
        }
    }

    @Override
    public void start() {
        Integer port = properties.port() != null
                ? properties.port()
                : context.getEnvironment().getProperty("local.server.port", Integer.class);
        if (port == null) {
            LOG.info("not registering in Stele: there is no web server, and stele.discovery.port is not set");
            return;
        }
        instance.setPort(port);
        instance.setInstanceId(Objects.requireNonNullElse(properties.instanceId(), instance.getHost() + ":" + port));
        context.publishEvent(new InstancePreRegisteredEvent(this, instance));
        synchronized (this) {
            registry.onReadiness(instance, isReady);
            registry.register(instance);
            isRunning = true;
        }
        LOG.info("registering " + InstanceUrl.format(instance) + " as " + properties.prefix() + instance.getServiceId()
                + "/" + instance.getInstanceId()
                + (properties.awaitReadiness() ? ", once it is ready for traffic" : ""));
        context.publishEvent(new InstanceRegisteredEvent<>(this, instance));
    }

    @Override
    public void stop() {
        isRunning = false;
        registry.deregister(instance);
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }
}
