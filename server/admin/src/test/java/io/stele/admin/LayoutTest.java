package io.stele.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** The rules for the source tree under {@code server/}. */
final class LayoutTest {
    private static final Path SERVER = Path.of("..");
    private static final String DESCRIPTION = "package-info.java";
    private static final int CLASSES_MAX = 30;

    @Test
    void shouldKeepEachPackageSmall() throws IOException {
        packages()
                .forEach((directory, files) -> assertTrue(
                        files.stream()
                                        .filter(file -> !file.endsWith(DESCRIPTION))
                                        .count()
                                <= CLASSES_MAX,
                        directory + " has more than " + CLASSES_MAX + " classes: split it by job"));
    }

    @Test
    void shouldDescribeEachPackage() throws IOException {
        for (Path directory : packages().keySet()) {
            Path file = directory.resolve(DESCRIPTION);
            assertTrue(
                    Files.exists(file) && Files.readString(file).startsWith("/**"),
                    file + " must say what belongs in the package");
        }
    }

    /** An application inherits each dependency of these modules that is neither optional nor for their tests. */
    @Test
    void shouldKeepThisModuleFromAnApplicationThatEmbedsAMember() throws IOException, XPathExpressionException {
        String inherited = "count(//*[local-name()='dependency'][*='stele-admin']"
                + "[not(*[local-name()='optional']='true' or *[local-name()='scope']='test')])";
        for (Path module : Stream.concat(modules(SERVER).stream(), modules(SERVER.resolve("../integrations")).stream())
                .toList()) {
            InputSource pom = new InputSource(module.resolve("pom.xml").toUri().toString());
            assertEquals("0", XPathFactory.newInstance().newXPath().evaluate(inherited, pom), module.toString());
        }
    }

    /** The files of each production package, by its directory. */
    private static Map<Path, List<Path>> packages() throws IOException {
        Stream.Builder<Path> sources = Stream.builder();
        for (Path module : modules(SERVER)) {
            try (Stream<Path> tree = Files.walk(module.resolve("src/main/java"))) {
                tree.filter(file -> file.toString().endsWith(".java")).forEach(sources);
            }
        }
        return sources.build().collect(Collectors.groupingBy(Path::getParent));
    }

    private static List<Path> modules(Path group) throws IOException {
        try (Stream<Path> entries = Files.list(group)) {
            List<Path> modules = entries.filter(entry -> Files.exists(entry.resolve("pom.xml")))
                    .toList();
            assertFalse(modules.isEmpty(), group + " has no module");
            return modules;
        }
    }
}
