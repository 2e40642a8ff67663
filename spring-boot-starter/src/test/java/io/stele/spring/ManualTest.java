package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManualTest {
    private static final Pattern EXAMPLE = Pattern.compile("(?ms)^```java\\R(.*?)^```");
    private static final Pattern TYPE = Pattern.compile("(?m)^(?:public )?(?:class|record) (\\w+)");

    @Test
    void shouldCompileEveryExample(@TempDir Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-d",
                directory.toString(),
                "-cp",
                System.getProperty("java.class.path"),
                "-sourcepath",
                "../testkit-process/src/main/java"));
        int optionCount = arguments.size();
        Matcher examples = EXAMPLE.matcher(Files.readString(Path.of("../docs/spring-boot.md")));
        while (examples.find()) {
            Matcher type = TYPE.matcher(examples.group(1));
            if (!examples.group(1).startsWith("open module")) { // ModulePathIT compiles that one
                assertTrue(type.find(), "not a complete file: " + examples.group(1));
                arguments.add(Files.writeString(directory.resolve(type.group(1) + ".java"), examples.group(1))
                        .toString());
            }
        }
        assertTrue(arguments.size() > optionCount, "the page has no examples");
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, output, output, arguments.toArray(String[]::new));
        assertEquals(0, status, output.toString(StandardCharsets.UTF_8));
    }
}
