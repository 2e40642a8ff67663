package io.stele.server.node.snapshot;

import io.stele.server.config.ClusterConfig;
import io.stele.server.machine.MachineRestore;
import io.stele.server.machine.ReceivedState;
import io.stele.server.machine.StateMachine;
import io.stele.server.node.state.MemberDirectory;
import io.stele.server.node.state.NodeIdentity;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.snapshot.SnapshotDescriptor;
import io.stele.transport.snapshot.SnapshotException;
import io.stele.transport.snapshot.SnapshotHeader;
import io.stele.transport.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.stream.Stream;

/**
 * Makes the data directory of a member of a new cluster, which begins with the state of a snapshot. Each member makes
 * its own from the same file: the same state, for it depends on nothing else than the file and what the cluster is.
 *
 * <p>The directory itself is filled, for it may be a mount point, and nothing can be put in the place of one. What is
 * cut off in the middle has no superblock, and is no member's.
 */
public final class SnapshotRestore {
    private final SnapshotReader snapshot;
    private final ClusterConfig cluster;
    private final String name;
    private final long revisionBump;
    private final boolean marksCompacted;

    /**
     * @param revisionBump how much later than the snapshot's the new cluster's newest revision is: so that it is later
     *     than any that clients may have seen of the old one
     * @param marksCompacted whether nothing before that revision is readable, so that watchers start anew
     */
    public SnapshotRestore(
            SnapshotReader snapshot, ClusterConfig cluster, String name, long revisionBump, boolean marksCompacted) {
        this.snapshot = snapshot;
        this.cluster = cluster;
        this.name = name;
        this.revisionBump = revisionBump;
        this.marksCompacted = marksCompacted;
    }

    /** Throws a {@link SnapshotException} if the directory holds anything, or the snapshot is damaged. */
    public NodeIdentity into(Path directory) {
        boolean isNew = !Files.exists(directory);
        if (!isNew) {
            checkEmpty(directory);
        }
        DiskFileStore files = DiskFileStore.open(directory);
        try (files) {
            return fill(files);
        } catch (RuntimeException e) {
            empty(directory, isNew, e);
            throw e;
        }
    }

    private static void checkEmpty(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.anyMatch(
                    entry -> !DiskFileStore.isFileSystems(entry.getFileName().toString()))) {
                throw new SnapshotException("data-dir \"" + directory + "\" not empty or could not be read");
            }
        } catch (IOException e) {
            throw new SnapshotException("data-dir \"" + directory + "\" not empty or could not be read", e);
        }
    }

    private NodeIdentity fill(DiskFileStore files) {
        NodeIdentity identity =
                NodeIdentity.of(cluster, name, new SecureRandom().nextLong()).restoredFrom(snapshot.fingerprint());
        int featureLevel;
        try (PageStore store = PageStore.open(files, new PageStoreContext())) {
            load(store);
            MachineRestore.begin(store, identity.founders(cluster), revisionBump, marksCompacted);
            store.checkpoint();
            featureLevel = StateMachine.featureLevel(store);
        }
        SnapshotHeader header = snapshot.header();
        MemberDirectory.complete(files, identity, header.appliedIndex(), header.appliedTerm(), featureLevel);
        return identity;
    }

    private void load(PageStore store) {
        long found = 0;
        boolean hasState = false;
        ReceivedState received = new ReceivedState(store);
        while (snapshot.next()) {
            if (snapshot.type() == SnapshotDescriptor.ENTRIES) {
                found += SnapshotEntries.load(snapshot.buffer(), snapshot.offset(), snapshot.length(), store, received);
            } else if (snapshot.length() == PageStoreContext.STAMP_BYTES) {
                store.stamp().putBytes(0, snapshot.buffer(), snapshot.offset(), snapshot.length());
                hasState = true;
            }
            while (store.wantsBackgroundWork()) {
                store.doBackgroundWork();
            }
        }
        snapshot.checkEnd(found);
        SnapshotHeader header = snapshot.header();
        if (!hasState || MachineRestore.revision(store) != header.revision()) {
            throw new SnapshotException("the snapshot's state is not the one that its header tells of");
        }
        String problem = received.problem(header.appliedIndex(), header.appliedTerm());
        if (problem != null) {
            throw new SnapshotException("the member that the snapshot is of had a damaged state: " + problem
                    + "; take one of another member");
        }
    }

    /** Leaves the directory as it was, which is not there or empty. */
    private static void empty(Path directory, boolean isNew, RuntimeException cause) {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path file : entries.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
            if (isNew) {
                Files.delete(directory);
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
