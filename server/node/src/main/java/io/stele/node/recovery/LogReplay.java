package io.stele.node.recovery;

import io.stele.machine.StateMachine;
import io.stele.node.state.OpenState;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Wal;

/** Applies the rest of the WAL before the node starts, including entries that are not known to be committed. */
public final class LogReplay {
    private static final int ENTRIES_AT_ONCE = 1024;

    private LogReplay() {}

    public static void applyAll(Wal wal, OpenState state) {
        StateMachine machine = state.machine();
        PageStore store = state.store();
        EntryView entry = new EntryView();
        for (long index = machine.appliedIndex() + 1; index <= wal.lastIndex(); index++) {
            if (!wal.read(index, entry)) {
                throw new StorageException(StorageException.Kind.CORRUPT, "entry " + index + " is not in the log");
            }
            machine.apply(index, entry.term(), entry.type(), entry.buffer(), entry.offset(), entry.length(), null);
            while (index % ENTRIES_AT_ONCE == 0 && store.wantsBackgroundWork()) {
                store.doBackgroundWork();
            }
        }
    }
}
