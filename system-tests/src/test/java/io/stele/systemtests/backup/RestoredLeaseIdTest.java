package io.stele.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.client.SteleClient;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that outlives a restore must not find its lease ID given to another client. */
class RestoredLeaseIdTest {
    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void shouldIssueNewIdsAfterEachRestoreOfOneSnapshot() throws Exception {
        Path snapshot = directory.resolve("snapshot");
        Set<Long> issued = new HashSet<>();
        try (EmbeddedStele server = SmallNode.start(directory.resolve("original"));
                SteleClient client = server.connect()) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            client.maintenance()
                    .snapshot((buffer, offset, length, remaining) -> {
                        byte[] chunk = new byte[length];
                        buffer.getBytes(offset, chunk);
                        bytes.writeBytes(chunk);
                    })
                    .join();
            Files.write(snapshot, bytes.toByteArray());
            grantNewIds(client, issued);
        }
        for (String name : new String[] {"first", "second"}) {
            Path data = directory.resolve(name);
            assertEquals(0, Main.run(new String[] {"snapshot", "restore", snapshot.toString(), "--data-dir=" + data}));
            try (EmbeddedStele server = SmallNode.start(data);
                    SteleClient client = server.connect()) {
                grantNewIds(client, issued);
            }
        }
    }

    private static void grantNewIds(SteleClient client, Set<Long> issued) {
        for (int i = 0; i < 20; i++) {
            long id = client.lease().grant(600).join().leaseId();
            assertTrue(id > 0 && issued.add(id), "lease ID " + id + " is not new");
        }
    }
}
