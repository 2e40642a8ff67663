package io.stele.backup.destination;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.CheckedStore;
import io.stele.backup.DirectoryStore;
import io.stele.backup.Series;
import io.stele.backup.pack.KeyFile;
import io.stele.backup.pack.PackedStore;
import io.stele.backup.s3.S3Location;
import io.stele.backup.s3.S3Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Opens a backup. With a key file only its encrypted series are used, because anyone who can write to the destination
 * can write the others.
 *
 * @param directory null if the storage has an S3 URL
 * @param keyAccess may be null without a key file, so that a plain backup loads no class for encryption
 */
public record BackupStores(Path directory, BackupStorage storage, KeyFile.Access keyAccess) {
    public BackupStores(Path directory, BackupStorage storage) {
        this(directory, storage, storage.keyFile() == null ? null : KeyFile.Access.DIRECT);
    }

    /** From the values of the flags, each of which may be null or empty. Throws {@link IllegalArgumentException}. */
    public static BackupStores parse(
            String destination, String s3Endpoint, String keyFile, boolean isCompressed, boolean allowsUnencrypted) {
        boolean isUrl = isSet(destination) && BackupStorage.isUrl(destination);
        return new BackupStores(
                isSet(destination) && !isUrl ? Path.of(destination) : null,
                new BackupStorage(
                        isUrl ? destination : null,
                        isSet(s3Endpoint) ? s3Endpoint : null,
                        isSet(keyFile) ? Path.of(keyFile) : null,
                        isCompressed,
                        allowsUnencrypted));
    }

    private static boolean isSet(String value) {
        return value != null && !value.isEmpty();
    }

    /** Reads the key file, and does no I/O on the destination. */
    public BackupStore forMember(Path dataDirectory) throws IOException {
        return forMember(
                storage.s3Url() == null
                        ? DirectoryStore.forMember(directory, dataDirectory)
                        : S3Store.forWriting(s3()));
    }

    /** Likewise, on a destination that is open. */
    public BackupStore forMember(BackupStore destination) throws IOException {
        BackupStore store = CheckedStore.forMember(destination);
        if (storage.keyFile() != null) {
            return PackedStore.encrypted(store, KeyFile.read(storage.keyFile(), keyAccess), storage.isCompressed());
        }
        BackupStore guarded = storage.allowsUnencrypted() ? store : new PlainTextGuard(store);
        return storage.isCompressed() ? PackedStore.compressed(guarded) : guarded;
    }

    /** The destination as it is, for a command. Does no I/O. */
    public BackupStore destination(boolean allowsDeleting) {
        if (storage.s3Url() == null) {
            return DirectoryStore.forReading(directory);
        }
        return allowsDeleting ? S3Store.forWriting(s3()) : S3Store.forReading(s3());
    }

    /**
     * The series in a destination that the key file, or its absence, selects.
     *
     * @param ignoresEncrypted whether, without a key file, encrypted series are passed over instead of refused
     */
    public BackupStore forReading(BackupStore store, boolean ignoresEncrypted, Consumer<String> warnings)
            throws IOException {
        return storage.keyFile() == null
                ? unencrypted(store, ignoresEncrypted)
                : PackedStore.encryptedForReading(store, keysFor(store, warnings));
    }

    /** Like {@link #forReading}, but a series whose key is gone can still be deleted. */
    public BackupStore forPruning(BackupStore store, boolean ignoresEncrypted, Consumer<String> warnings)
            throws IOException {
        return storage.keyFile() == null
                ? unencrypted(store, ignoresEncrypted)
                : PackedStore.encrypted(store, keysFor(store, warnings), false);
    }

    /** The highest revision in any series of a destination, or 0. It reads only names, which need no key. */
    public static long revisionMax(BackupStore destination) throws IOException {
        List<String> names = destination.list("");
        long revisionMax = 0;
        for (String suffix : List.of("", PackedStore.COMPRESSED, PackedStore.ENCRYPTED)) {
            for (String name : series(names, suffix)) {
                revisionMax = Math.max(revisionMax, revisionMax(new Series(destination, name, 0, 0, false)));
            }
        }
        return revisionMax;
    }

    private static long revisionMax(Series series) throws IOException {
        Series.Listing listing = series.list();
        List<BackupFile> segments = List.of();
        for (int i = listing.groups().size() - 1; i >= 0 && segments.isEmpty(); i--) {
            segments = series.segments(listing.groups().get(i));
        }
        return Stream.concat(listing.snapshots().stream(), segments.stream())
                .mapToLong(BackupFile::revision)
                .reduce(0, Math::max);
    }

    private S3Location s3() {
        return S3Location.parse(storage.s3Url(), storage.s3Endpoint());
    }

    private KeyFile keysFor(BackupStore store, Consumer<String> warnings) throws IOException {
        List<String> names = store.list("");
        List<String> encrypted = series(names, PackedStore.ENCRYPTED);
        int otherCount =
                series(names, "").size() + series(names, PackedStore.COMPRESSED).size();
        if (otherCount > 0) {
            String problem = store.describe("") + " holds " + otherCount + " unencrypted series, which a key cannot"
                    + " authenticate; to use them, pass --ignore-encrypted";
            if (encrypted.isEmpty()) {
                throw new BackupException(problem);
            }
            warnings.accept(problem);
        }
        try {
            return KeyFile.read(storage.keyFile(), keyAccess);
        } catch (IOException e) {
            throw encrypted.isEmpty() ? e : new IOException(e.getMessage() + "; " + needsKey(store, encrypted), e);
        }
    }

    private static BackupStore unencrypted(BackupStore store, boolean ignoresEncrypted) throws IOException {
        List<String> names = store.list("");
        List<String> encrypted = series(names, PackedStore.ENCRYPTED);
        if (!encrypted.isEmpty() && !ignoresEncrypted) {
            throw new BackupException(needsKey(store, encrypted) + "; pass --backup-key-file"
                    + (encrypted.size() < names.size() ? ", or --ignore-encrypted to use the other series" : ""));
        }
        return new UnencryptedSeries(store, names);
    }

    private static String needsKey(BackupStore store, List<String> encrypted) throws IOException {
        for (int i = encrypted.size() - 1; i >= 0; i--) {
            String keyId = PackedStore.keyIdOf(store, encrypted.get(i));
            if (keyId != null) {
                return store.describe(encrypted.get(i)) + " is encrypted with key " + keyId;
            }
        }
        return store.describe(encrypted.get(0)) + " is encrypted";
    }

    private static List<String> series(List<String> names, String suffix) {
        return names.stream().filter(name -> PackedStore.isSeries(name, suffix)).toList();
    }
}
