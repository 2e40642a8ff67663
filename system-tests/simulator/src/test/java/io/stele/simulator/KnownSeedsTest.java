package io.stele.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KnownSeedsTest {
    @ParameterizedTest
    @CsvSource({
        "bug=6, 6, 6, ''",
        "bug=6, 4, 624, bug=4",
        "bug=6, 8, 6248, bug=8",
        "bug=6, 9, 6248, ''",
        "bug=5, 5, 2468, ''",
        "bug=10, 10, 2468, ''",
        "other=6, 6, 246, bug=6"
    })
    void shouldChangeOnlyTheOrderOfTheSeeds(String known, long last, String order, String entry, @TempDir Path work)
            throws IOException {
        Path found = Files.createFile(work.resolve("found"));
        KnownSeeds seeds = new KnownSeeds(Files.writeString(work.resolve("known"), known), found);
        StringBuilder tried = new StringBuilder();

        boolean isFound = seeds.search("bug", LongStream.of(2, 4, 6, 8), seed -> {
            tried.append(seed);
            return seed == last;
        });

        assertEquals(order, tried.toString());
        assertEquals(order.endsWith(String.valueOf(last)), isFound);
        assertEquals(entry, Files.readString(found).strip());
    }
}
