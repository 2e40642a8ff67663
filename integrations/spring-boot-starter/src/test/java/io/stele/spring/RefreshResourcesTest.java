package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.stele.client.Bytes;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;

/** Changes and refreshes, valid or not, leave an application with the beans, threads and connections of its start. */
@Tag("slow")
@Timeout(240)
@ExtendWith(SteleExtension.class)
final class RefreshResourcesTest {
    private static final int STEPS = 100;
    private static final List<String> KEYS =
            List.of("db.timeout", "link.port", "workers.size", "own.size", "made.size");

    /** Zero passes the binding and fails an initializer or a factory. */
    private static final List<String> VALUES = List.of("1", "2", "3", "4", "0", "many");

    /** What the beans have done. */
    static final class Ledger {
        final Set<Object> open = ConcurrentHashMap.newKeySet();
        final Map<String, Integer> runs = new ConcurrentHashMap<>();

        void count(String step) {
            runs.merge(step, 1, Integer::sum);
        }
    }

    /** Opens in its constructor, and may fail after that. */
    public static class Link extends ShopBeans.Pool implements AutoCloseable {
        private final Ledger ledger;

        Link(Ledger ledger, String name) {
            this.ledger = ledger;
            ledger.count(name);
            ledger.open.add(this);
        }

        @PostConstruct
        void check() {
            if (getSize() == 0) {
                throw new IllegalArgumentException("0 is no port");
            }
        }

        public int use(Runnable during) {
            during.run();
            assertTrue(ledger.open.contains(this), "the link was closed during a call");
            return getSize();
        }

        @Override
        public void close() {
            ledger.open.remove(this);
        }
    }

    /** Opens in its initializer. */
    public static class Workers extends ShopBeans.Pool {
        private volatile ThreadPoolExecutor threads;

        @PostConstruct
        void open() {
            int size = getSize() == 0 ? 0 : 2;
            threads = (ThreadPoolExecutor) Executors.newFixedThreadPool(size);
            threads.prestartAllCoreThreads();
        }

        public int work() {
            return CompletableFuture.supplyAsync(this::getSize, threads).join();
        }

        @PreDestroy
        void close() {
            if (threads != null) {
                threads.shutdown();
            }
        }
    }

    @EnableConfigurationProperties
    static final class Beans {
        @Bean
        Ledger ledger() {
            return new Ledger();
        }

        @Bean
        @RefreshScope
        DataSource database(@Value("${db.timeout:1}") int seconds, Ledger ledger) {
            ledger.count("database");
            HikariConfig config = new HikariConfig();
            config.setJdbcUrl("jdbc:h2:mem:" + System.identityHashCode(ledger));
            config.setMaximumPoolSize(3);
            config.setValidationTimeout(1000L * seconds);
            return new HikariDataSource(config);
        }

        @Bean
        @RefreshScope
        Link link(@Value("${link.port:1}") int port, Ledger ledger) {
            Link link = new Link(ledger, "link");
            link.setSize(port);
            return link;
        }

        @Bean
        @RefreshScope
        ShopBeans.Pool afterLink(@Qualifier("link") Link link, Ledger ledger) {
            ledger.count("afterLink");
            ShopBeans.Pool pool = new ShopBeans.Pool();
            pool.setSize(link.getSize());
            return pool;
        }

        @Bean
        @RefreshScope
        @ConfigurationProperties("workers")
        Workers workers(Ledger ledger) {
            ledger.count("workers");
            return new Workers();
        }

        @Bean
        @ConfigurationProperties("own")
        Workers own(Ledger ledger) {
            ledger.count("own");
            return new Workers();
        }

        @Bean
        @ConfigurationProperties("made")
        Link made(Ledger ledger) {
            return new Link(ledger, "made");
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldHoldNoMoreAfterAHundredChanges(long seed, EmbeddedStele stele, SteleClient client) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        String prefix = "resources" + seed + "/";
        Ledger ledger;
        try (RunningApp app = new RunningApp(stele, Beans.class, "spring.config.import=stele:" + prefix)) {
            ledger = app.context.getBean(Ledger.class);
            client.blocking().put(prefix + "step", "start");
            app.awaitChange("step"); // the watch exists now
            Map<String, Long> atStart = awaitHoldings(app, null);
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Void> caller = call(app, isDone);
            Map<String, Integer> valid = new TreeMap<>();
            for (int step = 0; step < STEPS; step++) {
                ledger.runs.clear();
                String key = KEYS.get(random.nextInt(KEYS.size()));
                String value = VALUES.get(random.nextInt(VALUES.size()));
                if (random.nextInt(4) == 0) {
                    app.refresh();
                } else {
                    client.kv()
                            .txn()
                            .then(
                                    Op.put(Bytes.of(prefix + key), Bytes.of(value)),
                                    Op.put(Bytes.of(prefix + "step"), Bytes.of("" + step)))
                            .commit()
                            .join();
                    app.awaitChange("step");
                    if (VALUES.indexOf(value) < 4) {
                        valid.put(key, Integer.valueOf(value));
                    }
                }
                String place = "step " + step + ": " + ledger.runs;
                assertEquals(Set.of(1), Set.copyOf(ledger.runs.values()), place);
                assertFalse(ledger.runs.containsKey("own") || ledger.runs.containsKey("made"), place);
                assertEquals(2, ledger.open.size(), place);
                assertEquals(
                        Stream.of("link.port", "link.port", "workers.size", "own.size")
                                .map(name -> valid.getOrDefault(name, 1))
                                .toList(),
                        List.of(
                                app.context.getBean("link", Link.class).getSize(),
                                app.context
                                        .getBean("afterLink", ShopBeans.Pool.class)
                                        .getSize(),
                                app.context.getBean("workers", Workers.class).work(),
                                app.context.getBean("own", Workers.class).work()),
                        place);
            }
            isDone.set(true);
            caller.join();
            assertEquals(atStart, awaitHoldings(app, atStart));
        }
        assertEquals(Set.of(), ledger.open);
    }

    /** No call may fail or meet a closed instance, whenever it comes. */
    private static CompletableFuture<Void> call(RunningApp app, AtomicBoolean isDone) {
        Link link = app.context.getBean("link", Link.class);
        Workers workers = app.context.getBean("workers", Workers.class);
        return CompletableFuture.runAsync(
                () -> {
                    while (!isDone.get()) {
                        link.use(workers::work);
                        LockSupport.parkNanos(200_000);
                    }
                },
                task -> new Thread(task).start());
    }

    /** Pools fill and threads end in the background. Without an expectation, this waits until they have settled. */
    private static Map<String, Long> awaitHoldings(RunningApp app, Map<String, Long> expected) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (true) {
            Map<String, Long> now = holdings(app);
            boolean isSettled = expected != null
                    ? now.equals(expected)
                    : now.get("database sessions") == 3 && now.get("application threads") == 5;
            if (isSettled) {
                return now;
            }
            assertTrue(System.nanoTime() < deadlineNs, "expected " + expected + ", but it holds " + now);
            Thread.sleep(50);
        }
    }

    private static Map<String, Long> holdings(RunningApp app) throws IOException, SQLException {
        Map<String, Long> counts = new TreeMap<>();
        counts.put("singletons", (long) app.context.getBeanFactory().getSingletonCount());
        counts.put("definitions", (long) app.context.getBeanDefinitionCount());
        counts.put("sources", (long)
                app.context.getEnvironment().getPropertySources().size());
        counts.put("sockets", sockets());
        counts.put(
                "application threads",
                Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().matches("pool-.*|Hikari.*|stele-config-.*|spring.*"))
                        .count());
        try (Connection connection = app.context.getBean(DataSource.class).getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select count(*) from information_schema.sessions")) {
            rows.next();
            counts.put("database sessions", rows.getLong(1));
        }
        return counts;
    }

    /** Includes the connections to Stele, where the system lists them. */
    private static long sockets() throws IOException {
        Path directory = Path.of("/proc/self/fd");
        if (!Files.isDirectory(directory)) {
            return 0;
        }
        try (Stream<Path> open = Files.list(directory)) {
            return open.filter(RefreshResourcesTest::isSocket).count();
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    @Test
    void shouldCloseTheOldInstanceOnlyAfterItsCalls(EmbeddedStele stele, SteleClient client) throws Exception {
        try (RunningApp app = new RunningApp(stele, Beans.class, "spring.config.import=stele:calls/")) {
            Link link = app.context.getBean("link", Link.class);
            Ledger ledger = app.context.getBean(Ledger.class);
            int port = link.use(() -> {
                client.blocking().put("calls/link.port", "2");
                while (ledger.open.size() < 3) {
                    LockSupport.parkNanos(1_000_000);
                }
            });
            app.awaitChange("link.port");
            assertEquals(List.of(1, 2, 2), List.of(port, link.getSize(), ledger.open.size()));
        }
    }
}
