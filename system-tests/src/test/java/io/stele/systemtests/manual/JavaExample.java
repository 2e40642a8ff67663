package io.stele.systemtests.manual;

import java.net.URI;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.SimpleJavaFileObject;

/**
 * A Java block as a source file, with the page's line numbers. A block that declares a type is compiled as it is. Any
 * other is the body of a method, which has its own imports and those below, and the variables below.
 */
final class JavaExample extends SimpleJavaFileObject {
    private static final String IMPORTS = """
            import static org.junit.jupiter.api.Assertions.*;
            import io.stele.client.*;
            import io.stele.client.metrics.*;
            import io.stele.client.recipes.*;
            import io.stele.server.Server;
            import io.stele.server.config.ServerOptions;
            import io.stele.server.node.agent.FailStop;
            import io.stele.testkit.*;
            import io.stele.testkit.process.*;
            import java.nio.file.Path;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import picocli.CommandLine;
            """;
    private static final String VARIABLES =
            "SteleClient client; String password; io.micrometer.core.instrument.MeterRegistry registry;";
    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;");
    private static final Pattern TYPE =
            Pattern.compile("(?m)^(?:public |final |abstract )*(?:class|record|interface|enum) (\\w+)");

    private final String className;
    private final String source;

    private JavaExample(String className, String source) {
        super(URI.create("string:///" + className + ".java"), Kind.SOURCE);
        this.className = className;
        this.source = source;
    }

    static JavaExample of(ManualPage.Block block) {
        String text = "\n".repeat(block.firstLine()) + block.text();
        if (block.text().matches("(?s)(open )?module .*")) {
            return new JavaExample("module-info", text);
        }
        Matcher type = TYPE.matcher(text);
        if (type.find()) {
            return new JavaExample(type.group(1), text);
        }
        String name = "Line" + block.firstLine();
        String imports =
                IMPORT.matcher(IMPORTS + text).results().map(MatchResult::group).collect(Collectors.joining());
        return new JavaExample(
                name,
                imports + "class " + name + " {" + VARIABLES + "void run() throws Exception {"
                        + IMPORT.matcher(text).replaceAll("") + "}}");
    }

    String className() {
        return className;
    }

    boolean isModule() {
        return className.equals("module-info");
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return source;
    }
}
