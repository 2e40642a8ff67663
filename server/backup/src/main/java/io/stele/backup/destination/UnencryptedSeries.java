package io.stele.backup.destination;

import io.stele.backup.BackupStore;
import io.stele.backup.pack.PackedStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The plain and the compressed series of a store side by side, as they were listed when a command began. */
final class UnencryptedSeries implements BackupStore {
    private final BackupStore plain;
    private final Map<String, BackupStore> stores = new TreeMap<>();

    UnencryptedSeries(BackupStore plain, List<String> names) {
        this.plain = plain;
        BackupStore compressed = PackedStore.compressed(plain);
        for (String name : names) {
            if (PackedStore.isSeries(name, PackedStore.COMPRESSED)) {
                stores.putIfAbsent(name.substring(0, name.lastIndexOf('.')), compressed);
            } else if (!PackedStore.isSeries(name, PackedStore.ENCRYPTED)) {
                stores.put(name, plain);
            }
        }
    }

    private BackupStore of(String path) {
        return stores.getOrDefault(path.contains("/") ? path.substring(0, path.indexOf('/')) : path, plain);
    }

    @Override
    public void checkPresent() throws IOException {
        plain.checkPresent();
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return directory.isEmpty()
                ? new ArrayList<>(stores.keySet())
                : of(directory).list(directory);
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        of(directory).createDirectory(directory);
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        return of(file).read(file, position);
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        return of(temporaryFile).create(temporaryFile);
    }

    @Override
    public void delete(String path) throws IOException {
        of(path).delete(path);
    }

    @Override
    public void deleteAll(List<String> files) throws IOException {
        for (BackupStore store : files.stream().map(this::of).distinct().toList()) {
            store.deleteAll(
                    files.stream().filter(file -> of(file).equals(store)).toList());
        }
    }

    @Override
    public String describe(String path) {
        return of(path).describe(path);
    }
}
