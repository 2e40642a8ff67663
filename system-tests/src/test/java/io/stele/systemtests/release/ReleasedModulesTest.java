package io.stele.systemtests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A modular application must still read every package that its {@code requires} gave it in a release. Only declared
 * edges count, because Maven puts a jar on the module path only if a descriptor requires it.
 */
class ReleasedModulesTest {
    private final Map<String, ModuleDescriptor> modules = new HashMap<>();

    @BeforeEach
    void findModules() {
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().matches("(stele-.*|agrona-.*)(?<!-tests|-sim)\\.jar"))
                .flatMap(jar -> ModuleFinder.of(jar).findAll().stream())
                .forEach(module -> modules.put(module.descriptor().name(), module.descriptor()));
        assumeTrue(modules.keySet().stream().anyMatch(name -> name.contains("stele")), "needs jars: run mvn verify");
    }

    static Stream<String> released() throws IOException {
        return Files.readAllLines(Path.of("data/releases/modules.txt")).stream().filter(line -> !line.startsWith("#"));
    }

    @ParameterizedTest
    @MethodSource("released")
    void shouldKeepTheReleasedPackagesReadable(String line) {
        List<String> words = List.of(line.split(" ", -1));
        Set<String> missing = new TreeSet<>(words.subList(2, words.size()));
        missing.removeAll(readable(words.get(1)));
        assertEquals(Set.of(), missing, "requires " + words.get(1) + ", as in " + words.get(0));
    }

    @Test
    void shouldHaveEachPackageInOneJar() {
        Map<String, String> owners = new HashMap<>();
        for (ModuleDescriptor module : modules.values()) {
            for (String name : module.packages()) {
                assertNull(owners.put(name, module.name()), name + " is also in " + module.name());
            }
        }
    }

    private Set<String> readable(String name) {
        ModuleDescriptor module = modules.get(name);
        if (module == null) {
            return Set.of();
        }
        if (module.isAutomatic()) {
            return module.packages();
        }
        Set<String> packages = new HashSet<>();
        module.exports().stream()
                .filter(export -> !export.isQualified())
                .forEach(export -> packages.add(export.source()));
        module.requires().stream()
                .filter(edge -> edge.modifiers().contains(Requires.Modifier.TRANSITIVE))
                .forEach(edge -> packages.addAll(readable(edge.name())));
        return packages;
    }
}
