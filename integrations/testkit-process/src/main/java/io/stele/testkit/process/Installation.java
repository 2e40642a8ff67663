package io.stele.testkit.process;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The bundled server, unpacked in a temporary directory, and the {@link Janitor} that removes it. */
final class Installation {
    private static final long CLOSE_SECONDS_MAX = 60;
    private static final List<String> SMALL_JVM =
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

    private final Path directory;
    private final Process janitor;
    private final List<String> serverCommand = new ArrayList<>(SMALL_JVM);

    Installation() throws IOException {
        directory = Files.createTempDirectory("stele-process");
        try {
            unpack("Janitor.class", directory.resolve(Janitor.class.getName().replace('.', '/') + ".class"));
            List<String> arguments = new ArrayList<>(SMALL_JVM);
            arguments.addAll(
                    List.of("-Xmx16m", "-cp", directory.toString(), Janitor.class.getName(), directory.toString()));
            janitor = java(arguments, "janitor").start();
        } catch (IOException | RuntimeException e) {
            Janitor.delete(directory.toFile());
            throw e;
        }
    }

    void unpackServer() throws IOException {
        Path lib = directory.resolve("lib");
        List<String> classPath = new ArrayList<>();
        for (String jar : text("server/jars.txt").strip().split(",", -1)) {
            String name = jar.substring(jar.lastIndexOf('/') + 1);
            unpack("server/" + name, lib.resolve(name));
            classPath.add(lib.resolve(name).toString());
        }
        text("server/jvm.flags").lines().filter(line -> line.startsWith("-")).forEach(serverCommand::add);
        serverCommand.addAll(List.of("-Xmx256m", "-XX:MaxDirectMemorySize=1g", "-XX:+ExitOnOutOfMemoryError"));
        Path arguments = lib.resolve("classpath.args"); // too long for a command line on some systems
        Files.writeString(
                arguments, "-cp \"" + String.join(File.pathSeparator, classPath).replace("\\", "\\\\") + "\"");
        serverCommand.addAll(List.of("@" + arguments, "io.stele.admin.cli.Main"));
    }

    Path directory() {
        return directory;
    }

    Process startServer(String name, List<String> flags) throws IOException {
        List<String> arguments = new ArrayList<>(serverCommand);
        arguments.addAll(flags);
        Process process = java(arguments, name).start();
        try {
            OutputStream toJanitor = janitor.getOutputStream();
            toJanitor.write((process.pid() + "\n").getBytes(StandardCharsets.UTF_8));
            toJanitor.flush();
        } catch (IOException e) {
            process.destroyForcibly();
            throw e;
        }
        return process;
    }

    String log(String name) throws IOException {
        return new String(Files.readAllBytes(directory.resolve(name + ".log")), StandardCharsets.UTF_8);
    }

    /** Has the janitor stop all servers and delete the directory. */
    void close() throws IOException, InterruptedException {
        janitor.getOutputStream().close();
        janitor.waitFor(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        Janitor.delete(directory.toFile());
        if (Files.exists(directory)) {
            throw new IOException("cannot delete " + directory);
        }
    }

    /** The test's environment must not configure the members or attach its agents to them. */
    private ProcessBuilder java(List<String> arguments, String logName) {
        List<String> command = new ArrayList<>(arguments);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(logName + ".log").toFile()));
        builder.environment().keySet().removeIf(name -> name.matches("(STELE|ETCD)_.*|.*JAVA_(TOOL_)?OPTIONS"));
        return builder;
    }

    private static void unpack(String resource, Path target) throws IOException {
        Files.createDirectories(target.getParent());
        try (InputStream in = open(resource)) {
            Files.copy(in, target);
        }
    }

    private static String text(String resource) throws IOException {
        try (InputStream in = open(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static InputStream open(String resource) throws IOException {
        InputStream in = Installation.class.getResourceAsStream(resource);
        if (in == null) {
            throw new IOException("stele-testkit-process lacks " + resource + "; build it with mvn package");
        }
        return in;
    }
}
