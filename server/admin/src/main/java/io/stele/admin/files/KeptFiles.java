package io.stele.admin.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The content of some small files of one directory at one moment, for a trial on a copy or for going back. */
public final class KeptFiles {
    private static final int LENGTH_MAX = 8 * 1024 * 1024;

    /** Null for a file that did not exist. */
    private final Map<String, byte[]> contents = new LinkedHashMap<>();

    public KeptFiles(Path directory, List<String> names) throws IOException {
        for (String name : names) {
            contents.put(name, read(directory.resolve(name)));
        }
    }

    /** Gives the files of these names in a directory the kept content, and deletes those that did not exist. */
    public void writeTo(Path directory) throws IOException {
        for (Map.Entry<String, byte[]> kept : contents.entrySet()) {
            Path file = directory.resolve(kept.getKey());
            if (kept.getValue() == null) {
                Owner.delete(file);
            } else if (!Arrays.equals(kept.getValue(), read(file))) {
                boolean isPublic = kept.getKey().matches(".*\\.crt|names|members");
                Owner.of(directory).write(file, kept.getValue(), isPublic ? Owner.PUBLIC : Owner.PRIVATE);
            }
        }
    }

    private static byte[] read(Path file) throws IOException {
        return FileAccess.use(file, path -> {
            if (!Files.exists(path)) {
                return null;
            }
            if (!Files.isRegularFile(path) || Files.size(path) > LENGTH_MAX) {
                throw new IOException(file + " is no regular file, or is too long; remove it");
            }
            return Files.readAllBytes(path);
        });
    }
}
