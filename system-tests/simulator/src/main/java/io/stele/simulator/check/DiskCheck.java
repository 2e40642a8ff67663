package io.stele.simulator.check;

import io.stele.machine.StateCheck;
import io.stele.node.Node;
import io.stele.node.state.SetAsideStates;
import io.stele.simulator.Violation;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.PageCheck;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.WalCheck;
import java.util.List;

/** Runs the checks of {@code stele check} on every disk after a crash and on every recovered node. */
public final class DiskCheck {
    private DiskCheck() {}

    /** Checks a copy of the disk, so that the node still finds the original. */
    public static void beforeStart(SimDisk disk) {
        try (FileStore files = disk.copy().mount()) {
            String pageFile = SetAsideStates.pageFile(files);
            if (files.exists(pageFile)) {
                PageCheck.Report pages = PageCheck.check(files, pageFile);
                if (!pages.isClean()) {
                    throw new Violation("pages", pages.problems().toString());
                }
            }
            if (files.exists(Superblock.NAME) && Superblock.validCopies(files) == 0) {
                throw new Violation("superblock", "no valid copy is left");
            }
            WalCheck.Report log = WalCheck.run(files);
            if (!log.isIntact()) {
                throw new Violation("log", log.problems().toString());
            }
        }
    }

    /** Checks that a recovered node's trees and key index agree. */
    public static void running(Node node) {
        List<String> problems = StateCheck.run(node.machine());
        if (!problems.isEmpty()) {
            throw new Violation("state", problems.toString());
        }
    }
}
