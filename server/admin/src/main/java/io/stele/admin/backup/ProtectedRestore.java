package io.stele.admin.backup;

import io.stele.backup.snapshot.RestoreSource;
import io.stele.machine.StateMachine;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.StateDigest;
import io.stele.machine.request.RequestType;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.server.directory.WalDirectory;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.WalSalvage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.collections.MutableBoolean;
import org.slf4j.LoggerFactory;

/** The source of a restore that replaces a store with authentication. It refuses a state that has none. */
record ProtectedRestore(RestoreSource source) implements RestoreSource {
    /** Whether a stopped member may have authentication enabled, as far as its directories can be read. */
    static boolean isNeeded(Path directory, Path walDirectory) throws IOException {
        if (!Files.exists(directory.resolve(Superblock.NAME))) {
            return false;
        }
        try (FileStore files = DiskFileStore.openExisting(directory)) {
            PageStoreContext context = new PageStoreContext().fileName(SetAsideStates.pageFile(files));
            if (!files.exists(context.fileName())) {
                return false;
            }
            try (PageStore store = PageStore.open(files, context)) {
                return hasAuth(store)
                        || enablesAuthAfter(
                                new MachineMetadata(store.userMetadata()).appliedIndex(),
                                WalDirectory.find(directory, walDirectory));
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

    /** The page file of a member that was killed lacks the entries since its last checkpoint. */
    private static boolean enablesAuthAfter(long appliedIndex, Path walDirectory) {
        MutableBoolean enables = new MutableBoolean();
        try (FileStore files = DiskFileStore.openUnlocked(walDirectory)) {
            WalSalvage.forEachEntry(
                    files, entry -> enables.value |= entry.index() > appliedIndex && enablesAuth(entry));
        }
        return enables.value;
    }

    private static boolean enablesAuth(EntryView entry) {
        return (entry.type() == StateMachine.COMMAND || entry.type() == PrincipalEntry.TYPE)
                && RequestType.of(entry.buffer(), entry.offset()) == RequestType.AUTH_CHANGE
                && new AuthChangeRequestDecoder()
                                .wrapAndApplyHeader(entry.buffer(), entry.offset(), new MessageHeaderDecoder())
                                .change()
                        == AuthChange.ENABLE;
    }

    private static boolean hasAuth(PageStore store) {
        return new AuthTable(store, new StateDigest()).isEnabled();
    }
}
