package io.stele.perf.space;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLengthTest {
    @Test
    void shouldTellLogSegmentsFromOtherFiles(@TempDir Path directory) throws Exception {
        Files.createDirectories(directory.resolve("member/wal"));
        Files.write(directory.resolve("pages"), new byte[1000]);
        Files.write(directory.resolve("wal.headers"), new byte[500]);
        Files.write(directory.resolve("wal-1.log"), new byte[100]);
        Files.write(directory.resolve("wal-2.log"), new byte[120]);
        Files.write(directory.resolve("member/wal/0.tmp"), new byte[110]);
        Files.write(directory.resolve("ballast"), new byte[70]);
        assertEquals(new DirectoryLength(1900, 730, 70), DirectoryLength.of(directory));
        assertEquals(1100, DirectoryLength.of(directory).withoutFixed());
    }
}
