package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher changes variables for its JVM. The program that {@code lock} runs must not see that. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class CallersEnvironmentTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    /** Every shell sets the first four, and {@code lock} adds the others. */
    private static final String EXPECTED_CHANGES = "_|SHLVL|PWD|OLDPWD|(ETCD|STELE)_LOCK_.*";

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"LC_ALL=C", "LC_ALL=", "LANG=C", "LC_CTYPE=POSIX", "LANG=xx_XX.UTF-8"})
    void shouldRunTheProgramWithTheCallersVariables(String locale) throws Exception {
        Map<String, String> given = new TreeMap<>(Map.of(
                "PATH", System.getenv("PATH"),
                "JAVA_HOME", System.getProperty("java.home"),
                "STELECTL_CONTEXT", "none",
                "JAVA_TOOL_OPTIONS", "-Xmx300m -Dsite='far north'",
                "JDK_JAVA_OPTIONS", "-Xms20m",
                "_JAVA_OPTIONS", "-Da==b",
                "module", "the caller's",
                "main", "the caller's"));
        given.put(locale.split("=", 2)[0], locale.split("=", 2)[1]);
        Path output = root.resolve("output");
        Path errors = root.resolve("errors");
        ProcessBuilder builder = Program.of(install().toString())
                .builder(List.of(
                        "--endpoints=" + CTL.server().endpoint(0),
                        "--dial-timeout=1m",
                        "--command-timeout=1m",
                        "lock",
                        "--ttl=600",
                        "nightly",
                        "env"))
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().clear();
        builder.environment().putAll(given);
        assertEquals(0, builder.start().waitFor(), Files.readString(errors));

        Map<String, String> seen = new TreeMap<>();
        Files.readAllLines(output).forEach(line -> seen.put(line.split("=", 2)[0], line.split("=", 2)[1]));
        seen.keySet().removeIf(name -> name.matches(EXPECTED_CHANGES));
        assertEquals(given, seen);
    }

    @Test
    void shouldRunTheProgramWithTheCallersLimitOfOpenFiles() throws Exception {
        Path output = root.resolve("output");
        Path errors = root.resolve("errors");
        String script = "ulimit -Sn 500 && exec \"$0\" --endpoints=$1 --dial-timeout=1m --command-timeout=1m"
                + " lock --ttl=600 limited -- sh -c 'ulimit -Sn'";
        ProcessBuilder builder = Program.of("sh")
                .builder(
                        List.of("-c", script, install().toString(), CTL.server().endpoint(0)))
                .redirectError(errors.toFile())
                .redirectOutput(output.toFile());
        builder.environment().put("STELECTL_CONTEXT", "none");
        assertEquals(0, builder.start().waitFor(), Files.readString(errors));
        assertEquals("500\n", Files.readString(output));
    }

    /** A package whose jars are links to this JVM's class path. */
    private Path install() throws Exception {
        for (String file : List.of("bin/.launch.sh", "bin/stelectl", "config/jvm.flags")) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.copy(Path.of("../..", file), root.resolve(file));
        }
        Files.createDirectory(root.resolve("lib"));
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(":", -1)) {
            Path target = Path.of(entry).toAbsolutePath();
            if (Files.exists(target)) {
                String jar = "lib/" + jars.size() + ".jar";
                Files.createSymbolicLink(root.resolve(jar), target);
                jars.add(jar);
            }
        }
        Files.writeString(root.resolve("lib/classpath.txt"), String.join(":", jars));
        Files.createFile(root.resolve("lib/cds")); // no room for an archive, so no training run
        return root.resolve("bin/stelectl");
    }
}
