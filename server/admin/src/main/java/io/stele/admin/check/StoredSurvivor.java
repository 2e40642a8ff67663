package io.stele.admin.check;

import io.stele.index.AbsentKeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineLimits;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.node.state.SetAsideStates;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.WalSalvage;

/** Reads from a stopped member's directory, without changing it, what the member would report after a start. */
public final class StoredSurvivor {
    /** {@code isForked}: whether it is the state of a sole voter that was rolled back. */
    private record Checkpoint(LogEnd applied, boolean isForked) {}

    private StoredSurvivor() {}

    /** The directory must have a superblock. A damaged WAL counts up to the damage, and a forked log as empty. */
    public static Survivor read(FileStore files) {
        WalSalvage.Prefix wal = WalSalvage.examine(files).prefix();
        LogEnd logged = new LogEnd(wal.lastTerm(), wal.lastIndex());
        Checkpoint checkpoint;
        try {
            checkpoint = checkpoint(files);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT) {
                throw e;
            }
            return new Survivor(Superblock.timelineId(files), logged, true);
        }

        boolean isFenced = Superblock.isStateLost(files);
        if (checkpoint.isForked()) {
            return new Survivor(Superblock.timelineId(files), LogEnd.EMPTY, isFenced);
        }

        // A start discards a WAL that does not continue from the checkpoint, unless the state is to be replaced.
        LogEnd applied = checkpoint.applied();
        boolean continues = (isFenced || wal.firstIndex() <= applied.index() + 1) && logged.isNewerThan(applied);
        return new Survivor(Superblock.timelineId(files), continues ? logged : applied, isFenced);
    }

    private static Checkpoint checkpoint(FileStore files) {
        PageStoreContext context = new PageStoreContext().fileName(SetAsideStates.pageFile(files));
        if (!files.exists(context.fileName())) {
            return new Checkpoint(LogEnd.EMPTY, false);
        }
        try (PageStore store = PageStore.open(files, context)) {
            StateMachine machine = new StateMachine(store, new AbsentKeyIndex(), new MachineLimits());
            return new Checkpoint(
                    new LogEnd(machine.appliedTerm(), machine.appliedIndex()),
                    machine.members().membership().isSoleVoter(Superblock.memberWithUnboundedFloor(files)));
        }
    }
}
