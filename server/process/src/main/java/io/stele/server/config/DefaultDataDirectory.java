package io.stele.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.stele.protocol.DirectoryTree;
import io.stele.protocol.DurableFiles;
import io.stele.protocol.PrivateFiles;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Chooses the directory of a member, a restore or an import without {@code --data-dir}. As in etcd, each name has its
 * own. But 0.9.0 kept every member in {@code stele.data}, so no member starts empty beside that directory, unless a
 * member with the default name has created it and left its mark.
 */
public final class DefaultDataDirectory {
    static final String NAME_DEFAULT = "default";

    private static final String COMMON = "stele.data";
    private static final String MARK = ".default-name";

    private DefaultDataDirectory() {}

    /** Throws {@link ConfigException} if the data could be in either place. A null name is the default one. */
    public static Path of(String name, Path workingDirectory) {
        Path common = workingDirectory.resolve(COMMON);
        if (name == null || name.isEmpty() || name.equals(NAME_DEFAULT)) {
            return common;
        }
        Path own = workingDirectory.resolve(URLEncoder.encode(name, UTF_8) + ".stele");
        // A link counts even while its disk is not mounted.
        if (Files.notExists(common, NOFOLLOW_LINKS) || Files.exists(common.resolve(MARK))) {
            return own;
        }
        if (Files.exists(own, NOFOLLOW_LINKS)) {
            throw new ConfigException("both " + own + " and " + common + " exist, and either could hold the data of"
                    + " member " + name + "; choose one with --data-dir");
        }
        return common;
    }

    /**
     * Creates a missing {@code stele.data} for a member with the default name. It appears together with its mark, so a
     * named member that starts at the same time never takes it. If it cannot be created, the member's start says why.
     */
    public static void claim(String name, Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (!name.equals(NAME_DEFAULT)
                || !directory.endsWith(COMMON)
                || !Files.notExists(directory, NOFOLLOW_LINKS)
                || !Files.isWritable(parent)) {
            return;
        }
        Path partial = Files.createTempDirectory(parent, "." + COMMON);
        try {
            DurableFiles.syncParent(PrivateFiles.touch(partial.resolve(MARK)));
            DurableFiles.rename(partial, directory);
        } catch (IOException e) {
            DirectoryTree.delete(partial);
            if (!Files.isDirectory(directory)) { // otherwise another process was faster, and the lock decides
                throw e;
            }
        }
    }
}
