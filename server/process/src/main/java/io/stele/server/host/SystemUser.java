package io.stele.server.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalLookupService;

/** A user of the operating system. */
public record SystemUser(Owner owner, Path home) {
    /** Null if there is none. Asks {@code getent}, which also knows the users of a directory service. */
    public static SystemUser named(String name) throws IOException {
        Process process = new ProcessBuilder("getent", "passwd", "--", name)
                .redirectErrorStream(true)
                .start();
        String[] fields = new String(process.getInputStream().readAllBytes(), UTF_8)
                .strip()
                .split(":", -1);
        if (process.onExit().join().exitValue() != 0 || fields.length != 7) {
            return null;
        }
        UserPrincipalLookupService names = FileSystems.getDefault().getUserPrincipalLookupService();
        return new SystemUser(
                new Owner(names.lookupPrincipalByName(fields[2]), names.lookupPrincipalByGroupName(fields[3])),
                Path.of(fields[5]));
    }

    /** The user who ran {@code sudo}; null without it. */
    public static SystemUser behindSudo() throws IOException {
        String name = System.getenv("SUDO_USER");
        return Owner.isRoot() && name != null && !name.equals("root") ? named(name) : null;
    }
}
