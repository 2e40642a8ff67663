package io.stele.simulator.planted;

import static io.stele.simulator.planted.Search.search;

import io.stele.consensus.MessageType;
import io.stele.simulator.Ports;
import io.stele.simulator.cluster.Profile;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Superblock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Bugs that show only on an old image or a full disk. Release 0.6.0 had both. */
@Tag("slow")
class PlantedUnfitBugsTest {
    @ParameterizedTest
    @EnumSource(names = {"OLD_IMAGES", "AGED_IMAGES"})
    void shouldFindThatEachStartRaisesTheIncarnation(Profile profile) {
        search(profile, "rollback").inAllMembers(new Ports() {
            @Override
            public FileStore files(FileStore files, int bootNumber) {
                if (Superblock.exists(files)) {
                    try (Superblock superblock = Superblock.open(files)) {
                        superblock.noteIncarnation(superblock.incarnation() + 1);
                        superblock.saveNotes();
                    }
                }
                return files;
            }
        });
    }

    @Test
    void shouldFindThatALeaderWithAFullDiskStays() {
        search(Profile.FULL_DISKS, "progress").inPeers(() -> new FlawedPeers.Flaw() {
            @Override
            boolean onSend(long to, PeerFrame frame) {
                return !frame.is(MessageType.CAMPAIGN_NOW);
            }
        });
    }
}
