package io.stele.admin.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.DurableFiles;
import io.stele.protocol.PrivateFiles;
import io.stele.storage.file.DiskFileStore;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An account, and its files. Root works in an account's directories as that account, so new files belong to it from the
 * start. Each method here chooses its rights by a {@link FileAccess}, whichever account the calling thread has.
 */
public record Owner(int uid, int gid) {
    /** The account that runs the command. */
    public static final Owner CALLER = new Owner(-1, -1);

    public static final String PRIVATE = "rw-------";
    public static final String PUBLIC = "rw-r--r--";
    public static final String PRIVATE_DIRECTORY = "rwx------";
    public static final String PUBLIC_DIRECTORY = "rwxr-xr-x";

    private static final Path MAPPED_USERS = Path.of("/proc/self/uid_map");

    /** CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH, CAP_FOWNER and CAP_SETUID. */
    private static final long CAPABILITIES_OVER_USERS = 0b1000_1111;

    private static final boolean IS_PRIVILEGED = isPrivileged();

    /** Work on files that has a result. */
    public interface Work<T> {
        T call() throws IOException;
    }

    /** Work on files. */
    public interface Action {
        void run() throws IOException;
    }

    /** Creates an entry, and passes it to {@code adoption} while it is empty. */
    private interface Creation {
        void create(Path entry, Action adoption) throws IOException;
    }

    /** Root without capabilities, as in a restricted container, is an ordinary user: it can work as no other. */
    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name")) && IS_PRIVILEGED;
    }

    private static boolean isPrivileged() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), ISO_8859_1).stream()
                    .filter(line -> line.startsWith("CapPrm:"))
                    .map(line -> Long.parseUnsignedLong(line.split("\\s+", -1)[1], 16))
                    .allMatch(permitted -> (permitted & CAPABILITIES_OVER_USERS) != 0);
        } catch (IOException e) {
            return true; // without /proc, root takes all precautions
        }
    }

    /** The owner of an existing file, or the user whose link leads to it. Only root can give files away. */
    public static Owner of(Path file) throws IOException {
        if (!isRoot()) {
            return CALLER;
        }
        try (FileAccess access = FileAccess.to(file)) {
            return access.endsAtLink() ? access.account() : access.entry().owner();
        }
    }

    /** Null for {@link #CALLER}. */
    public UserPrincipal user() throws IOException {
        return equals(CALLER)
                ? null
                : FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(Integer.toString(uid));
    }

    /** Null for {@link #CALLER}. */
    public GroupPrincipal group() throws IOException {
        return equals(CALLER)
                ? null
                : FileSystems.getDefault()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByGroupName(Integer.toString(gid));
    }

    /** Whether this is a user besides root. One from outside root's user namespace does not count. */
    public boolean isOther() throws IOException {
        if (uid == 0 || equals(CALLER)) {
            return false;
        }
        long id = Integer.toUnsignedLong(uid);
        return !Files.exists(MAPPED_USERS)
                || Files.readAllLines(MAPPED_USERS).stream()
                        .map(line -> line.strip().split(" +", -1))
                        .anyMatch(range -> id >= Long.parseLong(range[0])
                                && id - Long.parseLong(range[0]) < Long.parseLong(range[2]));
    }

    /** Works with this account's rights over files. For {@link #CALLER}, those are root's again. */
    public void run(Action action) throws IOException {
        call(() -> {
            action.run();
            return null;
        });
    }

    public <T> T call(Work<T> work) throws IOException {
        return call(List.of(), work);
    }

    /** See {@link Impersonation#become} for {@code needed}. */
    public <T> T call(List<Path> needed, Work<T> work) throws IOException {
        Impersonation scope = new Impersonation();
        try (scope) {
            Impersonation.become(this, needed);
            try {
                return work.call();
            } catch (IOException | RuntimeException e) {
                Impersonation.explain(e);
                throw e;
            }
        }
    }

    /** Replaces a file, atomically and durably. */
    public void write(Path file, String text, String mode) throws IOException {
        write(file, text.getBytes(UTF_8), mode);
    }

    /** Writes the file unless it has this text. Returns whether it did. */
    public boolean update(Path file, String text, String mode) throws IOException {
        if (FileAccess.use(
                file, path -> Files.exists(path) && Arrays.equals(Files.readAllBytes(path), text.getBytes(UTF_8)))) {
            return false;
        }
        write(file, text, mode);
        return true;
    }

    public void write(Path file, byte[] content, String mode) throws IOException {
        create(
                DurableFiles.partialFor(file),
                mode,
                (partial, adoption) -> DurableFiles.replace(
                        partial.resolveSibling(file.getFileName()), partial, content, created -> adoption.run()));
    }

    /** Creates a directory and its missing parents. Those that exist stay as they are. */
    public void createDirectories(Path directory, String mode) throws IOException {
        if (!FileAccess.use(directory, path -> Files.isDirectory(path))) {
            createDirectories(directory.toAbsolutePath().getParent(), mode);
            create(directory, mode, (path, adoption) -> {
                if (!Files.isDirectory(path)) { // a name such as .. appears with its parent
                    PrivateFiles.createDirectory(path);
                    adoption.run();
                    DurableFiles.syncParent(path);
                }
            });
        }
    }

    /** Outside this account's directories, root has to create the entry, and hands it over by its descriptor. */
    private void create(Path entry, String mode, Creation creation) throws IOException {
        Set<PosixFilePermission> permissions = PosixFilePermissions.fromString(mode);
        try (FileAccess parent = FileAccess.to(entry.toAbsolutePath().getParent())) {
            if (!isRoot() || !parent.exists() || (isOther() && parent.account().uid == uid)) {
                parent.call(directory -> {
                    Path path = directory.resolve(entry.getFileName());
                    creation.create(path, () -> view(path).setPermissions(permissions));
                    return null;
                });
                return;
            }
            CALLER.run(() -> creation.create(parent.pathForRoot().resolve(entry.getFileName()), () -> {
                try (PathEntry made = parent.entry().child(entry.getFileName())) {
                    boolean isEmpty = made.isDirectory()
                            ? list(made.handle()).isEmpty()
                            : made.isRegularFile() && Files.size(made.handle()) == 0;
                    if (!isEmpty || made.isHardLinkIn(parent.entry())) {
                        throw new IOException("another process has replaced " + entry);
                    }
                    Files.setPosixFilePermissions(made.handle(), permissions);
                    own(made);
                }
            }));
        }
    }

    /** Takes a file or a directory of another owner, but no link. Returns whether it did. */
    public boolean take(Path path) throws IOException {
        return take(path, false);
    }

    /** Likewise, with all that is in a directory. It repairs what an operator has copied as root. */
    public boolean takeAll(Path path) throws IOException {
        return take(path, true);
    }

    private boolean take(Path path, boolean descends) throws IOException {
        if (equals(CALLER)) {
            return false;
        }
        try (FileAccess parent = FileAccess.to(path.toAbsolutePath().getParent())) {
            return parent.exists() && CALLER.call(() -> take(parent.entry(), path.getFileName(), descends));
        }
    }

    private boolean take(PathEntry parent, Path name, boolean descends) throws IOException {
        boolean isChanged = false;
        try (PathEntry entry = parent.child(name)) {
            if (descends && entry.isDirectory()) {
                for (Path child : list(entry.handle())) {
                    isChanged |= take(entry, child, true);
                }
            }
            if (entry.owner().uid == uid
                    || !(entry.isDirectory() || entry.isRegularFile())
                    || entry.isHardLinkIn(parent)) {
                return isChanged;
            }
            own(entry);
            return true;
        } catch (NoSuchFileException e) {
            return isChanged; // the running member has deleted it
        }
    }

    private void own(PathEntry entry) throws IOException {
        if (!equals(CALLER) && !equals(entry.owner())) {
            Files.setAttribute(entry.handle(), "unix:gid", gid);
            Files.setAttribute(entry.handle(), "unix:uid", uid);
        }
    }

    /** Without those of the file system, such as {@code lost+found}. */
    public static List<Path> entries(Path directory) throws IOException {
        return FileAccess.use(directory, Owner::list).stream()
                .map(directory::resolve)
                .toList();
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(Path::getFileName)
                    .filter(name -> !DiskFileStore.isFileSystems(name.toString()))
                    .toList();
        }
    }

    /** Whether the file's mode lets this account read it, or enter it if it is a directory. */
    public boolean mayRead(Path file) throws IOException {
        PosixFileAttributes found = FileAccess.use(file, path -> Files.readAttributes(path, PosixFileAttributes.class));
        int offset = equals(CALLER) || user().equals(found.owner()) ? 0 : group().equals(found.group()) ? 3 : 6;
        return PosixFilePermissions.toString(found.permissions()).charAt(offset + (found.isDirectory() ? 2 : 0)) != '-';
    }

    /** The file, or a directory above it, that this account can change by its owner or mode. Null if there is none. */
    public Path changeableIn(Path file) throws IOException {
        for (Path start : List.of(file.toAbsolutePath(), file.toRealPath())) {
            for (Path path = start; path != null && !equals(CALLER); path = path.getParent()) {
                PosixFileAttributes found = Files.readAttributes(path, PosixFileAttributes.class);
                PosixFilePermission write = group().equals(found.group())
                        ? PosixFilePermission.GROUP_WRITE
                        : PosixFilePermission.OTHERS_WRITE;
                if ((user().equals(found.owner()) && !isRoots(path.toRealPath()))
                        || found.permissions().contains(write)) {
                    return path;
                }
            }
        }
        return null;
    }

    public static boolean isRoots(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0);
    }

    public static void delete(Path file) throws IOException {
        FileAccess.use(file.toAbsolutePath().getParent(), directory -> {
            Path path = directory.resolve(file.getFileName());
            if (Files.deleteIfExists(path)) {
                DurableFiles.syncParent(path);
            }
            return null;
        });
    }

    public static PosixFileAttributeView view(Path file) {
        return Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }
}
