package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.integration.support.locks.LockRegistry;

@Timeout(120)
@ExtendWith(SteleExtension.class)
final class StarterTest {
    /** An application's properties. */
    @ConfigurationProperties("shop")
    public static final class Shop {
        private final Map<String, String> prices = new HashMap<>();
        private volatile int maxItems = 5;

        public Map<String, String> getPrices() {
            return prices;
        }

        public int getMaxItems() {
            return maxItems;
        }

        public void setMaxItems(int value) {
            maxItems = value;
        }
    }

    @ImportAutoConfiguration({SteleAutoConfiguration.class, SslAutoConfiguration.class})
    @EnableConfigurationProperties(Shop.class)
    static final class App {
        final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();

        @Bean
        ObservationRegistry observations(SteleClient client) { // a handler may need the client
            return ObservationRegistry.create();
        }

        @EventListener
        void onChange(SteleConfigChangedEvent event) {
            changes.add(event.names());
        }
    }

    private static ConfigurableApplicationContext run(EmbeddedStele stele, String... properties) {
        return SpringApplication.run(
                App.class,
                Stream.concat(
                                Stream.of(
                                        "stele.endpoints=" + stele.endpoints(),
                                        "spring.main.banner-mode=off",
                                        "logging.level.root=off"),
                                Stream.of(properties))
                        .map(property -> "--" + property)
                        .toArray(String[]::new));
    }

    @Test
    void shouldImportPropertiesAndFollowTheirChanges(EmbeddedStele stele, SteleClient client) throws Exception {
        client.blocking().put("config/shop/shop/max-items", "7");
        try (var context = run(stele, "spring.application.name=shop", "spring.config.import=stele:")) {
            Shop shop = context.getBean(Shop.class);
            BlockingQueue<Set<String>> changes = context.getBean(App.class).changes;
            assertEquals(7, shop.getMaxItems());

            client.blocking().put("config/shop/shop/max-items", "many");
            assertEquals(Set.of("shop.max-items"), changes.take());
            client.blocking().put("config/shop/shop.prices.tea", "3");
            assertEquals(Set.of("shop.prices.tea"), changes.take());
            assertEquals(7, shop.getMaxItems());

            client.blocking().delete("config/shop/shop/max-items");
            assertEquals(Set.of("shop.max-items"), changes.take());
            assertEquals(5, shop.getMaxItems());
            assertEquals(Map.of("tea", "3"), shop.getPrices());
        }
    }

    @Test
    @Tag("slow")
    void shouldStartWithoutTheClusterOnlyIfAsked(EmbeddedStele stele, SteleClient client) throws Exception {
        client.blocking().put("late/shop.maxItems", "9");
        stele.stop(0);
        String message = assertThrows(IllegalStateException.class, () -> run(stele, "spring.config.import=stele:late"))
                .getMessage();
        assertTrue(message.contains("cannot connect"), message);
        try (var context = run(stele, "spring.config.import=optional:stele:late", "stele.connect-lazily=true")) {
            HealthIndicator health = context.getBean(HealthIndicator.class);
            assertEquals(Status.DOWN, health.health().getStatus());
            stele.restartStopped();
            context.getBean(App.class).changes.take();
            assertEquals(9, context.getBean(Shop.class).getMaxItems());
            while (!health.health().getStatus().equals(Status.UP)) {
                Thread.sleep(10);
            }
        }
    }

    @Test
    void shouldObserveRequests(EmbeddedStele stele) {
        try (var context = run(stele)) {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(ObservationRegistry.class)
                    .observationConfig()
                    .observationHandler(new DefaultMeterObservationHandler(meters));
            context.getBean(SteleClient.class).blocking().put("k", "v");
            assertEquals(
                    1,
                    meters.get("stele.client.call")
                            .tags("operation", "Put", "code", "OK")
                            .timer()
                            .count());
        }
    }

    @Test
    void shouldProvideLocksAndMeters(EmbeddedStele stele) throws Exception {
        try (var context = run(stele, "stele.lock.ttl=600")) {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            LockRegistry locks = context.getBean(LockRegistry.class);
            Lock nested = locks.obtain("a/b");
            assertTrue(nested.tryLock(1, TimeUnit.MINUTES));
            locks.executeLocked("a", () -> {
                assertTrue(locks.obtain("a").tryLock());
                locks.obtain("a").unlock();
                assertFalse(CompletableFuture.supplyAsync(locks.obtain("a")::tryLock)
                        .join());
            });
            nested.unlock();
            assertThrows(IllegalMonitorStateException.class, nested::unlock);
            while (meters.find("stele.client.requests").timers().isEmpty()) {
                Thread.sleep(10);
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldUseAnSslBundleAndVerifyTheHostName(@TempDir Path directory) {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles server = ca.issue("server", "127.0.0.1");
        CertificateFiles app = ca.issue("app", "127.0.0.1");
        try (EmbeddedStele stele = EmbeddedStele.start(
                        1,
                        "--cert-file=" + server.certFile(),
                        "--key-file=" + server.keyFile(),
                        "--trusted-ca-file=" + ca.certFile());
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(stele.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .tls(ClientTls.DEFAULT
                                .withTrustedCa(ca.certFile())
                                .withCertificate(app.certFile(), app.keyFile())))) {
            client.blocking().put("secure/shop.max-items", "2");
            String[] properties = {
                "spring.config.import=stele:secure/",
                "stele.ssl.bundle=store",
                "spring.ssl.bundle.pem.store.truststore.certificate=file:" + ca.certFile(),
                "spring.ssl.bundle.pem.store.keystore.certificate=file:" + app.certFile(),
                "spring.ssl.bundle.pem.store.keystore.private-key=file:" + app.keyFile()
            };
            try (var context = run(stele, properties)) {
                assertEquals(2, context.getBean(Shop.class).getMaxItems());
                assertTrue(context.getBean(SteleClient.class)
                        .blocking()
                        .value("secure/shop.max-items")
                        .isPresent());
            }
            properties[0] = "stele.ssl.server-name=other.test";
            String message = NestedExceptionUtils.getMostSpecificCause(
                            assertThrows(RuntimeException.class, () -> run(stele, properties)))
                    .getMessage();
            assertTrue(message.contains("TLS handshake failed"), message);
        }
    }

    @Test
    void shouldDescribeItsProperties() throws Exception {
        String name = "META-INF/spring-configuration-metadata.json";
        try (InputStream in = SteleProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI()
                .resolve(name)
                .toURL()
                .openStream()) {
            String metadata = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(metadata.contains("stele.ssl.bundle") && metadata.contains("Members to connect to"), metadata);
        }
    }

    @Test
    @Tag("slow")
    void shouldReportALostLockAndReturnInTimeInAnOutage(EmbeddedStele stele) throws Exception {
        try (var context = run(stele, "stele.lock.ttl=2", "stele.request-timeout=10m")) {
            SteleClient client = context.getBean(SteleClient.class);
            SteleLockRegistry locks = context.getBean(SteleLockRegistry.class);
            SteleLockRegistry.SteleLock lock = locks.obtain("lost");
            assertTrue(lock.tryLock(1, TimeUnit.MINUTES));
            client.blocking()
                    .revoke(client.blocking().get(lock.held().key()).first().lease());
            assertThrows(ConcurrentModificationException.class, lock::unlock);

            assertTrue(lock.tryLock(1, TimeUnit.MINUTES));
            stele.stop(0);
            assertFalse(locks.obtain("other").tryLock());
            assertThrows(TimeoutException.class, () -> locks.executeLocked("other", Duration.ofSeconds(2), () -> {}));
            assertThrows(ConcurrentModificationException.class, lock::unlock);
            assertThrows(IllegalMonitorStateException.class, lock::unlock);
            stele.restartStopped();
            assertTrue(lock.tryLock(1, TimeUnit.MINUTES));
            lock.unlock();
        }
    }
}
