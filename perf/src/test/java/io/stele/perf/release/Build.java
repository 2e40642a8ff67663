package io.stele.perf.release;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A built checkout of Stele, with the class path of each program that the upgrade check runs. */
record Build(String name, Path home, String serverPath, String ctlPath, String loadPath) {
    private ProcessBuilder java(String classPath, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + home.resolve("config/jvm.flags"),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-ea:io.stele...",
                "-cp",
                classPath,
                mainClass));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("STELE_WARM_UP_TIMEOUT", "0"); // older releases would reject the flag
        return builder;
    }

    ProcessBuilder stele(List<String> arguments) {
        return java(serverPath, "io.stele.server.cli.Main", arguments).redirectErrorStream(true);
    }

    ProcessBuilder stelectl(String... arguments) {
        return java(ctlPath, "io.stele.client.cli.Cli", List.of(arguments)).redirectErrorStream(true);
    }

    ProcessBuilder load(String endpoints) {
        return java(loadPath, CheckedLoad.class.getName(), List.of(name, endpoints))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }
}
