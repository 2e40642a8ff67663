package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.Permission;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;

/** Web applications find and call each other through Spring Cloud LoadBalancer. */
@Tag("slow")
@Timeout(240)
@ExtendWith(SteleExtension.class)
final class DiscoveryTest {
    @EnableAutoConfiguration
    static final class App {
        @Bean
        @ConditionalOnProperty("registered-in-runner")
        ApplicationRunner runner(Environment environment, InstanceRegistry registry, Registration self) {
            return arguments -> assertEquals(
                    environment.getProperty("registered-in-runner", "").equals("yes"),
                    !registry.getStatus(self).equals("OUT_OF_SERVICE"));
        }

        @Bean
        RouterFunction<ServerResponse> routes(Environment environment) {
            return RouterFunctions.route()
                    .GET("/", request -> ServerResponse.ok().bodyValue(environment.getRequiredProperty("answer")))
                    .build();
        }

        @Bean
        @LoadBalanced
        RestClient.Builder blocking() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder reactive() {
            return WebClient.builder();
        }
    }

    static ConfigurableApplicationContext run(EmbeddedStele stele, String... properties) {
        return SpringApplication.run(
                App.class,
                Stream.concat(
                                Stream.of(
                                        "stele.endpoints=" + stele.endpoints(),
                                        "spring.cloud.loadbalancer.cache.enabled=false",
                                        "spring.main.banner-mode=off",
                                        "logging.level.root=off"),
                                Stream.of(properties))
                        .map(property -> "--" + property)
                        .toArray(String[]::new));
    }

    static ConfigurableApplicationContext serve(EmbeddedStele stele, String answer) {
        return run(
                stele,
                "stele.discovery.enabled=true",
                "spring.config.import=stele:",
                "spring.main.web-application-type=reactive",
                "spring.application.name=stock",
                "server.address=127.0.0.1",
                "server.port=0",
                "management.endpoint.health.show-details=always",
                "stele.discovery.metadata.zone=" + answer + " &=",
                "answer=" + answer);
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(10);
        }
    }

    /** Two calls of each kind, because the two clients take turns from one round robin. */
    private static List<Set<String>> answers(ConfigurableApplicationContext caller) {
        RestClient blocking =
                caller.getBean("blocking", RestClient.Builder.class).build();
        WebClient reactive = caller.getBean("reactive", WebClient.Builder.class).build();
        return List.of(
                Stream.generate(() ->
                                blocking.get().uri("http://stock/").retrieve().body(String.class))
                        .limit(2)
                        .collect(Collectors.toSet()),
                Stream.generate(() -> reactive.get()
                                .uri("http://stock/")
                                .retrieve()
                                .bodyToMono(String.class)
                                .block())
                        .limit(2)
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldBalanceCallsOverTheInstancesThatAreUp(EmbeddedStele stele, SteleClient client) throws Exception {
        client.blocking().put("services/stock/damaged", "ftp://?");
        client.blocking().put("services/stock/nested/one", "127.0.0.1:1");
        try (var a = serve(stele, "a")) {
            DiscoveryClient discovery = a.getBean(DiscoveryClient.class);
            try (var b = serve(stele, "b")) {
                await(() -> discovery.getInstances("stock").size() == 2);
                assertEquals(List.of(Set.of("a", "b"), Set.of("a", "b")), answers(a));
                assertEquals(Set.of("stock", "stock/nested"), Set.copyOf(discovery.getServices()));
                assertEquals(
                        Set.of(Map.of("zone", "a &="), Map.of("zone", "b &=")),
                        b.getBean(ReactiveDiscoveryClient.class)
                                .getInstances("stock")
                                .map(ServiceInstance::getMetadata)
                                .collect(Collectors.toSet())
                                .block());

                InstanceRegistry registry = b.getBean(InstanceRegistry.class);
                Registration instance = b.getBean(Registration.class);
                registry.setStatus(instance, "OUT_OF_SERVICE");
                await(() -> discovery.getInstances("stock").size() == 1);
                assertEquals(List.of(Set.of("a"), Set.of("a")), answers(a));
                registry.setStatus(instance, "UP");
                await(() -> discovery.getInstances("stock").size() == 2);

                stele.stop(0);
                assertEquals(Set.of("stock", "stock/nested"), Set.copyOf(discovery.getServices()));
                assertEquals(List.of(), discovery.getInstances("unknown"));
                assertEquals(List.of(Set.of("a", "b"), Set.of("a", "b")), answers(a));
                stele.restartStopped();
                client.blocking().delete("services/stock/" + instance.getInstanceId());
                await(() -> client.blocking()
                        .value("services/stock/" + instance.getInstanceId())
                        .isPresent());
            }
            await(() -> discovery.getInstances("stock").size() == 1);
            assertEquals(List.of(), discovery.getInstances("unknown"));
        }
    }

    @Test
    void shouldBeListedOnlyWhileReadyAndInService(EmbeddedStele stele, SteleClient client) throws Exception {
        try (var app = serve(stele, "a")) {
            InstanceRegistry registry = app.getBean(InstanceRegistry.class);
            Registration instance = app.getBean(Registration.class);
            BooleanSupplier isListed = () -> client.blocking()
                    .value("services/stock/" + instance.getInstanceId())
                    .isPresent();
            await(isListed);
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            await(() -> !isListed.getAsBoolean());
            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
            await(isListed);

            registry.setStatus(instance, "OUT_OF_SERVICE");
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
            assertEquals("OUT_OF_SERVICE", registry.getStatus(instance));
        }
    }

    @Test
    void shouldWaitForItsRunnersOnlyIfAsked(EmbeddedStele stele, SteleClient client) throws Exception {
        String on = "stele.discovery.enabled=true";
        String port = "stele.discovery.port=80";
        run(stele, on, port, "registered-in-runner=yes").close();
        try (var app = run(stele, on, port, "registered-in-runner=no", "stele.discovery.await-readiness=true")) {
            Registration self = app.getBean(Registration.class);
            await(() -> client.blocking()
                    .value("services/" + self.getServiceId() + "/" + self.getInstanceId())
                    .isPresent());
        }
    }

    @Test
    void shouldListWhatALimitedUserHasLookedUp() throws Exception {
        try (EmbeddedStele stele = EmbeddedStele.start();
                SteleClient root = stele.connect()) {
            Bytes stock = Bytes.of("services/stock/");
            root.blocking().put("services/stock/a", "a:1");
            root.blocking().put("services/secret/b", "b:1");
            for (String name : List.of("root", "shop")) {
                root.auth().addUser(name, "test").join();
                root.auth().addRole(name).join();
                root.auth().grantRole(name, name).join();
            }
            root.auth()
                    .grantPermission(
                            "shop",
                            new Permission(
                                    Permission.Type.READ,
                                    stock.toArray(),
                                    stock.prefixEnd().toArray()))
                    .join();
            root.auth().enable().join();
            try (SteleClient shop = SteleClient.connect(new ClientContext()
                            .endpoints(stele.endpoints())
                            .connectTimeout(Duration.ofMinutes(1))
                            .credentials("shop", "test"));
                    ServiceDirectory directory = new ServiceDirectory(shop, "services/", event -> {})) {
                assertEquals(List.of(), directory.services());
                assertEquals(1, directory.instances("stock").size());
                await(() -> directory.isLoaded("stock"));
                stele.stop(0);
                assertEquals(List.of("stock"), directory.services());
                assertSame(
                        directory.instances("stock").get(0),
                        directory.instances("stock").get(0));
            }
        }
    }

    @Test
    void shouldDoNothingUnlessEnabled(EmbeddedStele stele) {
        try (var context = run(stele)) {
            assertFalse(context.containsBean("steleDiscoveryClient") || context.containsBean("steleRegistration"));
        }
    }

    @Test
    void shouldReadUrlsThatOtherProgramsWrite() {
        assertEquals(
                new DefaultServiceInstance("i", "s", "my_host", 443, true, Map.of("a", "", "b", "c d")),
                InstanceUrl.parse("s", "i", "https://my_host/?a&b=c%20d\n"));
        assertEquals(
                "http://[::1]:8080",
                InstanceUrl.parse("s", "i", "[::1]:8080").getUri().toString());
        assertEquals("http://[::1]:1", InstanceUrl.format(new DefaultServiceInstance("i", "s", "::1", 1, false)));
        for (String invalid : List.of("", "{}", "a:0", "a:70000", "a:1/path", "user@a", "a?%zz", "ftp://a")) {
            assertThrows(IllegalArgumentException.class, () -> InstanceUrl.parse("s", "i", invalid), invalid);
        }
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> InstanceUrl.format(new DefaultServiceInstance("i", "s", "a b", 1, false)))
                .getMessage();
        assertTrue(message.startsWith("cannot register http://a b:1"), message);
    }
}
