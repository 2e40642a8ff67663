package io.stele.backup.destination;

import io.stele.backup.BackupStore;
import io.stele.backup.RefusedException;
import io.stele.backup.Series;
import io.stele.backup.pack.PackedStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Keeps a member that has lost its {@code --backup-key-file} from continuing an encrypted backup in plain text. It
 * judges by the last listing of the destination, which a member always makes before it writes.
 */
final class PlainTextGuard implements BackupStore {
    private final BackupStore store;
    private List<String> names = List.of();

    PlainTextGuard(BackupStore store) {
        this.store = store;
    }

    /**
     * Another cluster's encrypted series counts too, because a restored cluster has the same data under a new ID. Only
     * a cluster whose backup here has always been unencrypted goes on.
     */
    private void check(String path) throws IOException {
        String cluster = path.substring(0, path.indexOf('-') + 1);
        boolean hasPlainSeries = names.stream().anyMatch(name -> name.startsWith(cluster) && !isEncrypted(name));
        for (String name : names) {
            if (isEncrypted(name) && (name.startsWith(cluster) || !hasPlainSeries)) {
                throw new RefusedException("refusing to write plain text beside the encrypted " + describe(name)
                        + "; set --backup-key-file, or --backup-allow-unencrypted to turn encryption off");
            }
        }
    }

    /** Does not call {@link PackedStore}, whose library a member without a key does not load. */
    private static boolean isEncrypted(String name) {
        return name.endsWith(PackedStore.ENCRYPTED)
                && Series.parse(null, name.substring(0, name.lastIndexOf('.'))) != null;
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> listed = store.list(directory);
        names = directory.isEmpty() ? listed : names;
        return listed;
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        check(directory);
        store.createDirectory(directory);
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        check(temporaryFile);
        return store.create(temporaryFile);
    }

    @Override
    public void checkPresent() throws IOException {
        store.checkPresent();
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        return store.read(file, position);
    }

    @Override
    public byte[] readTail(String file, int length) throws IOException {
        return store.readTail(file, length);
    }

    @Override
    public void delete(String path) throws IOException {
        store.delete(path);
    }

    @Override
    public void deleteAll(List<String> files) throws IOException {
        store.deleteAll(files);
    }

    @Override
    public String describe(String path) {
        return store.describe(path);
    }
}
