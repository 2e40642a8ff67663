package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Program;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's example in a JVM that has only the jars that an application gets. */
@EnabledIfSystemProperty(named = "etcd.jar", matches = ".+")
@ExtendWith(SteleExtension.class)
final class PackagedIT {
    private static final Pattern EXAMPLE =
            Pattern.compile("```java\n([^`]*class OnEtcd[^`]*)```\n\n```text\n([^`]*)```");

    @Test
    @Tag("slow")
    void shouldRunTheExampleOnBothPathsAndNameTheMissingArtifact(EmbeddedStele server, @TempDir Path directory)
            throws Exception {
        Matcher example = EXAMPLE.matcher(Files.readString(Path.of("../../docs/java-client.md")));
        assertTrue(example.find());
        String client = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> jar.matches(".*/(stele-(client|protocol|transport)|agrona)-[^/]*\\.jar"))
                .collect(Collectors.joining(File.pathSeparator));
        String all = client + File.pathSeparator + System.getProperty("etcd.jar");
        Path source = Files.writeString(directory.resolve("OnEtcd.java"), example.group(1));
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", client, source.toString()));
        String classes = directory + File.pathSeparator;
        try (Proxy proxy = new Proxy(server.endpoints())) {
            assertEquals(example.group(2), run(proxy, "-cp", classes + all));
            assertEquals(example.group(2), run(proxy, "-cp", classes, "-p", all, "--add-modules=io.stele.client"));
            String error = run(proxy, "-cp", classes + client);
            assertTrue(error.contains("if the server is etcd, add the dependency io.stele:stele-client-etcd"), error);
        }
    }

    @Test
    void shouldHaveNoClassOrServiceThatAnotherLibraryCouldSee() throws IOException {
        try (ZipFile jar = new ZipFile(System.getProperty("etcd.jar"))) {
            assertEquals(
                    List.of(),
                    jar.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.matches(".*\\.class|META-INF/services/.+"))
                            .filter(name -> !name.matches(
                                    "module-info.class|io/stele/client/etcd/.*|.*/io\\.stele\\.client\\..*"))
                            .toList());
        }
    }

    private static String run(Proxy proxy, String... options) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("OnEtcd", proxy.endpoint()));
        String output = Program.jdk("java").run(arguments).output();
        return output.replaceAll("(?m)^(NOTE: )?Picked up .*\n|^WARNING: .*\n", ""); // the JVM's own lines
    }
}
