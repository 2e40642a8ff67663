package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.ClientContext;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

final class ClientPropertiesTest {
    /** These settings take code, which only a {@link SteleClientCustomizer} can supply. */
    private static final Set<String> CODE = Set.of(
            "callbackExecutor",
            "clusterListener",
            "connectionListener",
            "recipeListener",
            "requestListener",
            "resources",
            "statisticsReader",
            "tracer");

    /** These settings are no single value, and have tests of their own. */
    private static final Set<String> COMPOSITE = Set.of("credentials", "endpoints", "tls", "token");

    private static final Map<Class<?>, List<?>> VALUES = Map.of(
            boolean.class, List.of(true, false),
            int.class, List.of(3),
            long.class, List.of(5L << 20),
            Duration.class, List.of(Duration.ofSeconds(7)));

    @Test
    void shouldHaveADocumentedPropertyForEverySettingOfTheClient() throws Exception {
        Path classes = Path.of(SteleProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String metadata = Files.readString(classes.resolve("META-INF/spring-configuration-metadata.json"));
        for (Method setter : ClientContext.class.getMethods()) {
            String name = setter.getName();
            if (setter.getReturnType() != ClientContext.class || CODE.contains(name) || COMPOSITE.contains(name)) {
                continue;
            }
            String property = "stele." + name.replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            List<?> values = VALUES.get(setter.getParameterTypes()[0]);
            assertTrue(values != null, "add a property for " + setter);
            for (Object value : values) {
                ClientContext expected = bind(Map.of());
                setter.invoke(expected, value);
                assertEquals(settings(expected), settings(bind(Map.of(property, value.toString()))), property);
            }
            assertTrue(metadata.contains('"' + property + '"'), property + " has no metadata");
        }
    }

    @Test
    void shouldKeepTheDefaultsOfTheClient() throws Exception {
        assertEquals(settings(new ClientContext()), settings(bind(Map.of())));
    }

    @Test
    void shouldReadTheTokenFileForEachLogin(@TempDir Path directory) throws Exception {
        String file = directory.resolve("token").toString();
        Object values = settingsOf(bind(Map.of("stele.token-file", file)));
        Field field = values.getClass().getDeclaredField("tokenSupplier");
        field.setAccessible(true);
        Supplier<?> supplier = (Supplier<?>) field.get(values);
        for (String token : List.of("first", "second")) {
            Files.writeString(Path.of(file), token + "\n");
            assertEquals(token, supplier.get());
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> bind(Map.of("stele.token-file", file, "stele.username", "shop", "stele.password", "secret")));
    }

    private static ClientContext bind(Map<String, String> properties) {
        Binder binder = new Binder(new MapConfigurationPropertySource(properties));
        return binder.bindOrCreate("stele", SteleProperties.class)
                .toContext(binder.bindOrCreate("stele", ClientProperties.class), name -> null);
    }

    private static Map<String, Object> settings(ClientContext context) throws ReflectiveOperationException {
        Map<String, Object> settings = new TreeMap<>();
        Object values = settingsOf(context);
        for (Field field : values.getClass().getDeclaredFields()) {
            if (field.getType().isPrimitive() || field.getType() == Boolean.class) {
                field.setAccessible(true);
                settings.put(field.getName(), field.get(values));
            }
        }
        assertFalse(settings.isEmpty());
        return settings;
    }

    private static Object settingsOf(ClientContext context) throws ReflectiveOperationException {
        Field field = ClientContext.class.getDeclaredField("settings");
        field.setAccessible(true);
        return field.get(context);
    }
}
