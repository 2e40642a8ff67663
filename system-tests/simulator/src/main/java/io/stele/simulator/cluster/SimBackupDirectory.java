package io.stele.simulator.cluster;

import io.stele.backup.BackupStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A backup directory in memory. It outlives the members, which may share it. */
final class SimBackupDirectory implements BackupStore {
    /** Decides about each call, and sees each file that is published. */
    interface Observer {
        void beforeCall(boolean needsSpace) throws IOException;

        void onPublished(SimBackupDirectory directory, String file);
    }

    private final Map<String, byte[]> files;
    private final Map<String, Set<String>> directories;
    private final Observer observer;

    SimBackupDirectory() {
        this(new TreeMap<>(), new TreeMap<>(Map.of("", new TreeSet<>())), null);
    }

    private SimBackupDirectory(Map<String, byte[]> files, Map<String, Set<String>> directories, Observer observer) {
        this.files = files;
        this.directories = directories;
        this.observer = observer;
    }

    /** The same files, as one member reaches them. */
    SimBackupDirectory mountedBy(Observer member) {
        return new SimBackupDirectory(files, directories, member);
    }

    /** Copies another directory into this one, as rclone would. */
    void merge(SimBackupDirectory other) {
        files.putAll(other.files);
        other.directories.forEach((path, names) ->
                directories.computeIfAbsent(path, absent -> new TreeSet<>()).addAll(names));
    }

    @Override
    public void checkPresent() throws IOException {
        call(false);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        call(false);
        return new ArrayList<>(names(directory));
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        call(true);
        link(directory);
        directories.putIfAbsent(directory, new TreeSet<>());
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        call(false);
        byte[] bytes = files.get(file);
        if (bytes == null) {
            throw new NoSuchFileException(file);
        }
        int from = (int) Math.min(position, bytes.length);
        return new ByteArrayInputStream(bytes, from, bytes.length - from);
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        call(true);
        link(temporaryFile);
        files.put(temporaryFile, new byte[0]);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        return new Output() {
            @Override
            public void write(ByteBuffer bytes) throws IOException {
                call(true);
                byte[] copy = new byte[bytes.remaining()];
                bytes.get(copy);
                content.writeBytes(copy);
            }

            @Override
            public void publish(String file) throws IOException {
                call(true);
                if (!files.containsKey(temporaryFile)) {
                    throw new NoSuchFileException(temporaryFile);
                }
                link(file);
                unlink(temporaryFile);
                files.put(file, content.toByteArray());
                observer.onPublished(mountedBy(null), file);
                call(false); // syncing the directory can fail after the rename
            }

            @Override
            public void discard() throws IOException {
                delete(temporaryFile);
            }
        };
    }

    @Override
    public void delete(String path) throws IOException {
        call(false);
        if (files.containsKey(path)
                || (directories.containsKey(path) && names(path).isEmpty())) {
            unlink(path);
        }
    }

    @Override
    public String describe(String path) {
        return "backup/" + path;
    }

    private void call(boolean needsSpace) throws IOException {
        if (observer != null) {
            observer.beforeCall(needsSpace);
        }
    }

    private Set<String> names(String directory) throws IOException {
        Set<String> names = directories.get(directory);
        if (names == null) {
            throw new NoSuchFileException(directory);
        }
        return names;
    }

    private void link(String path) throws IOException {
        names(parent(path)).add(path.substring(path.lastIndexOf('/') + 1));
    }

    private void unlink(String path) throws IOException {
        names(parent(path)).remove(path.substring(path.lastIndexOf('/') + 1));
        files.remove(path);
        directories.remove(path);
    }

    private static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }
}
