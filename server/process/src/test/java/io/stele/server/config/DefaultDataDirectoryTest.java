package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DefaultDataDirectoryTest {
    @TempDir
    Path here;

    @Test
    void shouldGiveEachNameItsOwnDirectory() throws IOException {
        Files.createDirectory(here.resolve("m1.stele"));
        assertEquals(here.resolve("m1.stele"), DefaultDataDirectory.of("m1", here));
        assertEquals(here.resolve("m2.stele"), DefaultDataDirectory.of("m2", here));
        assertEquals(here.resolve("stele.data"), DefaultDataDirectory.of("default", here));
        assertEquals(here.resolve("..%2Fm3.stele"), DefaultDataDirectory.of("../m3", here));
    }

    @Test
    void shouldNotStartEmptyBesideTheDirectoryOfAnEarlierRelease() throws IOException {
        Path common = Files.createDirectory(here.resolve("stele.data"));
        assertEquals(common, DefaultDataDirectory.of("m1", here));
    }

    @Test
    void shouldNotStartEmptyBesideALinkToAMissingDisk() throws IOException {
        Path common = Files.createSymbolicLink(here.resolve("stele.data"), here.resolve("unmounted/data"));
        assertEquals(common, DefaultDataDirectory.of("m1", here));
    }

    @Test
    void shouldLeaveTheDirectoryOfAnUnnamedMemberToIt() throws IOException {
        Path common = DefaultDataDirectory.of("default", here);
        DefaultDataDirectory.claim("default", common);
        assertEquals(here.resolve("m2.stele"), Files.createDirectory(DefaultDataDirectory.of("m2", here)));
        assertEquals(here.resolve("m2.stele"), DefaultDataDirectory.of("m2", here));
        assertEquals(common, DefaultDataDirectory.of("default", here));
    }

    @Test
    void shouldClaimNoDirectoryThatMayHoldANamedMember() throws IOException {
        Path common = here.resolve("stele.data");
        DefaultDataDirectory.claim("m1", common);
        DefaultDataDirectory.claim("default", Files.createDirectory(common));
        assertEquals(common, DefaultDataDirectory.of("m1", here));
    }

    @Test
    void shouldNotGuessBetweenTwoDirectories() throws IOException {
        Files.createDirectory(here.resolve("stele.data"));
        Files.createDirectory(here.resolve("m1.stele"));
        String message = assertThrows(ConfigException.class, () -> DefaultDataDirectory.of("m1", here))
                .getMessage();
        assertTrue(message.endsWith("choose one with --data-dir"), message);
    }
}
