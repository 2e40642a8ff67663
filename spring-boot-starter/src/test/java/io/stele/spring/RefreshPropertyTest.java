package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.client.Bytes;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeansException;

/**
 * After any change or refresh, each bean has what a fresh start binds, or keeps all its values with a logged reason.
 * The slow profile runs this on Spring Boot 3 and 4, with and without Spring Cloud. {@code -Dseeds} lengthens it.
 */
@Tag("slow")
@Timeout(240)
@ExtendWith(SteleExtension.class)
final class RefreshPropertyTest {
    private static final int STEPS = 20;
    private static final String FAILS = "fails";
    private static final String SHOP = "shop-" + ShopBeans.Shop.class.getName();
    private static final String FIXED = "fixed-" + ShopBeans.Fixed.class.getName();

    /** A key and its values. Those after the bar fail a conversion, a validation or an initializer; ~ is a space. */
    private static final List<String> KEYS = List.of(
            "shop.max-items 7 20 ${base:3} ${local} | 500 13 many ${missing}",
            "shop/tags a,b c ${currency:none},d",
            "shop.timeout 5s 2m | soon",
            "shop.prices.tea 3 ${base:2} | free",
            "shop.prices.[Green.Tea] 4 5",
            "shop.pools[0].size 2 3",
            "shop.main.NAME x ${shop.timeout:y}",
            "shop.address.city Oslo Rome",
            "shop.filter a.* b+ | (",
            "made.size 2 ${base:4} | big",
            "connections.size 2 ${base:4} | big",
            "scoped.size 2 ${base:4} | big",
            "made.name left right",
            "derived.name up down",
            "strict.size 2 3",
            "strict.unknown | 1",
            "fixed.size 2 3 | big",
            "base 10 30 | 200",
            "currency USD NOK",
            "data shop:\n~maxItems:~9\n~tags:~[p,q,r] base:~40\n---\nspring.config.activate.on-profile:~dev\nbase:~50");

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldBindLikeAFreshStartOrKeepAllValues(
            long seed, EmbeddedStele stele, SteleClient client, @TempDir Path directory) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Path file = Files.writeString(directory.resolve("local.properties"), "local=1\nshop.id=${random.uuid}");
        String prefix = "seed" + seed + "/";
        List<String> properties = List.of(
                "spring.config.import=file:" + file + ",stele:" + prefix,
                "stele.config.format=yaml",
                "spring.profiles.active=dev");
        try (RunningApp app = start(stele, properties, "stele.config.defer=" + (seed % 3 == 2))) {
            ShopBeans.Shop shop = app.context.getBean(ShopBeans.Shop.class);
            shop.visits.set(42);
            String id = shop.getId();
            Map<String, String> before = describe(app);
            List<String> history = new ArrayList<>();
            List<String> invalid = new ArrayList<>();
            for (int step = 0; step < STEPS; step++) {
                Map<String, Op> changes = changes(random, prefix, invalid, history);
                changes.put("step", Op.put(Bytes.of(prefix + "step"), Bytes.of("" + step)));
                client.kv()
                        .txn()
                        .then(changes.values().toArray(Op[]::new))
                        .commit()
                        .join();
                app.awaitChange("step");
                if (RunningApp.HAS_CLOUD && random.nextInt(3) == 0) {
                    before = check(app, stele, properties, before, history);
                    Files.writeString(file, "local=" + (1 + random.nextInt(200)) + "\nshop.id=${random.uuid}");
                    history.add("refresh with " + Files.readAllLines(file).get(0));
                    app.refresh();
                }
                before = check(app, stele, properties, before, history);
            }
            assertEquals(id, shop.getId());
            assertEquals(42, shop.visits.get());
            assertEquals(1, ShopBeans.Connections.OPEN.get());
        }
    }

    private static Map<String, Op> changes(Random random, String prefix, List<String> invalid, List<String> history) {
        Map<String, Op> changes = new TreeMap<>();
        if (random.nextBoolean()) {
            invalid.forEach(key -> changes.put(key, Op.delete(Bytes.of(prefix + key))));
            history.add("delete " + invalid);
            invalid.clear();
        }
        for (int i = random.nextInt(4); i >= 0; i--) {
            List<String> words = List.of(KEYS.get(random.nextInt(KEYS.size())).split(" ", -1));
            int choice = 1 + random.nextInt(words.size() - 1);
            String key = words.get(0);
            boolean isDelete = words.get(choice).equals("|") || random.nextInt(6) == 0;
            String value = words.get(choice).replace('~', ' ');
            changes.put(
                    key,
                    isDelete ? Op.delete(Bytes.of(prefix + key)) : Op.put(Bytes.of(prefix + key), Bytes.of(value)));
            history.add(isDelete ? "delete " + key : key + "=" + value);
            if (words.subList(0, choice).contains("|")) {
                invalid.add(key);
            }
        }
        return changes;
    }

    private static Map<String, String> check(
            RunningApp app,
            EmbeddedStele stele,
            List<String> properties,
            Map<String, String> before,
            List<String> history) {
        Map<String, String> live = describe(app);
        try (RunningApp fresh =
                start(stele, properties, "spring.main.lazy-initialization=true", "stele.config.refresh=false")) {
            describe(fresh).forEach((name, bound) -> {
                String place = name + " after " + history + " with the log " + app.log;
                boolean isFixed = name.equals(FIXED) || name.equals("injected");
                assertEquals(bound.equals(FAILS) || isFixed ? before.get(name) : bound, live.get(name), place);
                assertTrue(bound.equals(live.get(name)) || app.hasLogged(name + " keeps its values: "), place);
            });
        }
        app.log.removeIf(line -> !line.contains(FIXED) && !line.contains("injected")); // these are told only once
        return live;
    }

    private static RunningApp start(EmbeddedStele stele, List<String> properties, String... more) {
        return new RunningApp(
                stele,
                ShopBeans.class,
                Stream.concat(properties.stream(), Stream.of(more)).toArray(String[]::new));
    }

    private static Map<String, String> describe(RunningApp app) {
        Map<String, String> values = new TreeMap<>();
        List<String> names =
                new ArrayList<>(List.of(SHOP, FIXED, "made", "derived", "connections", "proxied", "injected"));
        names.addAll(RunningApp.HAS_CLOUD ? List.of("scopedProperties", "scopedValues") : List.of());
        for (String name : names) {
            try {
                values.put(name, app.context.getBean(name).toString());
            } catch (BeansException e) {
                values.put(name, FAILS);
            }
        }
        return values;
    }

    @Test
    void shouldReadAtARefreshAndKeepThePropertiesInAnOutage(EmbeddedStele stele, SteleClient client) {
        assumeTrue(RunningApp.HAS_CLOUD);
        List<String> properties = List.of("spring.config.import=optional:stele:manual/", "stele.request-timeout=3s");
        try (RunningApp app = start(stele, properties, "stele.config.refresh=false")) {
            client.blocking().put("manual/made.size", "3");
            app.refresh();
            assertEquals("EUR*3", app.context.getBean("made").toString());
            stele.stop(0);
            app.refresh();
            assertEquals("3", app.property("made.size"));
            assertEquals("EUR*3", app.context.getBean("made").toString());
            assertTrue(app.hasLogged("keep their properties"), app.log.toString());
        }
    }
}
