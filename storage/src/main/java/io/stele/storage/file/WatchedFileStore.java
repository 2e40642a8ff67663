package io.stele.storage.file;

import io.stele.storage.file.StorageException.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * A file store that notices when another program deletes, moves or replaces a <em>vital</em> file, which is one that
 * the next start needs. It {@linkplain HeldFile holds} each such file from its first use until the caller deletes it,
 * and so can put it back even if the caller has closed it.
 *
 * <p>A loss is final: the caller's descriptors and mappings still refer to the old files. From then on the store
 * refuses to change the name of a vital file. Reads, writes and syncs do not pass through this class, so the caller has
 * to stop its syncs before it calls {@link #restore}.
 *
 * <p>The monitor keeps a {@link #check} from seeing one of the caller's own renames half done.
 */
public final class WatchedFileStore implements FileStore {
    /** {@link #restore} appends this and a number to the name of a file that another program has put in the way. */
    public static final String FOREIGN_SUFFIX = ".foreign-";

    private final FileStore files;
    private final Predicate<String> isVital;
    private final Map<String, HeldFile> held = new TreeMap<>();

    private volatile List<String> lostNames = List.of();
    private volatile long freeBytes;
    private volatile long dataFreeBytes;

    public WatchedFileStore(FileStore files, Predicate<String> isVital) {
        this.files = files;
        this.isVital = isVital;
    }

    /** Also watches the {@linkplain FileStore#markers markers} of the underlying store. */
    public synchronized void watchMarkers() {
        files.markers().forEach(this::watch);
    }

    /** Whether a vital file has ever lost its name; any thread, without waiting. */
    public boolean isLost() {
        return !lostNames.isEmpty();
    }

    /** The names that were missing at the last check that missed any; any thread, without waiting. */
    public List<String> lostNames() {
        return lostNames;
    }

    /** Returns whether a vital file lacks its name now. It costs one system call for each of them. */
    public synchronized boolean check() {
        List<String> names = unnamed();
        if (!names.isEmpty()) {
            lostNames = names;
        }
        return !names.isEmpty();
    }

    private List<String> unnamed() {
        return held.keySet().stream()
                .filter(name -> held.get(name).hasLostName())
                .toList();
    }

    /**
     * Gives all vital files their names back, and renames the foreign files that a start would take for vital ones.
     * After a failure, another call continues with the files that remain.
     *
     * @param mayCreateDirectory see {@link FileStore#reclaim}
     * @param order in which the files are put back
     */
    public synchronized void restore(boolean mayCreateDirectory, Comparator<String> order) {
        files.reclaim(mayCreateDirectory);
        for (String name : files.list()) {
            if (isVital.test(name) && !held.containsKey(name)) {
                setAside(name);
            }
        }
        for (String name : unnamed().stream().sorted(order).toList()) {
            if (files.exists(name)) {
                setAside(name);
            }
            restore(held.get(name));
        }
    }

    private void restore(HeldFile file) {
        try {
            file.restore();
        } catch (StorageException e) {
            if (e.kind() != Kind.NO_SPACE || !files.exists(Ballast.NAME)) {
                throw e;
            }
            files.delete(Ballast.NAME);
            file.restore();
        }
    }

    private void setAside(String name) {
        int number = 1;
        while (files.exists(name + FOREIGN_SUFFIX + number)) {
            number++;
        }
        files.rename(name, name + FOREIGN_SUFFIX + number);
    }

    @Override
    public StoredFile create(String name, long length) {
        if (!isVital.test(name)) {
            return checked(() -> files.create(name, length));
        }
        requireIntact(name);
        return watched(name, checked(() -> files.create(name, length)));
    }

    @Override
    public void reserve(String name, long length) {
        runChecked(() -> files.reserve(name, length));
    }

    @Override
    public StoredFile open(String name) {
        StoredFile file = checked(() -> files.open(name));
        return isVital.test(name) ? watched(name, file) : file;
    }

    /** Fails if the file that was just opened may be another one than is held under its name. */
    private synchronized StoredFile watched(String name, StoredFile file) {
        try {
            requireIntact(name);
            watch(name);
            return file;
        } catch (RuntimeException e) {
            CloseHelper.close(e::addSuppressed, file);
            throw e;
        }
    }

    private void watch(String name) {
        if (!held.containsKey(name)) {
            held.put(name, checked(() -> files.hold(name)));
        }
    }

    /** Without this, a caller could conclude from a file's absence that it never had one. */
    @Override
    public boolean exists(String name) {
        if (isVital.test(name)) {
            requireIntact(name);
        }
        return checked(() -> files.exists(name));
    }

    @Override
    public void rename(String from, String to) {
        if (isVital.test(from) || isVital.test(to)) {
            renameVital(from, to);
        } else {
            runChecked(() -> files.rename(from, to));
        }
    }

    private synchronized void renameVital(String from, String to) {
        requireIntact(from);
        requireIntact(to);
        HeldFile added = held.containsKey(from) ? null : checked(() -> files.hold(from));
        try {
            runChecked(() -> files.rename(from, to));
        } catch (RuntimeException e) {
            CloseHelper.close(e::addSuppressed, added);
            throw e;
        }
        HeldFile moved = added == null ? held.remove(from) : added;
        moved.onRenamed(to);
        CloseHelper.close(isVital.test(to) ? held.put(to, moved) : moved);
    }

    @Override
    public void delete(String name) {
        if (isVital.test(name)) {
            deleteVital(name);
            return;
        }
        try {
            runChecked(() -> files.delete(name));
        } catch (StorageException e) {
            if (!isLost() || files.exists(name)) { // otherwise it has gone with the vital files
                throw e;
            }
        }
    }

    /** The descriptor is closed first, or NFS would keep the file under another name. */
    private synchronized void deleteVital(String name) {
        requireIntact(name);
        CloseHelper.close(held.remove(name));
        runChecked(() -> files.delete(name));
    }

    private synchronized void requireIntact(String name) {
        HeldFile file = held.get(name);
        if (file != null && file.hasLostName()) {
            check();
        }
        if (isLost()) {
            throw new StorageException(
                    Kind.IO, "cannot use '" + name + "', because files were deleted or replaced: " + lostNames);
        }
    }

    @Override
    public List<String> list() {
        return checked(files::list);
    }

    @Override
    public long freeBytes() {
        long bytes = measure(files::freeBytes, freeBytes);
        freeBytes = bytes;
        return bytes;
    }

    @Override
    public long dataFreeBytes() {
        long bytes = measure(files::dataFreeBytes, dataFreeBytes);
        dataFreeBytes = bytes;
        return bytes;
    }

    /** Once the directory is gone, this is the last value. The caller must not stop, as it may have the last copy. */
    private long measure(Supplier<Long> call, long lastBytes) {
        try {
            return checked(call);
        } catch (StorageException e) {
            if (!isLost()) {
                throw e;
            }
            return lastBytes;
        }
    }

    private void runChecked(Runnable call) {
        checked(() -> {
            call.run();
            return call;
        });
    }

    /** A call that fails may be the first sign of a loss. The caller's reaction depends on {@link #isLost}. */
    private <T> T checked(Supplier<T> call) {
        try {
            return call.get();
        } catch (StorageException e) {
            if (e.kind() != Kind.NO_SPACE) {
                check();
            }
            throw e;
        }
    }

    @Override
    public synchronized void close() {
        try (files) {
            CloseHelper.closeAll(held.values());
        } finally {
            held.clear();
        }
    }
}
