package io.stele.systemtests.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.util.JavacTask;
import io.stele.systemtests.manual.ManualPage.Block;
import io.stele.testkit.EmbeddedStele;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles the Java examples of every page, and runs those whose output the page shows. */
@Isolated
final class ManualJavaTest {
    /** Libraries that only the examples need. The POM copies them, so that the servers under test do not load them. */
    private static final Path LIBRARIES = Path.of("target/manual-libraries");

    @TempDir
    private Path classes;

    static Stream<ManualPage> pagesWithJava() throws IOException {
        return ManualPage.all().stream().filter(page -> !page.blocks("java").isEmpty());
    }

    static Stream<ManualPage> pagesWithPrograms() throws IOException {
        return pagesWithJava().filter(page -> !programs(page).isEmpty());
    }

    @ParameterizedTest
    @MethodSource("pagesWithJava")
    void shouldCompileEveryExample(ManualPage page) throws IOException {
        assertEquals("", compile(page));
    }

    @ParameterizedTest
    @MethodSource("pagesWithPrograms")
    @Tag("slow")
    void shouldPrintWhatThePageShows(ManualPage page) throws Exception {
        assertEquals("", compile(page));
        URL[] path = {classes.toUri().toURL()};
        try (EmbeddedStele stele = EmbeddedStele.start();
                URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
            for (Map.Entry<String, String> program : programs(page).entrySet()) {
                String printed = run(loader.loadClass(program.getKey()), stele.endpoints());
                assertEquals(program.getValue(), printed, page + ": " + program.getKey());
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldNameTheLineOfAMistake() throws IOException {
        String errors =
                compile(new ManualPage("a.md", "1. Step\n\n   ```java\n   client.kv();\n   client.vk();\n   ```\n"));
        assertTrue(errors.startsWith("a.md:5: cannot find symbol"), errors);
    }

    /** The classes that take an endpoint as their argument, each with the text block that directly follows it. */
    private static Map<String, String> programs(ManualPage page) {
        Map<String, String> programs = new LinkedHashMap<>();
        for (Block java : page.blocks("java")) {
            for (Block output : page.blocks("text")) {
                if (java.text().contains("args[0]") && output.firstLine() == java.lastLine() + 2) {
                    programs.put(JavaExample.of(java).className(), output.text());
                }
            }
        }
        return programs;
    }

    /** Returns the errors. A module's declaration is only parsed: the starter's ModulePathIT has a module path. */
    private String compile(ManualPage page) throws IOException {
        Map<Boolean, List<JavaExample>> byIsModule =
                page.blocks("java").stream().map(JavaExample::of).collect(Collectors.groupingBy(JavaExample::isModule));
        List<String> options = List.of("-proc:none", "-d", classes.toString(), "-cp", classPath());
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        try (JavaFileManager files = compiler.getStandardFileManager(found, Locale.ROOT, UTF_8)) {
            for (Map.Entry<Boolean, List<JavaExample>> group : byIsModule.entrySet()) {
                JavacTask task = (JavacTask) compiler.getTask(null, files, found, options, null, group.getValue());
                var unused = group.getKey() ? task.parse() : task.generate();
            }
        }
        return found.getDiagnostics().stream()
                .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                .map(each -> page + ":" + each.getLineNumber() + ": " + each.getMessage(Locale.ROOT))
                .collect(Collectors.joining("\n"));
    }

    private static String classPath() throws IOException {
        try (Stream<Path> jars = Files.list(LIBRARIES)) {
            return Stream.concat(Stream.of(System.getProperty("java.class.path")), jars.map(Path::toString))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    private static String run(Class<?> program, String endpoint) throws ReflectiveOperationException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream console = System.out;
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            program.getMethod("main", String[].class).invoke(null, (Object) new String[] {endpoint});
        } finally {
            System.setOut(console);
        }
        return printed.toString(UTF_8);
    }
}
