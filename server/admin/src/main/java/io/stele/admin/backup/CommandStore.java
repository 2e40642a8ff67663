package io.stele.admin.backup;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.backup.BackupStore;
import io.stele.backup.DirectoryStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * A backup's destination for a command, which may be writing its results as another account. Each file of a directory
 * is reached by a {@link FileAccess}, and a bucket with the caller's own credentials.
 *
 * @param directory null for a bucket
 */
public record CommandStore(BackupStore store, Path directory) implements BackupStore {
    private interface Call<T> {
        T on(BackupStore store, String path) throws IOException;
    }

    @Override
    public void checkPresent() throws IOException {
        at("", (reached, path) -> {
            reached.checkPresent();
            return null;
        });
    }

    @Override
    public List<String> list(String name) throws IOException {
        return at(name, BackupStore::list);
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        InputStream opened = at(file, (reached, path) -> reached.read(path, position));
        return directory == null ? new Download(opened) : opened;
    }

    @Override
    public byte[] readTail(String file, int length) throws IOException {
        return at(file, (reached, path) -> reached.readTail(path, length));
    }

    @Override
    public void delete(String name) throws IOException {
        int start = name.lastIndexOf('/') + 1;
        at(name.substring(0, start), (reached, parent) -> {
            reached.delete(parent + name.substring(start));
            return null;
        });
    }

    @Override
    public void deleteAll(List<String> files) throws IOException {
        if (directory == null) {
            Owner.CALLER.run(() -> store.deleteAll(files));
        } else {
            BackupStore.super.deleteAll(files);
        }
    }

    @Override
    public void createDirectory(String name) {
        throw new UnsupportedOperationException("only a member adds to a backup");
    }

    @Override
    public Output create(String temporaryFile) {
        throw new UnsupportedOperationException("only a member adds to a backup");
    }

    @Override
    public String describe(String path) {
        return store.describe(path);
    }

    private <T> T at(String path, Call<T> call) throws IOException {
        return directory == null
                ? Owner.CALLER.call(() -> call.on(store, path))
                : FileAccess.use(directory.resolve(path), reached -> call.on(DirectoryStore.forReading(reached), ""));
    }

    /** A long download makes further requests, for which it may read the caller's credentials again. */
    private static final class Download extends FilterInputStream {
        Download(InputStream source) {
            super(source);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return Owner.CALLER.call(() -> in.read(bytes, offset, length));
        }
    }
}
