package io.stele.admin.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A user of the operating system. */
public record SystemUser(Owner owner, Path home) {
    private static final Map<Owner, List<Integer>> GROUPS = new ConcurrentHashMap<>();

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
        return new SystemUser(
                new Owner(Integer.parseUnsignedInt(fields[2]), Integer.parseUnsignedInt(fields[3])),
                Path.of(fields[5]));
    }

    /** The primary group first. An ID without a user gets the group of its files, unless that is root's. */
    static List<Integer> groupsOf(Owner account) throws IOException {
        List<Integer> groups = GROUPS.get(account);
        if (groups == null) {
            Process process = new ProcessBuilder("id", "-G", Integer.toUnsignedString(account.uid()))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String ids = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            groups = ids.matches("\\d[\\d ]*")
                    ? Stream.of(ids.split(" ", -1))
                            .map(Integer::parseUnsignedInt)
                            .toList()
                    : List.of(account.gid() == 0 ? account.uid() : account.gid());
            GROUPS.put(account, groups);
        }
        return groups;
    }

    /** The user who ran {@code sudo}; null without it. */
    public static SystemUser behindSudo() throws IOException {
        String name = System.getenv("SUDO_USER");
        return Owner.isRoot() && name != null && !name.equals("root") ? named(name) : null;
    }
}
