package io.stele.server.directory;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.HeldFile;
import io.stele.storage.file.StoredFile;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** A member's files in two directories: the WAL in one, everything else in the other. */
final class SplitFileStore implements FileStore {
    private final FileStore data;
    private final FileStore wal;
    private final long walLowBytes;

    /** {@code walLowBytes} must exceed the free space at which the member starts to refuse writes. */
    SplitFileStore(FileStore data, FileStore wal, long walLowBytes) {
        this.data = data;
        this.wal = wal;
        this.walLowBytes = walLowBytes;
    }

    static boolean isWal(String name) {
        return name.startsWith("wal-") || name.startsWith("wal.");
    }

    @Override
    public StoredFile create(String name, long length) {
        return home(name).create(name, length);
    }

    @Override
    public void reserve(String name, long length) {
        home(name).reserve(name, length);
    }

    @Override
    public StoredFile open(String name) {
        return home(name).open(name);
    }

    @Override
    public boolean exists(String name) {
        return home(name).exists(name);
    }

    @Override
    public void rename(String from, String to) {
        if (isInWalDirectory(from) != isInWalDirectory(to)) {
            throw new IllegalArgumentException("cannot rename " + from + " to " + to + " across directories");
        }
        home(from).rename(from, to);
    }

    @Override
    public void delete(String name) {
        home(name).delete(name);
    }

    @Override
    public List<String> list() {
        return Stream.concat(
                        data.list().stream().filter(name -> !isWal(name)),
                        wal.list().stream().filter(SplitFileStore::isWal))
                .sorted()
                .toList();
    }

    /** The WAL's volume counts only once it is low: a small one must not limit the size of a snapshot. */
    @Override
    public long freeBytes() {
        long walBytes = wal.freeBytes();
        return walBytes < walLowBytes ? Math.min(walBytes, data.freeBytes()) : data.freeBytes();
    }

    @Override
    public long dataFreeBytes() {
        return data.freeBytes();
    }

    @Override
    public HeldFile hold(String name) {
        return home(name).hold(name);
    }

    @Override
    public List<String> markers() {
        return List.of(WalDirectory.LINK, WalDirectory.OWNER);
    }

    @Override
    public void reclaim(boolean mayCreate) {
        data.reclaim(mayCreate);
        wal.reclaim(mayCreate);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(wal, data);
    }

    private FileStore home(String name) {
        return isInWalDirectory(name) ? wal : data;
    }

    private static boolean isInWalDirectory(String name) {
        return isWal(name) || name.startsWith(WalDirectory.OWNER);
    }
}
