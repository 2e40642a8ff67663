package io.stele.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Compiles and runs each example of the recipes' page, and compares what it prints with the page. */
@Isolated
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class RecipesManualTest {
    private static final Pattern EXAMPLE =
            Pattern.compile("```java\n([^`]*?public class (\\w+)[^`]*)```\n\n```text\n([^`]*)```");

    @Test
    void shouldPrintWhatThePageSays(EmbeddedStele stele, @TempDir Path classes) throws Exception {
        String page = Files.readString(Path.of("../docs/java-recipes.md"));
        List<MatchResult> examples = EXAMPLE.matcher(page).results().toList();
        assertEquals(Pattern.compile("```java").matcher(page).results().count(), examples.size(), "examples");
        compile(examples, classes);
        URL[] path = {classes.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
            for (MatchResult example : examples) {
                String name = example.group(2);
                assertEquals(example.group(3), run(loader.loadClass(name), stele.endpoints()), name);
            }
        }
    }

    private static void compile(List<MatchResult> examples, Path classes) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")));
        for (MatchResult example : examples) {
            Path source = classes.resolve(example.group(2) + ".java");
            arguments.add(Files.writeString(source, example.group(1)).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertEquals(0, exitCode, errors.toString(UTF_8));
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
