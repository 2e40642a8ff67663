package io.stele.systemtests.release;

import io.stele.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A built checkout, with the class path of each program that the upgrade check runs. */
record Build(String name, Path home, String serverPath, String ctlPath, String loadPath) {
    private static final String MAIN_UNTIL_0_10 = "io.stele.server.cli.Main";

    /** A client trusts the authorities that this JVM trusts. */
    private static final String[] TRUST = System.getProperties().stringPropertyNames().stream()
            .filter(key -> key.startsWith("javax.net.ssl."))
            .map(key -> "-D" + key + "=" + System.getProperty(key))
            .toArray(String[]::new);

    Program stele() {
        boolean hasAdmin = Files.isDirectory(home.resolve("server/admin"));
        return Program.java(home, serverPath, hasAdmin ? Program.SERVER_MAIN : MAIN_UNTIL_0_10);
    }

    /** The default timeouts would fail a new JVM on a busy machine. */
    Program.Result stelectl(String endpoints, String... command) throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("--endpoints", endpoints, "--dial-timeout=30s", "--command-timeout=30s"));
        arguments.addAll(List.of(command));
        return Program.java(home, ctlPath, Program.CTL_MAIN, TRUST).run(arguments);
    }

    /** See {@link CheckedLoad#main}. */
    ProcessBuilder load(String... arguments) {
        return Program.java(home, loadPath, CheckedLoad.class.getName(), TRUST)
                .builder(List.of(arguments))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }
}
