package io.stele.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SeriesTest {
    @TempDir
    private Path directory;

    @Test
    void shouldKeepTheSeriesOfAForkTogetherAndApartFromAllOthers() {
        Series original = series("19700101T000000Z-0-f00d");
        Series fork = series("19700101T000010Z-042-f00d");
        Series copyOfTheSameMoment = series("19700101T000010Z-042-0001");
        Series copyOfTheFork = series("19700101T000020Z-043-f00d");

        Series later = fork.at(60_000);

        assertEquals("0000000000000001-19700101T000100Z-042-f00d", later.name());
        assertFalse(later.isApartFrom(fork) || fork.isApartFrom(later));
        for (Series own : List.of(fork, later)) {
            for (Series other : List.of(original, copyOfTheSameMoment, copyOfTheFork)) {
                assertTrue(own.isApartFrom(other) && other.isApartFrom(own), own.name() + " and " + other.name());
            }
        }
    }

    private Series series(String name) {
        return Series.parse(DirectoryStore.forReading(directory), "0000000000000001-" + name);
    }
}
