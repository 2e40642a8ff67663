package io.stele.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads the sources, because class files, and so ArchUnit, show no import that only Javadoc or a constant needs. */
final class ImportCyclesTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    private static final Pattern PACKAGE = Pattern.compile("(?m)^package (.+);");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?([a-z0-9.]+)\\.[A-Z]");

    /** For each package, the packages that it imports, each with one file that does. */
    private final Map<String, Map<String, String>> imports = new TreeMap<>();

    @Test
    void shouldHaveNoCycleBetweenPackages() throws IOException {
        for (String module : matches(MODULE, Files.readString(ROOT.resolve("pom.xml")))) {
            Path sources = ROOT.resolve(module).resolve("src/main/java");
            if (Files.isDirectory(sources)) {
                try (Stream<Path> files = Files.walk(sources)) {
                    for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                        add(file.getFileName().toString(), Files.readString(file));
                    }
                }
            }
        }

        assertTrue(imports.get("io.stele.machine.kv").containsKey("io.stele.machine.record"));
        assertEquals(List.of(), importsInCycles());
    }

    @Test
    void shouldNameEachImportOfACycle() {
        add("A", "package a;\nimport a.Other.Nested;\nimport b.B;\nimport d.D;");
        add("B", "package b;\nimport static c.C.CONSTANT;");
        add("C", "package c;\nimport a.A;");

        assertEquals(List.of("A imports b", "B imports c", "C imports a"), importsInCycles());
    }

    private void add(String file, String source) {
        for (String own : matches(PACKAGE, source)) {
            Map<String, String> targets = imports.computeIfAbsent(own, name -> new TreeMap<>());
            matches(IMPORT, source).forEach(target -> targets.putIfAbsent(target, file));
            targets.remove(own);
        }
    }

    private List<String> importsInCycles() {
        List<String> found = new ArrayList<>();
        imports.forEach((own, targets) -> targets.forEach((target, file) -> {
            if (reaches(target, own, new HashSet<>())) {
                found.add(file + " imports " + target);
            }
        }));
        return found;
    }

    private boolean reaches(String from, String to, Set<String> visited) {
        Set<String> targets = imports.getOrDefault(from, Map.of()).keySet();
        return from.equals(to) || (visited.add(from) && targets.stream().anyMatch(next -> reaches(next, to, visited)));
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
