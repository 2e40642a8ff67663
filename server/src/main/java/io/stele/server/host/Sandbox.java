package io.stele.server.host;

import io.stele.server.config.ConfigException;
import io.stele.transport.PrintableText;
import java.nio.file.Path;
import java.util.List;

/** The drop-in that opens the packaged unit's sandbox for what the settings need. */
final class Sandbox {
    static final Path FILE = Path.of("/etc/systemd/system/stele.service.d/host.conf");

    private static final List<String> HOMES = List.of("/home", "/root", "/run/user");
    private static final List<String> TEMPORARY = List.of("/tmp", "/var/tmp");
    private static final int UNPRIVILEGED_PORT_MIN = 1024;

    private Sandbox() {}

    /** The member waits for the mounts of its data, but starts without those of its backup. */
    static String text(Host host, List<Path> writable) {
        StringBuilder text = new StringBuilder("# Derived from stele.yaml. Put your own settings into another file.\n");
        text.append("[Unit]\n");
        host.dataDirectories().forEach(path -> text.append(line("RequiresMountsFor", path.toString())));
        text.append("[Service]\n");
        for (Path path : writable) {
            if (!path.startsWith(SystemdUnit.STATE_DIRECTORY)) {
                boolean isHidden = isBelow(path, HOMES) || isBelow(path, TEMPORARY);
                text.append(line(isHidden ? "BindPaths" : "ReadWritePaths", "-" + path));
            }
        }
        if (writable.stream().anyMatch(path -> isBelow(path, HOMES))) {
            text.append("ProtectHome=tmpfs\n");
        }
        if (host.listenUrls().stream().anyMatch(url -> url.port() > 0 && url.port() < UNPRIVILEGED_PORT_MIN)) {
            text.append("AmbientCapabilities=CAP_NET_BIND_SERVICE\n");
        }
        return text.toString();
    }

    private static boolean isBelow(Path path, List<String> directories) {
        return directories.stream().anyMatch(path::startsWith);
    }

    private static String line(String key, String path) {
        if (path.chars().anyMatch(Character::isISOControl)) {
            throw new ConfigException("a directory's name has a control character: " + PrintableText.of(path));
        }
        return key + "=\"" + path.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + "\"\n";
    }
}
