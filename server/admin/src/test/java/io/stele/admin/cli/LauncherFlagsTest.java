package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of {@code bin/} with a {@code java} that prints its arguments, and gives those to a real JVM. */
@EnabledOnOs(OS.LINUX)
final class LauncherFlagsTest {
    private static final long MIB = 1 << 20;
    private static final Pattern OPTION = Pattern.compile("(?m)^-XX:[+-]?(\\w+)");

    private final Map<String, String> variables = new HashMap<>();
    private Path root;

    @BeforeEach
    void copyCommands(@TempDir Path directory) throws IOException {
        root = directory.toRealPath().resolve("any name");
        copy("bin/.launch.sh", "bin/stele", "bin/stelectl", "bin/stele-bench", "bin/stele-sim", "config/jvm.flags");
        write("tools/bin/java", """
                #!/bin/sh
                case $1 in -XX:ArchiveClassesAtExit=*) echo classes >"${1#*=}" && echo training >>calls ;; esac
                printf '%s\\n' "$@" >>visible
                for word; do
                    case $word in
                        @/proc/self/fd/*) xargs printf '%s\\n' <"${word#@}" ;;
                        *) printf '%s\\n' "$word" ;;
                    esac
                done
                """);
        write("tools/bin/mvn", """
                #!/bin/sh
                echo build >>calls
                mkdir -p server/gateway/target
                touch server/gateway/target/stele-gateway-1.jar
                echo "$PWD/server/node/target/stele-node-1.jar" >server/gateway/target/classpath.txt
                """);
        write("calls", "");
        variables.put("PATH", root.resolve("tools/bin") + ":" + System.getenv("PATH"));
    }

    /** The JVM is told to ignore unknown options, so it would not report a misspelled one. */
    @ParameterizedTest
    @ValueSource(strings = {"stele", "stelectl", "stele-bench"})
    void shouldPassOnlyOptionsThatTheJvmHas(String command) throws Exception {
        installJars();
        List<String> arguments = launch(command);
        Map<String, String> settings = settingsOf(arguments);
        String passed = Files.readString(root.resolve("config/jvm.flags")) + String.join("\n", arguments);
        List<String> names =
                OPTION.matcher(passed).results().map(found -> found.group(1)).toList();
        assertFalse(names.isEmpty());
        names.forEach(name -> assertTrue(settings.containsKey(name), name));
    }

    @Test
    void shouldBoundTheServersMemoryAndExitWhenItRunsOut() throws Exception {
        installJars();
        Map<String, String> settings = settingsOf(launch("stele"));
        long heap = Long.parseLong(settings.get("MaxHeapSize"));
        long direct = Long.parseLong(settings.get("MaxDirectMemorySize"));
        long memory = Long.parseLong(settings.get("MaxRAM"));
        assertTrue(heap >= Math.min(memory / 4, 30_720 * MIB) - 4 * MIB && heap < memory / 2, "heap " + heap);
        assertTrue(direct > 0 && heap + direct < memory, "direct memory " + direct);
        assertEquals("true", settings.get("ExitOnOutOfMemoryError"));
    }

    @Test
    void shouldLetTheUserOverrideTheLimits() throws Exception {
        installJars();
        variables.put("STELE_JAVA_OPTS", " -Xmx512m  -XX:MaxDirectMemorySize=77m");
        Map<String, String> settings = settingsOf(launch("stele"));
        assertEquals(512 * MIB, Long.parseLong(settings.get("MaxHeapSize")));
        assertEquals(77 * MIB, Long.parseLong(settings.get("MaxDirectMemorySize")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"stele configure", "stele cluster wait-to-stop", "stele --version", "stelectl get", "trial"})
    void shouldKeepTheMembersPortsFilesAndMemoryFromOtherJvms(String command) throws Exception {
        installJars();
        List<String> exclusive = List.of(
                "-Dcom.sun.management.jmxremote.port=9010",
                "-javaagent:exporter.jar=9404",
                "-Xlog:gc*:file=gc.log",
                "-Xlog:gc",
                "-Xlog:safepoint:stdout:time",
                "-verbose:gc",
                "-XX:StartFlightRecording=filename=a.jfr",
                "-XX:+AlwaysPreTouch",
                "-Xms4g");
        write("options", "# the operator's\n-Dfrom.file=1 -agentlib:jdwp=address=5005\n");
        variables.put("STELE_JAVA_OPTS", String.join(" ", exclusive) + " -Xmx5g @options");
        variables.put("JAVA_TOOL_OPTIONS", "-XX:OnError='kill -9 %p' -Dhttps.nonProxyHosts=\"a b\"");
        variables.put("STELE_COMMAND_JAVA_OPTS", "-Xms32m");
        assertTrue(launch("stele").containsAll(exclusive));
        assertTrue(launch("stele", "cluster", "start").containsAll(exclusive));

        if (command.equals("trial")) {
            variables.put("STELE_HOST_TRIAL", "/trial.yaml");
        }
        String[] words = command.replace("trial", "stele --config-file").split(" ", -1);
        List<String> arguments = launch(words[0], Arrays.copyOfRange(words, 1, words.length));
        List<String> given = arguments.subList(arguments.indexOf("-Xmx5g") - 1, arguments.indexOf("-Xms32m"));
        assertEquals(List.of("-Dhttps.nonProxyHosts=a b", "-Xmx5g", "-Dfrom.file=1"), given);
        assertTrue(Collections.disjoint(arguments, exclusive));
    }

    @ParameterizedTest
    @CsvSource({
        "stele, STELE_JAVA_OPTS, UseSerialGC",
        "stele, JAVA_TOOL_OPTIONS, UseParallelGC",
        "stelectl, JAVA_TOOL_OPTIONS, UseG1GC",
        "stelectl, STELE_COMMAND_JAVA_OPTS, UseParallelGC",
        "stele-bench, JDK_JAVA_OPTIONS, UseG1GC",
        "stele-sim, STELE_JAVA_OPTS, UseSerialGC"
    })
    void shouldLetTheUsersOptionsReplaceTheCommandsOwn(String command, String variable, String collector)
            throws Exception {
        installJars();
        variables.put(variable, "-XX:+" + collector + " -Xmx300m\n-XX:MaxDirectMemorySize=77m -Xss768k");
        List<String> arguments = launch(command);
        Map<String, String> settings = settingsOf(arguments);
        assertEquals("true", settings.get(collector));
        assertEquals(300 * MIB, Long.parseLong(settings.get("MaxHeapSize")));
        assertEquals(77 * MIB, Long.parseLong(settings.get("MaxDirectMemorySize")));
        assertEquals("768", settings.get("ThreadStackSize"));
    }

    @ParameterizedTest
    @CsvSource({"stele, STELE_JAVA_OPTS", "stele, JAVA_TOOL_OPTIONS", "stele-bench, JDK_JAVA_OPTIONS"})
    void shouldTakeTheUsersHeapAsAShareOfTheMemory(String command, String variable) throws Exception {
        installJars();
        variables.put(variable, "-XX:MaxRAM=100g -XX:MaxRAMPercentage=75 -XX:InitialRAMPercentage=0.125");
        Map<String, String> settings = settingsOf(launch(command));
        assertEquals(76_800 * MIB, Long.parseLong(settings.get("MaxHeapSize")));
        assertEquals(128 * MIB, Long.parseLong(settings.get("InitialHeapSize")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"STELE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void shouldWriteTheUsersLogOfCollections(String variable) throws Exception {
        installJars();
        variables.put(variable, "-XX:+UseSerialGC -Xlog:gc:file=gc.log");
        settingsOf(launch("stele"));
        assertTrue(Files.readString(root.resolve("gc.log")).contains("Using Serial"));
    }

    @ParameterizedTest
    @CsvSource({"stele, STELE_JAVA_OPTS", "stelectl, STELE_JAVA_OPTS", "stelectl, STELE_COMMAND_JAVA_OPTS"})
    void shouldReadQuotesInTheUsersOptions(String command, String variable) throws Exception {
        installJars();
        variables.put(variable, "-Dsite=\"far north\" \"-Da=b c\" -Dword=it's -Dlast=1");
        List<String> arguments = launch(command);
        assertTrue(
                arguments.containsAll(List.of("-Dsite=far north", "-Da=b c", "-Dword=it's", "-Dlast=1")),
                arguments::toString);
    }

    /** Covers the training run too, which the first start makes. */
    @ParameterizedTest
    @ValueSource(strings = {"stele", "stele migrate", "stelectl watch", "stele-bench", "stele-sim"})
    void shouldShowNoOptionOfTheUserAmongTheArguments(String command) throws Exception {
        installJars();
        write("options", "-Dfile=secret\n");
        for (String name : List.of(
                "JAVA_TOOL_OPTIONS",
                "JDK_JAVA_OPTIONS",
                "_JAVA_OPTIONS",
                "STELE_JAVA_OPTS",
                "STELE_COMMAND_JAVA_OPTS")) {
            variables.put(name, "-Dfirst=secret @options -XX:VMOptionsFile=options -D" + name + "=secret");
        }
        String[] words = command.split(" ", -1);
        assertTrue(launch(words[0], Arrays.copyOfRange(words, 1, words.length)).contains("-DSTELE_JAVA_OPTS=secret"));
        String visible = Files.readString(root.resolve("visible"));
        assertFalse(visible.contains("secret"), visible);
    }

    @Test
    void shouldGiveARealJvmTheUsersOptionsUnchangedAndInOrder() throws Exception {
        installJars();
        write("lib/cds", ""); // no room for an archive, so no training run
        write("options", "-Dfirst=2 -Dsecond=2\n");
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put(
                "STELE_COMMAND_JAVA_OPTS",
                "-Dfirst=1 @options -Dsecond=3 '-Dodd=a \"b\" \\n #c\nd\\' -XshowSettings:properties --version");
        String output = run(0, List.of(root + "/bin/stelectl"));
        for (String line : List.of("first = 2\n", "second = 3\n", "odd = a \"b\" \\n #c\nd\\\n")) {
            assertTrue(output.contains(line), output);
        }
    }

    @Test
    void shouldQuoteTheOptionsOfALocalMember() throws Exception {
        String odd = "a \"b\" \\n #c\nd\\";
        write("options", LocalMember.optionFile(List.of("-Dodd=" + odd, "-XshowSettings:properties", "--version")));
        String output = run(0, List.of(System.getProperty("java.home") + "/bin/java", "@options"));
        assertTrue(output.contains("odd = " + odd + "\n"), output);
    }

    @Test
    void shouldFindTheUsersCollectorInAFileOfOptions() throws Exception {
        installJars();
        write("options", "-XX:+UseParallelGC\n");
        variables.put("STELE_JAVA_OPTS", "@options");
        assertEquals("true", settingsOf(launch("stele")).get("UseParallelGC"));
    }

    @Test
    void shouldPassTheListedJarsAndTheArgumentsAsTyped() throws Exception {
        installJars();
        write("lib/stele-server-0.jar", "");
        write("lib/gateway-jars.txt", "lib/stele-server-1.jar");
        List<String> arguments = launch("stele", "a b", "", "--", "*");
        String jars = root + "/lib/stele-server-1.jar:" + root + "/lib/stele-gateway-1.jar";
        assertEquals(
                List.of(jars, Main.class.getName(), "a b", "", "--", "*"),
                arguments.subList(arguments.indexOf("-cp") + 1, arguments.size()));
    }

    @Test
    void shouldNotBuildAPackageThatHasLostItsJars() throws Exception {
        String output = run(1, List.of(root + "/bin/stele"));
        assertTrue(output.contains("classpath.txt is missing: install again"), output);
        assertCalls();
    }

    @Test
    void shouldBuildACheckoutOnlyWhenItIsOutdated() throws Exception {
        copy("bin/.checkout.sh");
        launch("stele");
        assertCalls("build", "training");
        launch("stele");
        assertCalls();

        for (String built : List.of("classpath.txt", "cds/Main-unknown.jsa")) {
            Files.setLastModifiedTime(root.resolve("server/gateway/target/" + built), FileTime.fromMillis(0));
        }
        write("perf/src/main/Unrelated.java", "");
        launch("stele");
        assertCalls();
        write("server/node/src/main/Changed.java", "");
        variables.put("STELE_NO_BUILD", "1");
        launch("stele");
        assertCalls();
        variables.remove("STELE_NO_BUILD");
        launch("stele");
        assertCalls("build", "training");
    }

    private void assertCalls(String... expected) throws IOException {
        assertEquals(List.of(expected), Files.readAllLines(root.resolve("calls")));
        write("calls", "");
    }

    private void installJars() throws IOException {
        List<String> jars = List.of("lib/stele-server-1.jar", "lib/stele-gateway-1.jar", "lib/stele-perf-1.jar");
        for (String jar : jars) {
            write(jar, "");
        }
        write("lib/classpath.txt", String.join(":", jars));
    }

    private List<String> launch(String name, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(root + "/bin/" + name));
        command.addAll(List.of(arguments));
        return run(0, command).lines().toList();
    }

    private Map<String, String> settingsOf(List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(arguments.subList(0, arguments.indexOf("-cp")));
        command.addAll(List.of("-Xshare:off", "-XX:+PrintFlagsFinal", "-version"));
        Map<String, String> settings = new HashMap<>();
        Matcher setting = Pattern.compile(" (\\w+) += (\\S*)").matcher(run(0, command));
        while (setting.find()) {
            settings.put(setting.group(1), setting.group(2));
        }
        return settings;
    }

    private String run(int exitCode, List<String> command) throws Exception {
        Path output = root.resolve("output");
        ProcessBuilder builder = new Program(command, Map.of(), root)
                .builder(List.of())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(variables);
        assertEquals(exitCode, builder.start().waitFor(), Files.readString(output));
        return Files.readString(output);
    }

    private void copy(String... files) throws IOException {
        for (String file : files) {
            write(file, Files.readString(Path.of("../..", file)));
        }
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }
}
