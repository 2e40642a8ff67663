package io.stele.admin.migrate;

import io.stele.admin.check.DirectoryCheck;
import io.stele.machine.StateBootstrap;
import io.stele.node.platform.LinuxPageCache;
import io.stele.node.platform.NativeLibraries;
import io.stele.node.snapshot.ClusterBootstrap;
import io.stele.protocol.DirectoryTree;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.page.BulkLoad;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.source.KeySource;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Imports a source into new data directories: the keys of one revision with their revisions, versions and leases.
 * Verifies them by reading them back, and removes its files on failure.
 */
final class DataImport {
    private static final int PROGRESS_KEYS = 10_000;

    /** The TTL of a lease that ended after its keys were read, so that they expire here too. */
    private static final long ENDED_LEASE_SECONDS = 1;

    private final KeySource source;
    private final ClusterConfig cluster;
    private final ClusterBootstrap newCluster;
    private final Consumer<String> progress;
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer value = new UnsafeBuffer(0, 0);
    private final LongHashSet laterLeases = new LongHashSet();
    private final ContentSum taken = new ContentSum();
    private long leaseCount;
    private long bytes;

    DataImport(KeySource source, ClusterConfig cluster, Consumer<String> progress) {
        this.source = source;
        this.cluster = cluster;
        newCluster = new ClusterBootstrap(cluster, new SecureRandom().nextLong());
        this.progress = progress;
    }

    /** Each member's directory: the given one for a single member, else a subdirectory of it. */
    static Map<String, Path> directories(ClusterConfig cluster, Path directory) {
        Map<String, Path> directories = new TreeMap<>();
        for (InitialMember member : cluster.members()) {
            directories.put(member.name(), cluster.hasPeers() ? directory.resolve(member.name()) : directory);
        }
        return directories;
    }

    /** Throws unless the directory is missing or empty. */
    static void checkEmpty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        if (!Files.isDirectory(directory)) {
            throw new KeySourceException("--data-dir " + directory + " is not a directory");
        }
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new KeySourceException(
                        "--data-dir " + directory + " is not empty: import into a new or empty directory");
            }
        }
    }

    /** Runs the import and returns a one-line summary. */
    String run(Path directory) throws IOException {
        checkEmpty(directory);
        NativeLibraries.chooseDirectory(directory);
        Map<String, Path> directories = directories(cluster, directory);
        try {
            Path first = directories.values().iterator().next();
            Path pages = first.resolve(new PageStoreContext().fileName());
            try (DiskFileStore files = DiskFileStore.open(first).pageCache(LinuxPageCache.INSTANCE)) {
                try (PageStore store = ClusterBootstrap.create(files)) {
                    copy(store);
                }
                try (PageStore store = ClusterBootstrap.create(files)) {
                    verify(store);
                }
            }
            for (Path other : directories.values()) {
                if (!other.equals(first)) {
                    DiskFileStore.open(other).close(); // creates it with the permissions of a data directory
                    Files.copy(pages, other.resolve(pages.getFileName()));
                }
            }
            for (Map.Entry<String, Path> member : directories.entrySet()) {
                try (DiskFileStore files = DiskFileStore.openExisting(member.getValue())) {
                    syncFiles(files);
                    newCluster.complete(files, member.getKey());
                    check(files, member.getValue());
                }
            }
        } catch (RuntimeException | IOException e) {
            empty(directory);
            throw e;
        }
        return "imported " + taken.count() + " keys (" + bytes + " bytes) and " + leaseCount + " leases at revision "
                + source.revision() + " into "
                + directories.values().stream().map(Path::toString).toList();
    }

    private void copy(PageStore store) {
        StateBootstrap bootstrap = new StateBootstrap(store);
        source.leases((leaseId, granted, remaining) -> grant(bootstrap, leaseId, granted, remaining));
        BulkLoad writer = new BulkLoad(store);
        try (writer) {
            boolean more = true;
            while (more) {
                more = source.next(next -> take(bootstrap, next));
            }
        }
        for (long leaseId : laterLeases) {
            source.lease(leaseId, (id, granted, remaining) -> grant(bootstrap, id, granted, remaining));
            if (!bootstrap.hasLease(leaseId)) {
                grant(bootstrap, leaseId, ENDED_LEASE_SECONDS, ENDED_LEASE_SECONDS);
            }
        }
        if (taken.count() != source.keyCount()) {
            throw new KeySourceException("the source has " + source.keyCount() + " keys at revision "
                    + source.revision() + ", but returned " + taken.count() + "; the import was discarded");
        }
        bootstrap.finish(source.revision(), newCluster.members());
        store.checkpoint();
    }

    private void grant(StateBootstrap bootstrap, long leaseId, long granted, long remaining) {
        if (!bootstrap.hasLease(leaseId)) {
            bootstrap.lease(leaseId, granted, remaining);
            leaseCount++;
        }
    }

    private void take(StateBootstrap bootstrap, SourceKey next) {
        key.wrap(next.key(), next.key().position(), next.key().remaining());
        value.wrap(next.value(), next.value().position(), next.value().remaining());
        if (key.capacity() > bootstrap.keyLengthMax()) {
            throw new KeySourceException("the source has a key of " + key.capacity()
                    + " bytes, but the key length limit is " + bootstrap.keyLengthMax());
        }
        bootstrap.key(key, value, next.createRevision(), next.modRevision(), next.version(), next.lease());
        if (next.lease() != 0 && !bootstrap.hasLease(next.lease())) {
            laterLeases.add(next.lease());
        }
        taken.add(key, value, next.createRevision(), next.modRevision(), next.version(), next.lease());
        bytes += key.capacity() + value.capacity();
        if (taken.count() % PROGRESS_KEYS == 0) {
            progress.accept("copied " + taken.count() + " of " + source.keyCount() + " keys, " + bytes + " bytes");
        }
    }

    private void verify(PageStore store) {
        progress.accept("reading back " + taken.count() + " keys");
        ContentSum kept = new ContentSum();
        StateBootstrap.readBack(store, kept::add);
        if (!kept.isSameAs(taken)) {
            throw new KeySourceException(
                    "verification failed: read back " + kept + " instead of " + taken + "; check the disk");
        }
    }

    private static void syncFiles(DiskFileStore files) {
        try (var pages = files.open(new PageStoreContext().fileName())) {
            pages.sync();
        }
    }

    private static void check(DiskFileStore files, Path directory) {
        List<String> problems = new DirectoryCheck(files, line -> {}).run();
        if (!problems.isEmpty()) {
            throw new KeySourceException(
                    directory + " failed the consistency check after the import: " + problems.get(0));
        }
    }

    /** Deletes the contents of a directory that was empty before the import. */
    private static void empty(Path directory) {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                DirectoryTree.delete(entry);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove the partial import in " + directory, e);
        }
    }
}
