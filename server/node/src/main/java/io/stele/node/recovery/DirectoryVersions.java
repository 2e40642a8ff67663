package io.stele.node.recovery;

import io.stele.machine.record.MachineMetadata;
import io.stele.node.state.SetAsideStates;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.WalCheck;

/**
 * Refuses a data directory that holds anything newer than this build. It only reads, and runs before any file is opened
 * for use, because opening one file already repairs or appends to it. Damage is left for recovery to report.
 */
public final class DirectoryVersions {
    private DirectoryVersions() {}

    /** Throws {@link UnsupportedVersionException} for a newer file format or a feature level above the given one. */
    public static void check(FileStore files, int supportedLevel) {
        if (Superblock.exists(files)) {
            checkLevel("the data directory", Superblock.featureLevel(files), supportedLevel);
        }
        WalCheck.checkVersions(files);
        String pages = SetAsideStates.pageFile(files);
        if (files.exists(pages)) {
            checkLevel(
                    "file '" + pages + "'",
                    new MachineMetadata(PageStore.readUserMetadata(files, pages)).featureLevel(),
                    supportedLevel);
        }
    }

    private static void checkLevel(String subject, int level, int supportedLevel) {
        if (level > supportedLevel) {
            throw new UnsupportedVersionException("the feature level of " + subject, level, supportedLevel);
        }
    }
}
