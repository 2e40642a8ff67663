package io.stele.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.client.metrics.MicrometerMetrics;
import io.stele.client.metrics.MicrometerObservations;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.integration.support.locks.LockRegistry;

/** Configures a {@link SteleClient}, and its integrations with the libraries that the application has. */
@AutoConfiguration(
        beforeName = {
            "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration",
            "org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration",
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@ConditionalOnProperty(name = "stele.enabled", matchIfMissing = true)
@EnableConfigurationProperties({SteleProperties.class, ClientProperties.class})
@Import({
    HealthConfiguration.Boot3.class,
    HealthConfiguration.Boot4.class,
    RefreshConfiguration.class,
    CloudConfiguration.class,
    DiscoveryConfiguration.class
})
public final class SteleAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    SteleClient steleClient(
            SteleProperties properties,
            ClientProperties others,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<SteleClientCustomizer> customizers) {
        ClientContext context = properties.toContext(others, name -> reloading(bundles.getObject(), name));
        customizers.orderedStream().forEach(customizer -> customizer.customize(context));
        return SteleClient.connect(context);
    }

    private static Supplier<SSLContext> reloading(SslBundles bundles, String name) {
        AtomicReference<SSLContext> current =
                new AtomicReference<>(bundles.getBundle(name).createSslContext());
        bundles.addBundleUpdateHandler(name, updated -> current.set(updated.createSslContext()));
        return current::get;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static final class Metrics {
        @Bean
        Meters steleMeters() {
            return new Meters();
        }
    }

    /** The client cannot depend on the application's registry, because the registry's binders may need the client. */
    static final class Meters implements SteleClientCustomizer, MeterBinder {
        private final CompositeMeterRegistry forwarder = new CompositeMeterRegistry();

        @Override
        public void customize(ClientContext context) {
            MicrometerMetrics.bind(context, forwarder);
        }

        @Override
        public void bindTo(MeterRegistry registry) {
            forwarder.add(registry);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ObservationRegistry.class)
    static final class Tracing {
        @Bean
        Observations steleObservations(ObjectProvider<ObservationRegistry> registries) {
            return new Observations(registries);
        }
    }

    /**
     * Looks the registry up once all beans exist, because its handlers may need the client. It comes first, so that the
     * application's customizer can set another tracer.
     */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    static final class Observations implements SteleClientCustomizer, SmartInitializingSingleton {
        private final ObjectProvider<ObservationRegistry> registries;
        private volatile ObservationRegistry registry = ObservationRegistry.NOOP;

        Observations(ObjectProvider<ObservationRegistry> registries) {
            this.registries = registries;
        }

        @Override
        public void customize(ClientContext context) {
            MicrometerObservations.bind(context, () -> registry);
        }

        @Override
        public void afterSingletonsInstantiated() {
            registries.ifUnique(found -> registry = found);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static final class Locks {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        SteleLockRegistry steleLockRegistry(SteleClient client, SteleProperties properties) {
            return new SteleLockRegistry(
                    client, properties.lock().prefix(), properties.lock().ttl());
        }
    }
}
