package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
 * The fresh application reads the same text from files, with the starter switched off.
 * The slow profile runs this on Spring Boot 3 and 4, with and without Spring Cloud. {@code -Dseeds} lengthens it.
 */
@Tag("slow")
@Timeout(240)
@ExtendWith(SteleExtension.class)
final class RefreshPropertyTest {
    private static final int STEPS = 20;
    private static final List<String> LOCAL = List.of("2", "60", "reverse-07", "170");
    private static final String FAILS = "fails";
    private static final String SHOP = "shop-" + ShopBeans.Shop.class.getName();
    private static final String FIXED = "fixed-" + ShopBeans.Fixed.class.getName();

    /** A key and its values. Those after the bar fail a conversion, a validation or an initializer. */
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
            "made.name left capitalize-right reverse-thgir",
            "derived.name up down",
            "strict.size 2 3",
            "strict.unknown | 1",
            "fixed.size 2 3 | big",
            "base 10 30 | 200",
            "currency USD NOK reverse-KES",
            "shop.messages[404] Gone reverse-tsoL");

    /** A document has up to four parts, each with a condition and some of these lines. */
    private static final List<String> CONDITIONS = List.of("", "", "dev", "prod", "dev & !prod", "[prod, dev]");

    private static final List<List<String>> LINES = List.of(
            List.of("shop.maxItems: 9", "shop.max-items: 11", "shop.MAX_ITEMS: 13"),
            List.of("shop.tags: [p, q, r]", "shop.tags: [reverse-ts]", "shop.tags: u,v", "shop.tags: []"),
            List.of("shop.messages: {404: Not found, 500: Sorry}", "shop.messages: {500: reverse-goL}"),
            List.of("shop.pools: [{size: 4, name: a}, {size: 5}]", "shop.pools: [{name: b}]"),
            List.of("shop.prices: {tea: '6', coffee: '7'}", "shop.prices: {tea: '8'}"),
            List.of("base: 40", "base: 50"),
            List.of("made.name: capitalize-part", "made.name: reverse-trap"));

    private static final List<String> INVALID_DOCUMENTS =
            List.of("a: [", "spring.profiles: dev", "a: 1\na: 2", "spring.config.activate.on-profile: a & b | c");

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldBindLikeAFreshStartOrKeepAllValues(
            long seed, EmbeddedStele stele, SteleClient client, @TempDir Path directory) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Path local = Files.writeString(directory.resolve("local.properties"), "local=1\nshop.id=${random.uuid}");
        String prefix = "seed" + seed + "/";
        List<String> properties = List.of(
                "spring.config.import=file:" + local + ",stele:" + prefix,
                "stele.config.format=yaml",
                "spring.profiles.active=dev");
        try (RunningApp app = start(stele, properties, "stele.config.defer=" + (seed % 3 == 2))) {
            ShopBeans.Shop shop = app.context.getBean(ShopBeans.Shop.class);
            shop.visits.set(42);
            String id = shop.getId();
            Map<String, String> before = describe(app);
            Map<String, String> keys = new TreeMap<>();
            List<String> history = new ArrayList<>();
            List<String> invalid = new ArrayList<>();
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(8) == 0) {
                    String document = pick(random, INVALID_DOCUMENTS);
                    history.add("data=" + document);
                    assertThrows(RuntimeException.class, () -> fromFiles(stele, directory, Map.of("data", document)));
                    client.blocking().put(prefix + "data", document);
                    app.awaitLog("stele:" + prefix + " keeps its properties: ");
                    assertEquals(before, describe(app), "after " + history);
                }
                change(random, keys, invalid);
                keys.put("step", "" + step);
                history.add(keys.toString());
                store(client, prefix, keys);
                app.awaitChange("step");
                before = check(app, fromFiles(stele, directory, keys), before, history);
                if (RunningApp.HAS_CLOUD && random.nextInt(3) == 0) {
                    Files.writeString(local, "local=" + pick(random, LOCAL) + "\nshop.id=${random.uuid}");
                    history.add("refresh with " + Files.readAllLines(local).get(0));
                    app.refresh();
                    before = check(app, fromFiles(stele, directory, keys), before, history);
                }
            }
            assertEquals(id, shop.getId());
            assertEquals(42, shop.visits.get());
            assertEquals(1, ShopBeans.Connections.OPEN.get());
        }
    }

    private static <T> T pick(Random random, List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private static void change(Random random, Map<String, String> keys, List<String> invalid) {
        if (random.nextBoolean()) {
            invalid.forEach(keys::remove);
            invalid.clear();
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            List<String> words = List.of(pick(random, KEYS).split(" ", -1));
            int choice = 1 + random.nextInt(words.size() - 1);
            keys.put(words.get(0), words.get(choice));
            if (words.get(choice).equals("|") || random.nextInt(6) == 0) {
                keys.remove(words.get(0));
            } else if (words.subList(0, choice).contains("|")) {
                invalid.add(words.get(0));
            }
        }
        if (!keys.isEmpty() && random.nextBoolean()) {
            keys.remove(pick(random, List.copyOf(keys.keySet())));
        }
        if (random.nextBoolean()) {
            keys.put("data", document(random));
        }
    }

    private static String document(Random random) {
        List<String> parts = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            String condition = pick(random, CONDITIONS);
            StringBuilder part =
                    new StringBuilder(condition.isEmpty() ? "" : "spring.config.activate.on-profile: " + condition);
            LINES.stream()
                    .filter(lines -> random.nextBoolean())
                    .forEach(lines -> part.append("\n").append(pick(random, lines)));
            parts.add(part.toString());
        }
        return String.join("\n---\n", parts);
    }

    /** Makes the prefix equal to the keys, in one transaction. */
    private static void store(SteleClient client, String prefix, Map<String, String> keys) {
        Map<Bytes, Op> ops = new TreeMap<>();
        client.blocking()
                .get(Bytes.of(prefix), GetOptions.DEFAULT.withPrefix())
                .pairs()
                .forEach(pair -> ops.put(pair.key(), Op.delete(pair.key())));
        keys.forEach((key, value) -> ops.put(Bytes.of(prefix + key), Op.put(Bytes.of(prefix + key), Bytes.of(value))));
        client.kv().txn().then(ops.values().toArray(Op[]::new)).commit().join();
    }

    private static Map<String, String> fromFiles(EmbeddedStele stele, Path directory, Map<String, String> keys)
            throws IOException {
        Files.writeString(directory.resolve("data.yml"), keys.getOrDefault("data", ""));
        Files.write(
                directory.resolve("keys.properties"),
                keys.keySet().stream()
                        .filter(key -> !key.equals("data"))
                        .map(key -> key.replace('/', '.') + "=" + keys.get(key))
                        .toList());
        String files = Stream.of("local.properties", "data.yml", "keys.properties")
                .map(name -> "file:" + directory.resolve(name))
                .collect(Collectors.joining(","));
        List<String> properties = List.of("spring.config.import=" + files, "spring.profiles.active=dev");
        try (RunningApp fresh =
                start(stele, properties, "stele.enabled=false", "spring.main.lazy-initialization=true")) {
            return describe(fresh);
        }
    }

    private static Map<String, String> check(
            RunningApp app, Map<String, String> fresh, Map<String, String> before, List<String> history) {
        Map<String, String> live = describe(app);
        fresh.forEach((name, bound) -> {
            String place = name + " after " + history + " with the log " + app.log;
            boolean isFixed = name.equals(FIXED) || name.equals("injected");
            assertEquals(bound.equals(FAILS) || isFixed ? before.get(name) : bound, live.get(name), place);
            assertTrue(bound.equals(live.get(name)) || app.hasLogged(name + " keeps its values: "), place);
        });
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
