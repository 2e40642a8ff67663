package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import com.zaxxer.hikari.HikariDataSource;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Changes in an application whose property sources or beans come from other libraries. */
@Tag("slow")
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class LibrariesTest {
    @EnableConfigurationProperties
    static class Account {
        @Bean
        @ConfigurationProperties("account")
        ShopBeans.Pool account() {
            return new ShopBeans.Pool();
        }
    }

    @EnableEncryptableProperties
    static final class Encrypted extends Account {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDecryptChangesWithJasypt(boolean hasCloud, EmbeddedStele stele, SteleClient client) throws Exception {
        String prefix = "jasypt/" + hasCloud + "/";
        try (RunningApp app = new RunningApp(
                stele,
                Encrypted.class,
                "spring.config.import=stele:" + prefix,
                "stele.config.format=yaml",
                "jasypt.encryptor.password=secret",
                "spring.cloud.refresh.enabled=" + hasCloud)) {
            StringEncryptor encryptor = app.context.getBean(StringEncryptor.class);
            ShopBeans.Pool account = app.context.getBean(ShopBeans.Pool.class);
            String parts = "account.name: plain\n---\naccount.name: ENC(" + encryptor.encrypt("in a new part") + ")";
            client.blocking().put(prefix + "data", parts);
            app.awaitChange("account.name");
            assertEquals("in a new part", account.getName());

            client.blocking().put(prefix + "account.name", "ENC(" + encryptor.encrypt("in a key") + ")");
            app.awaitChange("account.name");
            assertEquals("in a key", account.getName());

            client.blocking().put(prefix + "account.name", "ENC(damaged)");
            app.awaitChange("account.name");
            if (hasCloud) {
                app.refresh();
            }
            assertEquals("in a key", account.getName());
            assertTrue(app.hasLogged("account keeps its values"), app.log.toString());

            client.blocking().delete(prefix + "account.name");
            app.awaitChange("account.name");
            assertEquals("in a new part", account.getName());
        }
    }

    static final class Copying extends Account {
        @Bean
        static BeanFactoryPostProcessor copy(ConfigurableEnvironment environment) {
            return factory -> environment
                    .getPropertySources()
                    .replace("stele:copied/", new MapPropertySource("stele:copied/", new HashMap<>()));
        }
    }

    @Test
    void shouldLogThatACopyOfTheSourceCannotFollow(EmbeddedStele stele, SteleClient client) throws Exception {
        try (RunningApp app = new RunningApp(stele, Copying.class, "spring.config.import=stele:copied/")) {
            client.blocking().put("copied/account.size", "2");
            app.awaitChange("account.size");
            assertTrue(app.hasLogged("stele:copied/ keeps its properties: it was replaced by a copy"), "" + app.log);
        }
    }

    static final class OwnRefresher extends Account {
        @Bean
        ConfigDataContextRefresher refresher(ConfigurableApplicationContext context, RefreshScope scope) {
            return new ConfigDataContextRefresher(context, scope, new RefreshAutoConfiguration.RefreshProperties());
        }
    }

    @Test
    void shouldFollowAfterSpringCloudHasReplacedTheSources(EmbeddedStele stele, SteleClient client) throws Exception {
        try (RunningApp app = new RunningApp(stele, OwnRefresher.class, "spring.config.import=stele:own/")) {
            app.refresh();
            client.blocking().put("own/account.size", "2");
            app.awaitChange("account.size");
            assertEquals(2, app.context.getBean(ShopBeans.Pool.class).getSize());
        }
    }

    @Test
    void shouldFollowInAContextWithoutASpringApplication(EmbeddedStele stele, SteleClient client) throws Exception {
        try (var context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of("stele.endpoints=" + stele.endpoints(), "spring.config.import=stele:bare/")
                    .applyTo(context);
            new ConfigDataApplicationContextInitializer().initialize(context);
            context.register(Account.class, RunningApp.Plain.class);
            context.refresh();
            client.blocking().put("bare/account.size", "2");
            while (context.getBean(ShopBeans.Pool.class).getSize() != 2) {
                Thread.sleep(10);
            }
        }
    }

    @EnableConfigurationProperties
    static final class Foreign {
        @Bean
        @ConfigurationProperties("threads")
        ThreadPoolExecutor threads() {
            return new ThreadPoolExecutor(1, 8, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(1));
        }

        @Bean
        @ConfigurationProperties("options")
        Properties options() {
            Properties options = new Properties();
            options.put("a", "default");
            return options;
        }

        @Bean
        @ConfigurationProperties("pool")
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:foreign");
            return pool;
        }
    }

    @Test
    void shouldUpdateObjectsOfTheJdkAndOfLibraries(EmbeddedStele stele, SteleClient client) throws Exception {
        client.blocking().put("foreign.yml", "{options.a: 1, pool.maximum-pool-size: 2}");
        try (RunningApp app = new RunningApp(
                stele,
                Foreign.class,
                "spring.config.import=stele:foreign.yml",
                "spring.cloud.refresh.never-refreshable=none")) {
            HikariDataSource pool = app.context.getBean(HikariDataSource.class);
            pool.getConnection().close();
            Object running = pool.getHikariPoolMXBean();
            client.blocking()
                    .put("foreign.yml", "{options.b: 2, pool.maximum-pool-size: 3, threads.core-pool-size: 4}");
            app.awaitChange("options.b");
            assertEquals(List.of(), app.log);
            assertEquals(Map.of("a", "default", "b", "2"), app.context.getBean("options"));
            assertEquals(4, app.context.getBean(ThreadPoolExecutor.class).getCorePoolSize());
            assertEquals(3, pool.getMaximumPoolSize());
            assertSame(running, pool.getHikariPoolMXBean());

            client.blocking().put("foreign.yml", "{pool.maximum-pool-size: 5, pool.pool-name: sealed}");
            app.awaitChange("pool.pool-name");
            assertTrue(app.hasLogged("pool keeps its values"), app.log.toString());
            assertEquals(3, pool.getMaximumPoolSize());
            assertEquals(1, app.context.getBean(ThreadPoolExecutor.class).getCorePoolSize());
        }
    }
}
