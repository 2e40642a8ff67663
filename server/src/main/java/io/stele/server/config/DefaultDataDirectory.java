package io.stele.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.stele.settings.ConfigException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Chooses the directory of a member, a restore or an import without {@code --data-dir}. As in etcd, each name has its
 * own. But 0.9.0 kept every member in {@code stele.data}, so no member starts empty beside that directory.
 */
public final class DefaultDataDirectory {
    static final String NAME_DEFAULT = "default";

    private DefaultDataDirectory() {}

    /** Throws {@link ConfigException} if the data could be in either place. A null name is the default one. */
    public static Path of(String name, Path workingDirectory) {
        Path common = workingDirectory.resolve("stele.data");
        if (name == null || name.isEmpty() || name.equals(NAME_DEFAULT)) {
            return common;
        }
        Path own = workingDirectory.resolve(URLEncoder.encode(name, UTF_8) + ".stele");
        if (Files.notExists(common, NOFOLLOW_LINKS)) { // a link counts even while its disk is not mounted
            return own;
        }
        if (Files.exists(own, NOFOLLOW_LINKS)) {
            throw new ConfigException("both " + own + " and " + common + " exist, and either could hold the data of"
                    + " member " + name + "; choose one with --data-dir");
        }
        return common;
    }
}
