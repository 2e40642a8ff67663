package io.stele.admin.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.lifecycle.Roster;
import io.stele.admin.lifecycle.StoredMember;
import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.admin.lifecycle.rules.RecoveryRequest.Kind;
import io.stele.admin.lifecycle.rules.VolumeState;
import io.stele.settings.InitialMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeTest {
    @TempDir
    private Path root;

    @Test
    void shouldLetAFileMadeByHandWaitAndExpire() throws IOException {
        Volume volume = new Volume(root);
        long nowMs = Files.getLastModifiedTime(Files.writeString(root.resolve("force-new-cluster"), "a\nb\n"))
                .toMillis();
        assertEquals(new RecoveryRequest(Kind.RECOVER, List.of("a", "b"), false), volume.request(nowMs));
        assertFalse(volume.isRequestUrgent());
        assertTrue(volume.request(nowMs + Volume.REQUEST_AGE_MS_MAX + 1).isExpired());
    }

    @Test
    void shouldKeepEachFormerDataDirectoryAndFollowARestoreOnce() throws IOException {
        Volume volume = new Volume(root);
        RecoveryRequest request = new RecoveryRequest(Kind.RESTORE, List.of("a", "b"), false);
        for (String content : List.of("first", "second", "third")) {
            Files.writeString(Files.createDirectory(volume.staged()).resolve("pages"), content);
            volume.submit(request);
            assertEquals(request, volume.request(System.currentTimeMillis()));
            volume.installRestored();
        }
        assertEquals("first", Files.readString(root.resolve("before-restore/pages")));
        assertEquals("second", Files.readString(root.resolve("before-restore-2/pages")));
        assertEquals("third", Files.readString(root.resolve("data/pages")));
        assertTrue(volume.hasInvitations());

        volume.submit(request); // as a crash would leave it, just after the data has moved
        assertNull(volume.request(System.currentTimeMillis()));
    }

    @Test
    void shouldNotTakeDamagedOrPartialDataForAnEmptyVolume() throws IOException {
        Volume volume = new Volume(root);
        volume.beginBootstrap();
        assertFalse(volume.hasData());
        Roster roster = new Roster(InitialMember.parseList("--roster", "a=http://127.0.0.1:2380"), 1);
        for (String name : List.of("superblock", "pages", "wal-1.log")) {
            Path file = Files.writeString(volume.data().resolve(name), "damaged");
            assertTrue(volume.hasData(), name);
            assertEquals(VolumeState.Data.UNREADABLE, StoredMember.read(volume.data(), null, roster, urls -> true));
            Files.delete(file);
        }
    }

    @Test
    void shouldKeepTheServerFlagsExactly() throws IOException {
        Volume volume = new Volume(root);
        for (List<String> flags : List.of(List.of("--name", "a b\nc", ""), List.<String>of())) {
            volume.saveServerFlags(flags);
            assertEquals(flags, volume.serverFlags());
        }
    }
}
