package io.stele.server.directory;

import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.request.RequestType;
import io.stele.node.recovery.rules.RevisionJump;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.RevisionJumpRequestDecoder;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.layout.MetaPage;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.WalSalvage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An upper bound on the revisions that a member's disks have seen: in its data directory, and in the directories and
 * page files that were set aside. It reads only the roots of page files and the intact entries of WALs, so other damage
 * hides nothing, and the member may be running.
 */
public final class StoredRevision {
    private static final Logger LOG = LoggerFactory.getLogger(StoredRevision.class);

    private final Path directory;
    private long revision = RevisionJump.UNKNOWN;
    private long appliedIndex;
    private long lastIndex;
    private long jumped;
    private boolean hasRoot;
    private boolean isSuperseded;

    private StoredRevision(Path directory) {
        this.directory = directory;
    }

    /** {@code walDirectory} may be null. Returns {@link RevisionJump#UNKNOWN} if there has been no member. */
    public static long of(Path dataDirectory, Path walDirectory) throws IOException {
        List<Path> former = new ArrayList<>(SetAside.in(dataDirectory));
        former.addAll(SetAside.beside(dataDirectory));
        if (former.isEmpty() && !Files.exists(dataDirectory.resolve(Superblock.NAME)) && !hasPages(dataDirectory)) {
            return RevisionJump.UNKNOWN;
        }
        StoredRevision present = new StoredRevision(dataDirectory).read(walDirectory);
        long known = present.revision;
        int unreadCount = 1;
        for (Path directory : former) {
            StoredRevision stored = new StoredRevision(directory).read(walDirectory);
            known = Math.max(known, stored.revision);
            unreadCount += stored.hasRoot ? 0 : 1;
        }
        // The newest timeline is unreadable, or runs elsewhere. It began with a jump, like each other unreadable one.
        for (int i = 0; i < unreadCount && (!present.hasRoot || present.isSuperseded); i++) {
            known = RevisionJump.roundedAfter(known);
        }
        return known;
    }

    private static boolean hasPages(Path directory) {
        try (FileStore files = DiskFileStore.openUnlocked(directory)) {
            return Files.isDirectory(directory) && files.exists(SetAsideStates.pageFile(files));
        }
    }

    private StoredRevision read(Path walDirectory) {
        if (!Files.isDirectory(directory)) {
            return this;
        }
        try (FileStore files = DiskFileStore.openUnlocked(directory)) {
            attempt(() -> readState(files));
            attempt(() -> readLog(WalDirectory.find(directory, walDirectory)));
            for (String name :
                    List.of(SetAsideStates.FIRST_DIVERGED, SetAsideStates.LAST_DIVERGED, SetAsideStates.REPLACED)) {
                attempt(() -> readRoot(files, name));
            }
            attempt(() -> isSuperseded = new TimelineFile(files).read().lostTo() != null);
        }
        return this;
    }

    private void readState(FileStore files) {
        MachineMetadata state = readRoot(files, SetAsideStates.pageFile(files));
        hasRoot = state != null;
        appliedIndex = hasRoot ? state.appliedIndex() : 0;
    }

    /** Null if the file is missing, or has no intact root. */
    private MachineMetadata readRoot(FileStore files, String name) {
        if (!files.exists(name)) {
            return null;
        }
        try (StoredFile file = files.open(name)) {
            MetaPage root = MetaPage.readNewest(file);
            if (root == null) {
                return null;
            }
            MachineMetadata state = new MachineMetadata(root.userMetadata);
            revision = Math.max(revision, state.revision());
            return state;
        }
    }

    /** An entry takes at most one revision, except the revision jump that releases up to 0.10.0 may have logged. */
    private void readLog(Path walDirectory) {
        try (FileStore files = DiskFileStore.openUnlocked(walDirectory)) {
            WalSalvage.forEachEntry(files, this::onEntry);
        } finally {
            revision += Math.max(0, lastIndex - appliedIndex) + jumped;
        }
    }

    private void onEntry(EntryView entry) {
        lastIndex = Math.max(lastIndex, entry.index());
        if (entry.index() > appliedIndex
                && entry.type() == StateMachine.COMMAND
                && RequestType.of(entry.buffer(), entry.offset()) == RequestType.REVISION_JUMP) {
            jumped += new RevisionJumpRequestDecoder()
                    .wrapAndApplyHeader(entry.buffer(), entry.offset(), new MessageHeaderDecoder())
                    .amount();
        }
    }

    /** Damage is a reason to restore, so it must not prevent one. */
    private void attempt(Reading reading) {
        try {
            reading.run();
        } catch (IOException | StorageException | UnsupportedVersionException e) {
            LOG.warn("cannot read all revisions in {}, so some may be issued again: {}", directory, e.getMessage());
        }
    }

    private interface Reading {
        void run() throws IOException;
    }
}
