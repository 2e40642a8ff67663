package io.stele.backup.snapshot;

import io.stele.machine.MachineRestore;
import io.stele.machine.ReceivedState;
import io.stele.protocol.snapshot.SnapshotDescriptor;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotHeader;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.util.function.LongConsumer;

/** Restores a snapshot in Stele's own format, and checks the state against the digest in the file. */
public record SteleSnapshotSource(SnapshotReader snapshot) implements RestoreSource {
    @Override
    public String fingerprint() {
        return snapshot.fingerprint();
    }

    @Override
    public void load(PageStore store) {
        load(store, entryCount -> {});
    }

    /** Likewise, and reports the number of entries loaded so far after each chunk. */
    public void load(PageStore store, LongConsumer progress) {
        long found = 0;
        boolean hasState = false;
        ReceivedState received = new ReceivedState(store);
        received.useFormatOf(snapshot.header().featureLevel());
        store.beginBatch(); // entries arrive in order, so each page is filled at once
        try {
            while (snapshot.next()) {
                if (snapshot.type() == SnapshotDescriptor.ENTRIES) {
                    found += SnapshotEntries.load(
                            snapshot.buffer(), snapshot.offset(), snapshot.length(), store, received);
                } else if (snapshot.length() == PageStoreContext.USER_METADATA_BYTES) {
                    store.userMetadata().putBytes(0, snapshot.buffer(), snapshot.offset(), snapshot.length());
                    hasState = true;
                }
                progress.accept(found);
            }
        } finally {
            store.endBatch();
        }
        snapshot.checkEnd(found);
        SnapshotHeader header = snapshot.header();
        if (!hasState || MachineRestore.revision(store) != header.revision()) {
            throw new SnapshotException("the snapshot's state does not match its header");
        }
        String problem = received.problem(header.appliedIndex(), header.appliedTerm());
        if (problem != null) {
            throw new SnapshotException("the snapshot comes from a member with a damaged state: " + problem
                    + "; take one from another member");
        }
    }
}
