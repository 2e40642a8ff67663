package io.stele.admin.setup;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostSettings;
import io.stele.admin.systemd.SystemdUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;

/**
 * Gives a host without a backup the settings of the one from which it was restored. The restored cluster is a new
 * timeline, so it writes a series of its own and leaves the earlier ones alone.
 */
public final class ResumedBackup {
    private static final String KEY_FILE = "backup-key-file";

    private ResumedBackup() {}

    /** The host's settings with these flags. The key is copied, because the service may not reach the operator's. */
    public static HostSettings settings(Path configFile, Host host, Map<String, String> flags) throws IOException {
        HostSettings settings = new HostSettings(configFile);
        flags.forEach(settings::put);
        String keyFile = flags.getOrDefault(KEY_FILE, "");
        if (!keyFile.isEmpty() && !keyFile.equals(host.flag(KEY_FILE))) {
            byte[] key = FileAccess.use(Path.of(keyFile), path -> new SettingFile(KEY_FILE, path).read());
            Path copy = unusedPath(host.directory().path().resolve("cluster"));
            Owner service = SystemdUnit.account(configFile, host);
            service.createDirectories(copy.getParent(), Owner.PRIVATE_DIRECTORY);
            service.write(copy, key, Owner.PRIVATE);
            settings.put(KEY_FILE, copy);
        }
        return settings;
    }

    /** No file is replaced, because it may be the last key of another backup. */
    private static Path unusedPath(Path directory) {
        Path path = directory.resolve(KEY_FILE);
        for (int number = 2; Files.exists(path, LinkOption.NOFOLLOW_LINKS); number++) {
            path = directory.resolve(KEY_FILE + "-" + number);
        }
        return path;
    }
}
