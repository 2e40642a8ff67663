package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.DeleteOptions;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** YAML and properties documents in one key. */
@Tag("slow")
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class DocumentsTest {
    private EmbeddedStele stele;
    private BlockingClient store;

    @BeforeEach
    void clear(EmbeddedStele started, SteleClient client) {
        stele = started;
        store = client.blocking();
        store.delete(Bytes.EMPTY, DeleteOptions.DEFAULT.withPrefix());
    }

    private RunningApp start(String location, String... more) {
        return new RunningApp(
                stele,
                ShopBeans.class,
                Stream.concat(
                                Stream.of(
                                        "spring.config.import=" + location,
                                        "spring.application.name=shop",
                                        "spring.profiles.active=dev,eu"),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    private static List<String> values(RunningApp app, String names) {
        return Stream.of(names.split(" ", -1)).map(app::property).toList();
    }

    @Test
    void shouldLayerContextsProfilesPartsAndSingleKeys() throws Exception {
        store.put("config/application/data", "{a: all, b: all, c: all, d: all, e: all, f: all}");
        store.put("config/application,dev/data", "{b: all-dev, c: all-dev}");
        store.put("config/shop/data", """
                c: shop
                d: shop
                shop: {maxItems: 7, tags: [x, y, z]}
                ---
                spring.config.activate.on-profile: dev & !prod
                shop: {max-items: 8, tags: [w]}
                ---
                spring.config.activate.on-profile: prod
                c: prod
                ---
                spring.config.activate.on-cloud-platform: heroku
                c: heroku
                """);
        store.put("config/shop,dev/data", "{d: dev, e: dev}");
        store.put("config/shop,eu/data", "{e: eu, f: eu}");
        store.put("config/shop,eu/f", "key");
        store.put("config/shop,prod/data", "a: prod");
        try (RunningApp app = start("stele:", "stele.config.format=yaml")) {
            assertEquals(List.of("all", "all-dev", "shop", "dev", "eu", "key"), values(app, "a b c d e f"));
            ShopBeans.Shop shop = app.context.getBean(ShopBeans.Shop.class);
            assertEquals(List.of(8, List.of("w")), List.of(shop.getMaxItems(), shop.getTags()));

            store.put("config/shop/data", "shop:\n\tmaxItems: 9");
            app.awaitLog("keeps its properties: the key config/shop/data is not a valid yaml document");
            store.put("config/shop,eu/f", "other prefix");
            app.awaitChange("f");
            assertEquals(List.of("shop", "other prefix"), values(app, "c f"));
            store.put("config/shop/data", "shop.maxItems: 9");
            app.awaitChange("shop.maxItems");
            assertEquals(List.of(9, List.of("new")), List.of(shop.getMaxItems(), shop.getTags()));
        }
    }

    @Test
    void shouldReadFilesAndTheirProfiles() throws Exception {
        store.put("config/shop.yml", "{a: yml, b: yml, c: yml}");
        store.put("config/shop.properties", "b=properties");
        try (RunningApp files = start("stele:", "stele.config.format=files");
                RunningApp one = start("stele:config/shop.yml")) {
            store.put("config/shop-dev.yml", "c: dev");
            files.awaitChange("c");
            one.awaitChange("c");
            assertEquals(List.of("yml", "properties", "dev"), values(files, "a b c"));
            assertEquals(List.of("yml", "yml", "dev"), values(one, "a b c"));
        }
    }

    @Test
    void shouldReadOnlySingleKeysWithoutAFormatButWarnOfADocument() {
        store.put("config/application/a", "all");
        store.put("config/shop,dev/a", "dev");
        store.put("config/shop/data", "a: 1");
        try (RunningApp app = start("stele:")) {
            assertEquals(Arrays.asList(null, "a: 1"), values(app, "a data"));
            assertTrue(app.hasLogged("set stele.config.format"), app.log.toString());
        }
    }

    @Test
    void shouldNotStartWithAnInvalidDocument() {
        store.put("config/shop/data", "a=1");
        String message = assertThrows(IllegalArgumentException.class, () -> start("stele:", "stele.config.format=yaml"))
                .getMessage();
        assertEquals("the key config/shop/data is not a valid yaml document: line 1 is not \"name: value\"", message);
    }
}
