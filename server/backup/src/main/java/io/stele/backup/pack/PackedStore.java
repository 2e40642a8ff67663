package io.stele.backup.pack;

import static io.stele.backup.pack.PackDescriptor.TAIL_LENGTH;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.KeyRing;
import io.stele.backup.MissingKeyException;
import io.stele.backup.Series;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * The compressed or the encrypted series of another store, shown as plain ones. Their directories have a suffix, so
 * that a series never mixes kinds of files, and a member with other settings or of release 0.3.0 leaves them alone.
 */
public final class PackedStore implements BackupStore {
    public static final String COMPRESSED = ".compressed";
    public static final String ENCRYPTED = ".encrypted";

    private final BackupStore store;
    private final KeyFile keys;
    private final boolean isCompressed;
    private final boolean needsAllKeys;
    private final String suffix;

    private PackedStore(BackupStore store, KeyFile keys, boolean isCompressed, boolean needsAllKeys) {
        this.store = store;
        this.keys = keys;
        this.isCompressed = isCompressed;
        this.needsAllKeys = needsAllKeys;
        suffix = keys == null ? COMPRESSED : ENCRYPTED;
    }

    public static BackupStore compressed(BackupStore store) {
        return new PackedStore(store, null, true, false);
    }

    /** A file whose key is missing counts as damaged, so that a member backs up again with the key that it has. */
    public static BackupStore encrypted(BackupStore store, KeyFile keys, boolean isCompressed) {
        return new PackedStore(store, keys, isCompressed, false);
    }

    /** A missing key is a {@link MissingKeyException}, which fails a command only if it needs that file. */
    public static BackupStore encryptedForReading(BackupStore store, KeyFile keys) {
        return new PackedStore(store, keys, false, true);
    }

    /** Whether a name at the top of a store is that of a series with this suffix, which may be empty. */
    public static boolean isSeries(String name, String suffix) {
        return name.endsWith(suffix) && Series.parse(null, withoutSuffix(name, suffix)) != null;
    }

    /** The ID of the key of the newest readable snapshot or other file at the top of an encrypted series, or null. */
    public static String keyIdOf(BackupStore store, String series) throws IOException {
        List<String> names = store.list(series);
        String keyId = null;
        boolean isOfSnapshot = false;
        for (int i = names.size() - 1; i >= 0 && !isOfSnapshot; i--) {
            String name = names.get(i);
            boolean isSnapshot = BackupFile.parse(series, name) != null;
            if (isSnapshot || (keyId == null && name.contains(".") && !name.endsWith(".partial"))) {
                try {
                    keyId = keyIdOfFile(store, series + "/" + name);
                    isOfSnapshot = isSnapshot;
                } catch (BackupException | NoSuchFileException e) {
                    // another file may tell
                }
            }
        }
        return keyId;
    }

    @Override
    public void checkPresent() throws IOException {
        store.checkPresent();
        if (keys != null) {
            keys.refresh();
        }
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> names = store.list(stored(directory));
        return directory.isEmpty()
                ? names.stream()
                        .filter(name -> isSeries(name, suffix))
                        .map(name -> withoutSuffix(name, suffix))
                        .toList()
                : names;
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        store.createDirectory(stored(directory));
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        byte[] tail = store.readTail(stored(file), TAIL_LENGTH);
        String expected = keys == null ? "compressed" : "encrypted";
        PackDescriptor descriptor = PackDescriptor.decode(tail, describe(file), expected);
        if (descriptor.isEncrypted() != (keys != null)) {
            throw new BackupException(describe(file) + " is damaged: it is " + (keys == null ? "" : "not ")
                    + "encrypted, unlike its series");
        }
        Key key = keys == null ? null : keyOf(file, descriptor.keyId());
        PackedInput in = new PackedInput(file, describe(file), tail, descriptor, key);
        try {
            in.seek(
                    position,
                    () -> tail.length < TAIL_LENGTH ? new ByteArrayInputStream(tail) : store.read(stored(file), 0));
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
        return in;
    }

    private Key keyOf(String file, int id) throws IOException {
        Key key = keys.find(id);
        if (key != null) {
            return key;
        }
        String problem = describe(file) + " is encrypted with key " + Key.name(id) + ", which is not in " + keys.path()
                + " (it has " + String.join(", ", keys.ids()) + ")";
        if (needsAllKeys) {
            throw new MissingKeyException(problem);
        }
        throw new BackupException(problem);
    }

    @Override
    public KeyRing keyRing() {
        return keys == null ? KeyRing.NONE : keys.ring();
    }

    @Override
    public String keyIdOf(String file) throws IOException {
        return keys == null ? null : keyIdOfFile(store, stored(file));
    }

    private static String keyIdOfFile(BackupStore store, String path) throws IOException {
        return Key.name(PackDescriptor.decode(store.readTail(path, TAIL_LENGTH), store.describe(path), "encrypted")
                .keyId());
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        Key key = keys == null ? null : keys.primary();
        return new PackedOutput(store.create(stored(temporaryFile)), this::stored, key, isCompressed);
    }

    @Override
    public void delete(String path) throws IOException {
        store.delete(stored(path));
    }

    @Override
    public void deleteAll(List<String> files) throws IOException {
        store.deleteAll(files.stream().map(this::stored).toList());
    }

    @Override
    public String describe(String path) {
        return store.describe(stored(path));
    }

    private String stored(String path) {
        int end = path.contains("/") ? path.indexOf('/') : path.length();
        return path.isEmpty() ? path : path.substring(0, end) + suffix + path.substring(end);
    }

    private static String withoutSuffix(String name, String suffix) {
        return name.substring(0, name.length() - suffix.length());
    }
}
