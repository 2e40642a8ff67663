package io.stele.perf.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLengthTest {
    @Test
    void shouldCountAFourthSegmentOfSteleAsData(@TempDir Path directory) throws Exception {
        Files.write(directory.resolve("pages"), new byte[1000]);
        Files.write(directory.resolve("wal.headers"), new byte[500]);
        Files.write(directory.resolve("wal-1.log"), new byte[100]);
        Files.write(directory.resolve("wal-2.log"), new byte[120]);
        Files.write(directory.resolve("wal-3.log"), new byte[110]);
        Files.write(directory.resolve("wal-4.log"), new byte[130]);
        Files.write(directory.resolve("ballast"), new byte[70]);
        assertEquals(new DirectoryLength(2030, 860, 70), DirectoryLength.of(directory));
        assertEquals(1100, DirectoryLength.of(directory).withoutFixed());
    }

    @Test
    void shouldCountAThirdSegmentOfEtcdAsData(@TempDir Path directory) throws Exception {
        Path wal = Files.createDirectories(directory.resolve("member/wal"));
        Files.write(directory.resolve("member/db"), new byte[1000]);
        Files.write(wal.resolve("1.wal"), new byte[100]);
        Files.write(wal.resolve("2.wal"), new byte[120]);
        Files.write(wal.resolve("0.tmp"), new byte[110]);
        assertEquals(new DirectoryLength(1330, 230, 0), DirectoryLength.of(directory));
    }
}
