package io.stele.testkit.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.harness.Program;
import java.io.File;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Here, because this module's tests get the client's finished jar. */
@Tag("slow")
@Tag("long")
final class ModulePathTest {
    private static final String MAIN = """
            package app;

            import io.stele.client.*;
            import io.stele.protocol.codec.ErrorCode;

            public class Main {
                static final java.io.PrintStream OUT = System.out;

                public static void main(String[] args) {
                    try (SteleClient client = SteleClient.connect(args[0])) {
                        client.blocking().put("a", "1");
                        new io.stele.client.recipes.Barrier(client, "b").hold().join();
                        client.kv().stream(Bytes.of("a"), GetOptions.DEFAULT, pair -> OUT.print(
                                pair.buffer().getStringWithoutLengthUtf8(pair.valueOffset(), 1))).join();
                        client.auth().addUser("user" + System.nanoTime(), "password").join();
                        client.blocking().revoke(1);
                    } catch (SteleException e) {
                        OUT.print(e.code() == ErrorCode.NOT_FOUND);
                    }
                }
            }
            """;

    @TempDir
    private Path directory;

    @Test
    void shouldNeedOneRequires() throws Exception {
        String modulePath = compile("io.stele.client", MAIN);
        try (ProcessStele stele = ProcessStele.start()) {
            assertEquals(
                    "1true",
                    Program.jdk("java")
                            .in(directory)
                            .output(
                                    "-p",
                                    modulePath + File.pathSeparator + "out",
                                    "-m",
                                    "app/app.Main",
                                    stele.endpoints()));
        }
    }

    /** As the manual describes it: the jar of Agrona that has a descriptor goes first. */
    @Test
    void shouldLinkARuntimeImage() throws Exception {
        String modulePath = String.join(
                File.pathSeparator,
                Path.of("../../transport/protocol/target/modules")
                        .toAbsolutePath()
                        .toString(),
                compile("io.stele.client", MAIN),
                "out");
        Program.jdk("jlink").in(directory).output("-p", modulePath, "--add-modules", "app", "--output", "image");
        try (ProcessStele stele = ProcessStele.start()) {
            assertEquals(
                    "1true",
                    Program.of(directory.resolve("image/bin/java").toString())
                            .output("-m", "app/app.Main", stele.endpoints()));
        }
    }

    /** Compiles an application that requires one module, and returns its module path. */
    private String compile(String module, String main) throws Exception {
        Path[] jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().matches("(stele-(client|protocol|transport)|agrona)-.*jar"))
                .toArray(Path[]::new);
        String modulePath =
                required(ModuleFinder.of(jars), module).distinct().collect(Collectors.joining(File.pathSeparator));
        Files.writeString(directory.resolve("module-info.java"), "module app { requires " + module + "; }");
        Files.writeString(directory.resolve("Main.java"), main);
        assertEquals(
                "",
                Program.jdk("javac")
                        .in(directory)
                        .output("-p", modulePath, "-d", "out", "module-info.java", "Main.java"));
        return modulePath;
    }

    /** Like Maven, which puts on the module path only what descriptors require. */
    private static Stream<String> required(ModuleFinder finder, String name) {
        return finder.find(name).stream()
                .flatMap(module -> Stream.concat(
                        Stream.of(location(module)),
                        module.descriptor().requires().stream()
                                .map(ModuleDescriptor.Requires::name)
                                .flatMap(next -> required(finder, next))));
    }

    private static String location(ModuleReference module) {
        return Path.of(module.location().orElseThrow()).toString();
    }
}
