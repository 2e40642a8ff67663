package io.stele.systemtests.release;

import io.stele.perf.process.Program;
import java.nio.file.Path;
import java.util.List;

/** A built checkout of Stele, with the class path of each program that the upgrade check runs. */
record Build(String name, Path home, String serverPath, String ctlPath, String loadPath) {
    Program stele() {
        return Program.java(home, serverPath, Program.SERVER_MAIN);
    }

    Program stelectl() {
        return Program.java(home, ctlPath, Program.CTL_MAIN);
    }

    ProcessBuilder load(String endpoints) {
        return Program.java(home, loadPath, CheckedLoad.class.getName())
                .builder(List.of(name, endpoints))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }
}
