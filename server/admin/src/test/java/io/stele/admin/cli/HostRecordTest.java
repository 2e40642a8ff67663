package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.admin.files.Owner;
import io.stele.admin.host.HostPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery and a restore learn of the other members from the record of the stopped host. */
@Tag("slow")
class HostRecordTest {
    @TempDir
    Path base;

    @Test
    void shouldListAMemberThatWasAddedJustBeforeTheStop() throws IOException {
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString(Owner.PUBLIC_DIRECTORY));
        ServedHost first = new ServedHost(base.resolve("m1"), new StringBuilder());
        setUp("m1", "init --set=listen-metrics-urls= --set=max-learners=3");
        for (int count = 2; count <= 4; count++) {
            try (first) {
                first.start();
                String token = CommandRun.of(base, "token --config-file=~/m1/stele.yaml")
                        .succeeded();
                setUp("m" + count, token.strip().replaceFirst("(?s).* ", "join "));
            }

            assertEquals(count, first.host().members().size());
        }
    }

    private void setUp(String name, String command) throws IOException {
        Files.createDirectories(base.resolve(name));
        String flags = " --address=127.0.0.1 --ignore-checks=disk,clock --set=wal-segment-bytes=8388608"
                + " --config-file=~/" + name + "/stele.yaml --name=" + name + " --port=" + HostPorts.free();
        CommandRun.of(base, command + flags).succeeded();
    }
}
