package io.stele.server.cli;

import io.stele.backup.snapshot.RestoreSource;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.record.StateDigest;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.Superblock;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/** The source of a restore that replaces a store with authentication. It refuses a state that has none. */
record ProtectedRestore(RestoreSource source) implements RestoreSource {
    /** Whether a stopped member has authentication enabled, as far as its directory can be read. */
    static boolean isNeeded(Path directory) {
        if (!Files.exists(directory.resolve(Superblock.NAME))) {
            return false;
        }
        try (FileStore files = DiskFileStore.openExisting(directory)) {
            PageStoreContext context = new PageStoreContext().fileName(SetAsideStates.pageFile(files));
            if (!files.exists(context.fileName())) {
                return false;
            }
            try (PageStore store = PageStore.open(files, context)) {
                return hasAuth(store);
            }
        } catch (StorageException | UnsupportedVersionException e) {
            LoggerFactory.getLogger(ProtectedRestore.class)
                    .warn("cannot read whether {} has authentication enabled: {}", directory, e.getMessage());
            return false;
        }
    }

    @Override
    public String fingerprint() {
        return source.fingerprint();
    }

    @Override
    public void load(PageStore store) {
        source.load(store);
        if (!hasAuth(store)) {
            throw new SnapshotException("authentication is disabled in the restored data, unlike in the cluster that it"
                    + " replaces, so every client could read and change all keys; give --allow-auth-disabled, and"
                    + " enable authentication before clients connect");
        }
    }

    private static boolean hasAuth(PageStore store) {
        return new AuthTable(store, new StateDigest()).isEnabled();
    }
}
