package io.stele.backup.pack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeyStatus;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.streamingaead.PredefinedStreamingAeadParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig;
import io.stele.backup.IoFailures;
import io.stele.backup.KeyRing;
import io.stele.protocol.DurableFiles;
import io.stele.protocol.PrivateFiles;
import io.stele.protocol.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The keys of an encrypted backup: a Tink keyset in JSON. The primary key encrypts, and each key decrypts the files
 * that name it.
 */
public final class KeyFile {
    /** How the file is reached. A command of root reaches it with the rights that its directory calls for. */
    public interface Access {
        Access DIRECT = new Access() {};

        default InputStream open(Path file) throws IOException {
            return Files.newInputStream(file);
        }

        /** Atomically, and with the same owner and mode, because a running member reads the file. */
        default void replace(Path file, String text) throws IOException {
            replaceFile(file.toRealPath(), text);
        }
    }

    private final Path path;
    private final Access access;
    private String text;
    private KeysetHandle keyset;
    private Map<Integer, Key> keys;

    private KeyFile(Path path, Access access) {
        this.access = access;
        this.path = path;
    }

    public static KeyFile read(Path path) throws IOException {
        return read(path, Access.DIRECT);
    }

    public static KeyFile read(Path path, Access access) throws IOException {
        KeyFile file = new KeyFile(path, access);
        file.refresh();
        return file;
    }

    /** Writes a file with one new key. Fails if the file exists. */
    public static KeyFile create(Path path) throws IOException {
        String json = serialize(KeysetHandle.newBuilder().addEntry(newKey().makePrimary()));
        try {
            Files.createFile(path, PrivateFiles.fileMode(path));
        } catch (FileAlreadyExistsException e) {
            throw new IOException(path + " exists; without its keys, the backups that they encrypted would be lost", e);
        }
        Files.writeString(path, json, WRITE, SYNC);
        DurableFiles.syncParent(path);
        return read(path);
    }

    /** Oldest first. */
    public synchronized List<String> ids() {
        return keys.keySet().stream().map(Key::name).toList();
    }

    public synchronized KeyRing ring() {
        return new KeyRing(ids(), primaryId());
    }

    public String primaryId() {
        return Key.name(primary().id());
    }

    /** Adds a new key that does not encrypt yet, and returns its ID. */
    public synchronized String add() throws IOException {
        replace(KeysetHandle.newBuilder(keyset).addEntry(newKey()));
        return Key.name(keyset.getAt(keyset.size() - 1).getId());
    }

    /** Makes a key the one that encrypts. */
    public synchronized void promote(String id) throws IOException {
        KeysetHandle.Builder builder = KeysetHandle.newBuilder(keyset);
        builder.getAt(positionOf(id)).makePrimary();
        replace(builder);
    }

    public synchronized void remove(String id) throws IOException {
        if (id.equals(primaryId())) {
            throw new IOException("key " + id + " is the primary key of " + path + "; promote another one first");
        }
        replace(KeysetHandle.newBuilder(keyset).deleteAt(positionOf(id)));
    }

    Path path() {
        return path;
    }

    synchronized Key primary() {
        return keys.get(keyset.getPrimary().getId());
    }

    /** Null if the file does not have this key, even after it has been read again. */
    synchronized Key find(int id) throws IOException {
        if (!keys.containsKey(id)) {
            refresh();
        }
        return keys.get(id);
    }

    /** Reads the file again, so that keys are rotated without a restart. */
    synchronized void refresh() throws IOException {
        String current;
        try (InputStream in = access.open(path)) {
            current = TextFile.read(in);
        } catch (IOException e) {
            if (e.getCause() instanceof CharacterCodingException) { // such as a key of raw random bytes
                throw notAKeyFile();
            }
            String problem = IoFailures.describe(e);
            throw new IOException(
                    "cannot read the key file: " + (problem.contains(path.toString()) ? "" : path + ": ") + problem, e);
        }
        if (!current.equals(text)) {
            parse(current);
        }
    }

    // The parser's message may quote the keys. An embedding application's older Tink has only the deprecated method.
    @SuppressWarnings({"UnusedException", "deprecation"})
    private void parse(String json) throws IOException {
        try {
            StreamingAeadConfig.register();
            KeysetHandle parsed = TinkJsonProtoKeysetFormat.parseKeyset(json, InsecureSecretKeyAccess.get());
            Map<Integer, Key> enabled = new LinkedHashMap<>();
            for (int i = 0; i < parsed.size(); i++) {
                KeysetHandle.Entry entry = parsed.getAt(i);
                if (entry.getStatus().equals(KeyStatus.ENABLED)) {
                    enabled.put(entry.getId(), new Key(entry.getId(), aeadOf(entry)));
                }
            }
            parsed.getPrimary(); // throws unless there is an enabled one
            keyset = parsed;
            keys = enabled;
            text = json;
        } catch (GeneralSecurityException | RuntimeException e) {
            throw notAKeyFile();
        }
    }

    private IOException notAKeyFile() {
        return new IOException(path + " is not a key file, as 'stele backup key create' writes it");
    }

    private static StreamingAead aeadOf(KeysetHandle.Entry entry) throws GeneralSecurityException {
        return KeysetHandle.newBuilder()
                .addEntry(KeysetHandle.importKey(entry.getKey())
                        .withFixedId(entry.getId())
                        .makePrimary())
                .build()
                .getPrimitive(RegistryConfiguration.get(), StreamingAead.class);
    }

    private int positionOf(String id) throws IOException {
        for (int i = 0; i < keyset.size(); i++) {
            if (Key.name(keyset.getAt(i).getId()).equals(id)) {
                return i;
            }
        }
        throw new IOException(path + " has no key " + id + "; it has " + String.join(", ", ids()));
    }

    private void replace(KeysetHandle.Builder builder) throws IOException {
        access.replace(path, serialize(builder));
        refresh();
    }

    private static void replaceFile(Path target, String json) throws IOException {
        DurableFiles.replace(target, json.getBytes(UTF_8), next -> {
            PosixFileAttributeView view = Files.getFileAttributeView(next, PosixFileAttributeView.class);
            if (view != null) {
                PosixFileAttributes before = Files.readAttributes(target, PosixFileAttributes.class);
                view.setOwner(before.owner());
                view.setGroup(before.group());
                view.setPermissions(before.permissions());
            }
        });
    }

    private static KeysetHandle.Builder.Entry newKey() {
        return KeysetHandle.generateEntryFromParameters(PredefinedStreamingAeadParameters.AES256_GCM_HKDF_4KB)
                .withRandomId();
    }

    @SuppressWarnings("deprecation") // as in parse
    private static String serialize(KeysetHandle.Builder builder) throws IOException {
        try {
            StreamingAeadConfig.register();
            return TinkJsonProtoKeysetFormat.serializeKeyset(builder.build(), InsecureSecretKeyAccess.get());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot build the key file: " + e.getMessage(), e);
        }
    }
}
