package io.stele.spring;

import io.stele.client.SteleClient;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/**
 * Spring Cloud's service discovery and registration. They are off by default, because an application may already use
 * another registry, and Spring Cloud accepts only one.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnProperty("stele.discovery.enabled")
@ConditionalOnDiscoveryEnabled
@EnableConfigurationProperties(DiscoveryProperties.class)
final class DiscoveryConfiguration {
    private static final String DESCRIPTION = "Stele";

    @Bean
    ServiceDirectory steleServiceDirectory(
            SteleClient client, DiscoveryProperties properties, ApplicationContext context) {
        return new ServiceDirectory(client, properties.prefix(), context);
    }

    @Bean
    InstanceRegistry steleServiceRegistry(SteleClient client, DiscoveryProperties properties) {
        return new InstanceRegistry(client, properties);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(
            name = {"stele.discovery.register", "spring.cloud.service-registry.auto-registration.enabled"},
            matchIfMissing = true)
    static final class Self {
        @Bean
        SelfRegistration.Instance steleRegistration(ApplicationContext context, DiscoveryProperties properties) {
            return new SelfRegistration.Instance(properties, context.getEnvironment());
        }

        @Bean
        SelfRegistration steleAutoServiceRegistration(
                ApplicationContext context,
                InstanceRegistry registry,
                DiscoveryProperties properties,
                SelfRegistration.Instance instance) {
            return new SelfRegistration(context, registry, properties, instance);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static final class Blocking {
        @Bean
        DiscoveryClient steleDiscoveryClient(ServiceDirectory directory) {
            return new DiscoveryClient() {
                @Override
                public String description() {
                    return DESCRIPTION;
                }

                @Override
                public List<ServiceInstance> getInstances(String service) {
                    return directory.instances(service);
                }

                @Override
                public List<String> getServices() {
                    return directory.services();
                }
            };
        }
    }

    /** Until the cache is loaded, requests wait for the cluster, and so leave the event loop. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static final class Reactive {
        @Bean
        ReactiveDiscoveryClient steleReactiveDiscoveryClient(ServiceDirectory directory) {
            return new ReactiveDiscoveryClient() {
                @Override
                public String description() {
                    return DESCRIPTION;
                }

                @Override
                public Flux<ServiceInstance> getInstances(String service) {
                    return ask(() -> directory.instances(service), () -> directory.isLoaded(service));
                }

                @Override
                public Flux<String> getServices() {
                    return ask(directory::services, directory::isLoaded);
                }

                private <T> Flux<T> ask(Supplier<List<T>> request, BooleanSupplier isLocal) {
                    Flux<T> answer = Flux.defer(() -> Flux.fromIterable(request.get()));
                    return Flux.defer(
                            () -> isLocal.getAsBoolean() ? answer : answer.subscribeOn(Schedulers.boundedElastic()));
                }
            };
        }
    }
}
