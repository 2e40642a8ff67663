package io.stele.admin.files;

import io.stele.server.directory.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;

/**
 * Decides as which account root works on a path, so that no user gains root's rights through a link. It examines the
 * path name by name, and follows only the links that root alone can have put there.
 *
 * <pre>
 *  the path leads to                             the work is done
 *  a directory of another user                   as that user
 *  that user's file in it, or a missing name     as that user
 *  a symbolic or hard link in it                 as that user
 *  anything else                                 as root; through a descriptor, if a user could redirect the path
 * </pre>
 *
 * <p>It has no effect unless the process runs as root.
 */
public final class FileAccess implements AutoCloseable {
    private static final int LINKS_MAX = 40;

    /** Work on a path, which stands for the one that was asked for. */
    public interface Use<T> {
        T on(Path path) throws IOException;
    }

    /** Added to a failure: in its error line, the text takes the place of the pattern. */
    static final class Note extends Exception {
        private static final long serialVersionUID = 1;
        private final String pattern;

        Note(String pattern, String text) {
            super(text);
            this.pattern = pattern;
        }
    }

    private final Path given;
    private final List<PathEntry> entries = new ArrayList<>();

    /** The names after {@link #last}: the first is missing, or a link that root does not follow. */
    private final List<Path> rest = new ArrayList<>();

    private PathEntry last;
    private Owner account = Owner.CALLER;
    private boolean endsAtLink;

    private FileAccess(Path given) {
        this.given = given;
    }

    public static FileAccess to(Path path) throws IOException {
        return open(path, false);
    }

    /** For a directory that the settings name. It also follows a link that root owns in another user's directory. */
    public static FileAccess toConfigured(Path directory) throws IOException {
        return open(directory, true);
    }

    /** Goes on behind another user's link, provided that it leads to a file of that user. */
    public static FileAccess toTarget(Path path) throws IOException {
        FileAccess direct = to(path);
        if (!direct.endsAtLink) {
            return direct;
        }
        try (direct) {
            FileAccess target = to(direct.call(each -> each.toRealPath()));
            if (!target.rest.isEmpty() || target.last.owner().uid() != direct.account.uid()) {
                target.close();
                throw new IOException(path + " leads through a link that the user " + direct.account.user()
                        + " can change; name the file itself, or a copy");
            }
            return target;
        }
    }

    public static <T> T use(Path path, Use<T> work) throws IOException {
        try (FileAccess access = to(path)) {
            return access.call(work);
        }
    }

    /** Like {@link #use}, for a reader that throws only unchecked exceptions. */
    public static <T> T read(Path file, Use<T> reader) {
        try {
            return use(file, reader);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    private static FileAccess open(Path path, boolean followsRootsLinks) throws IOException {
        FileAccess access = new FileAccess(path);
        try {
            if (Owner.isRoot()) {
                Owner.CALLER.run(() -> access.walk(followsRootsLinks));
            }
            return access;
        } catch (IOException | RuntimeException e) {
            access.close();
            throw e;
        }
    }

    /** {@link Owner#CALLER} if the work is root's own. */
    public Owner account() {
        return account;
    }

    /** The path for work as the {@link #account}. A descriptor takes it past a closed directory such as /root. */
    public Path path() throws IOException {
        if (account.equals(Owner.CALLER)) {
            return pathForRoot();
        }
        return last.isPinned() && account.call(() -> Impersonation.isClosedTo(account, given))
                ? rest.stream().reduce(last.handle(), Path::resolve)
                : given;
    }

    /** The path for work with root's rights. Its missing names, if it has any, are not protected. */
    public Path pathForRoot() {
        assert !endsAtLink : given;
        return entries.stream().anyMatch(PathEntry::isPinned)
                ? rest.stream().reduce(last.handle(), Path::resolve)
                : given;
    }

    public <T> T call(Use<T> work) throws IOException {
        Path path = path();
        return naming(() -> account.call(List.of(path), () -> work.on(path)));
    }

    /** Prepares a failure of the work for {@link #withNotes}. */
    public <T> T naming(Owner.Work<T> work) throws IOException {
        try {
            return work.call();
        } catch (IOException | RuntimeException e) {
            if (last != null && last.isPinned()) {
                e.addSuppressed(new Note(last.handle() + "\\b", last.name().toString()));
            }
            throw e;
        }
    }

    /** A failure's message, with file names in place of root's descriptors, and the reason for a denial. */
    public static String withNotes(String message, Exception failure) {
        String named = message;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            for (Throwable added : cause.getSuppressed()) {
                if (added instanceof Note note) {
                    named = named.replaceAll(note.pattern, Matcher.quoteReplacement(note.getMessage()));
                }
            }
        }
        return named;
    }

    public boolean endsAtLink() {
        return endsAtLink;
    }

    /** The path without the links that root follows. */
    public Path realPath() throws IOException {
        if (last == null) {
            return Files.exists(given) ? given.toRealPath() : given;
        }
        return rest.stream().reduce(last.name(), Path::resolve);
    }

    /** Whether root has reached the path's last name. */
    public boolean exists() {
        return last == null ? Files.exists(given) : rest.isEmpty();
    }

    /** Only for root. */
    PathEntry entry() throws IOException {
        if (!exists()) {
            throw new NoSuchFileException(given.toString());
        }
        return last;
    }

    private void walk(boolean followsRootsLinks) throws IOException {
        PathEntry root = PathEntry.root(given.toAbsolutePath().getRoot());
        given.toAbsolutePath().forEach(rest::add);
        last = root;
        int linkCount = 0;
        while (!rest.isEmpty() && last.isDirectory()) {
            PathEntry next;
            try {
                next = last.child(rest.get(0));
            } catch (NoSuchFileException | AccessDeniedException e) {
                break; // the work reports it; on NFS, the directory's owner may get further than root
            }
            entries.add(next);
            Owner author = next.isDirectory() ? Owner.CALLER : authorOf(next);
            if (author.isOther() && isLinkOf(author, next, followsRootsLinks)) {
                account = author;
                endsAtLink = true;
                return;
            }
            rest.remove(0);
            if (next.isSymbolicLink()) {
                if (++linkCount > LINKS_MAX) {
                    throw new FileSystemException(given.toString(), null, "too many symbolic links");
                }
                Path target = next.linkTarget();
                List<Path> names = new ArrayList<>();
                target.forEach(names::add);
                rest.addAll(0, names);
                last = target.isAbsolute() ? root : last;
            } else {
                account = author.uid() == next.owner().uid() ? author : Owner.CALLER;
                last = next;
            }
        }
        if (last.isDirectory()) {
            account = userOf(last, rest.isEmpty());
        }
    }

    /** The other user who may have put this entry into the last directory. */
    private Owner authorOf(PathEntry entry) throws IOException {
        Owner user = userOf(last, false);
        return !user.isOther() && last.isShared() && entry.owner().isOther() ? entry.owner() : user;
    }

    private boolean isLinkOf(Owner author, PathEntry entry, boolean followsRootsLinks) throws IOException {
        if (entry.isSymbolicLink() && (!followsRootsLinks || entry.owner().uid() != 0)) {
            return true;
        }
        return entry.owner().uid() != author.uid() && entry.isHardLinkIn(last);
    }

    /** A directory of root that others can write counts as that of the member whose files it holds. */
    private static Owner userOf(PathEntry directory, boolean isGoal) throws IOException {
        if (directory.owner().isOther()) {
            return directory.owner();
        }
        if (directory.isShared() && (isGoal || !directory.isSticky())) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(
                    directory.handle(), file -> file.getFileName().toString().matches(DataDirectory.MEMBER_FILES))) {
                for (Path file : files) {
                    try (PathEntry entry = directory.child(file.getFileName())) {
                        if (entry.owner().isOther()) {
                            return entry.owner();
                        }
                    } catch (NoSuchFileException e) {
                        // the running member has deleted it
                    }
                }
            }
        }
        return Owner.CALLER;
    }

    @Override
    public void close() {
        entries.forEach(PathEntry::close);
    }
}
