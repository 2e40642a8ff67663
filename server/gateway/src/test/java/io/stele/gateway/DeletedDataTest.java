package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What the operator of a real member sees when its files are deleted. */
@DisabledOnOs(OS.WINDOWS)
class DeletedDataTest {
    @TempDir
    Path directory;

    @Test
    void shouldReportADeletedWalAndStartAgainWithItsWrites() throws Exception {
        try (TestNode node = new TestNode(directory)) {
            node.put("before", "v");
            delete(directory.resolve("data"), ".*\\.log");
            awaitReason(node, "has put them back");

            StatusRuntimeException refusal = assertThrows(StatusRuntimeException.class, () -> node.put("late", "v"));
            assertEquals(Status.Code.UNAVAILABLE, refusal.getStatus().getCode());
            assertEquals(503, node.get("/readyz").statusCode());
            assertEquals(200, node.get("/livez").statusCode());
            assertTrue(node.metrics().contains("\nstele_data_files_lost 1\n"));
            assertTrue(node.metrics().contains("\nstele_data_files_unsaved 0\n"));
        }
        try (TestNode node = new TestNode(directory)) {
            assertEquals(1, node.kv().range(Rpc.get("before")).getCount());
            node.assertServes();
        }
    }

    @Test
    void shouldPutBackBothDirectoriesAtShutdown() throws Exception {
        Path wal = directory.resolve("wal");
        try (TestNode node = new TestNode(directory, "--wal-dir", wal.toString())) {
            node.put("before", "v");
            delete(wal, "wal-.*\\.log|wal\\.headers|owner|lock");
            delete(directory.resolve("data"), "pages|superblock|separate-wal|lock");
        }
        try (TestNode node = new TestNode(directory)) {
            assertEquals(1, node.kv().range(Rpc.get("before")).getCount());
        }
    }

    @Test
    void shouldServeASnapshotAndNotCreateTheDirectoryOfAnEmbeddedServerAgain() throws Exception {
        Path data = directory.resolve("data");
        try (TestNode node = new TestNode(directory)) {
            node.put("before", "v".repeat(100_000));
            IoUtil.delete(Files.move(data, directory.resolve("trash")).toFile(), false);
            awaitReason(node, "does not exist");

            assertEquals(200, node.get("/livez").statusCode());
            assertTrue(node.metrics().contains("\nstele_data_files_unsaved 1\n"));
            assertTrue(node.snapshot().length > 100_000);
        }
        assertFalse(Files.exists(data));
    }

    private static void awaitReason(TestNode node, String text) throws IOException, InterruptedException {
        while (!node.get("/health").body().contains(text)) {
            Thread.sleep(20);
        }
    }

    private static void delete(Path parent, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches(pattern)) {
                    Files.delete(file);
                }
            }
        }
    }
}
