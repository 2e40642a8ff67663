package io.stele.systemtests.release;

import io.stele.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A built checkout, with the class path of each program that the upgrade check runs. Only a release has a version. */
record Build(String name, String version, Path home, String serverPath, String ctlPath, String loadPath) {
    Program stele() {
        return Program.java(home, serverPath, Program.SERVER_MAIN);
    }

    /** The default timeouts would fail a new JVM on a busy machine. */
    Program.Result stelectl(String endpoints, String... command) throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("--endpoints", endpoints, "--dial-timeout=30s", "--command-timeout=30s"));
        arguments.addAll(List.of(command));
        // The name of the main class that every release has.
        return Program.java(home, ctlPath, "io.stele.client.cli.Cli").run(arguments);
    }

    ProcessBuilder load(String endpoints) {
        return Program.java(home, loadPath, CheckedLoad.class.getName())
                .builder(List.of(name, endpoints))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }
}
