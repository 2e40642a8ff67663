package io.stele.admin.systemd;

import io.stele.admin.files.Owner;
import io.stele.admin.host.Host;
import io.stele.protocol.PrintableText;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The drop-in that opens the packaged unit's sandbox for what the settings need. */
public final class Sandbox {
    public static final Path FILE = Path.of("/etc/systemd/system/stele.service.d/host.conf");

    /** It sorts before the derived file, so it cannot empty that one's lists. */
    public static final String EDITS = "host-edits.conf";

    private static final String DERIVED = "(RequiresMountsFor=\"|(ReadWrite|Bind)Paths=\"-)([^\"\\\\]|\\\\.|\" \")*\""
            + "|ProtectHome=tmpfs|AmbientCapabilities=CAP_NET_BIND_SERVICE|# (Derived from|Written by) .*";
    private static final List<String> HOMES = List.of("/home", "/root", "/run/user");
    private static final List<String> TEMPORARY = List.of("/tmp", "/var/tmp");
    private static final int UNPRIVILEGED_PORT_MIN = 1024;

    private Sandbox() {}

    /** The member waits for the mounts of its data, also behind a link, but not for those of its backup. */
    public static String text(Host host, List<Path> writable) {
        StringBuilder text = new StringBuilder("# Derived from stele.yaml. Put your own settings into another file.\n");
        text.append("[Unit]\n");
        Stream.concat(
                        host.dataDirectories().stream(),
                        writable.stream().limit(host.dataDirectories().size()))
                .distinct()
                .forEach(path -> text.append(line("RequiresMountsFor", path.toString())));
        return text + "[Service]\n" + serviceLines(host, writable);
    }

    static boolean isDerived(String line) {
        return line.matches(DERIVED);
    }

    static String serviceLines(Host host, List<Path> writable) {
        StringBuilder text = new StringBuilder();
        for (Path path : writable) {
            if (!path.startsWith(SystemdUnit.STATE_DIRECTORY)) {
                text.append(line(isHidden(path) ? "BindPaths" : "ReadWritePaths", "-" + path));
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

    /** Copies the lines that an operator has written in the drop-in to {@link #EDITS}. False if it has none. */
    public static boolean keepEdits(Path file) throws IOException {
        List<String> lines = new ArrayList<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
        lines.removeIf(Sandbox::isDerived);
        if (lines.stream().allMatch(line -> line.isBlank() || line.startsWith("["))) {
            return false;
        }
        Path edits = file.resolveSibling(EDITS);
        String kept = Files.exists(edits) ? Files.readString(edits) : "";
        String added = "\n" + String.join("\n", lines) + "\n";
        if (!kept.endsWith(added)) {
            Path model = Files.exists(edits) ? edits : file;
            Owner.CALLER.write(
                    edits, kept + added, PosixFilePermissions.toString(Files.getPosixFilePermissions(model)));
        }
        return true;
    }

    /** Whether the service sees this path only through a mount of its own. */
    public static boolean isHidden(Path path) {
        return isBelow(path, HOMES) || isBelow(path, TEMPORARY);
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
