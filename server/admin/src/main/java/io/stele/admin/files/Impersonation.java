package io.stele.admin.files;

import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import io.stele.node.platform.FileIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Lets a thread of root use files as another account. The kernel then checks each name of each path that it uses.
 *
 * <p>A child process of that account would not do, because it could not read root's inputs.
 */
public final class Impersonation implements Closeable {
    /** Null for the identity of the process. */
    private final FileIdentity before;

    /** Remembers the calling thread's account, to which {@link #close} returns. */
    public Impersonation() throws IOException {
        before = FileIdentity.ofProcess() == null ? null : FileIdentity.ofThread();
    }

    /**
     * Switches the calling thread, until the enclosing instance is closed. It keeps none of root's rights, so this
     * throws if the account cannot reach this program or one of the {@code needed} paths, as below {@code /root}.
     */
    public static void become(Owner account, List<Path> needed) throws IOException {
        if (FileIdentity.ofProcess() != null) {
            FileIdentity.ofProcess().assume();
        }
        if (!Owner.isRoot() || !account.isOther()) {
            return;
        }
        FileIdentity.ofThread(); // chooses the directory of the native libraries
        // Netty unpacks its libraries at their first use. The account must not own the code that this process loads.
        LoggerFactory.getLogger(Impersonation.class)
                .debug("working as {}; epoll {}, BoringSSL {}", account, Epoll.isAvailable(), OpenSsl.isAvailable());
        List<Integer> groups = SystemUser.groupsOf(account);
        List<Path> paths = new ArrayList<>(needed);
        paths.add(Path.of(System.getProperty("java.home"), "lib", "modules"));
        paths.add(Path.of(URI.create(
                Owner.class.getProtectionDomain().getCodeSource().getLocation().toString())));
        new FileIdentity(account.uid(), groups.get(0), groups, false).assume();
        for (Path path : paths) {
            if (isClosedTo(account, path)) {
                throw new IOException("root works in the directories of the user " + account.user()
                        + " with that user's rights, which do not reach " + path.toAbsolutePath()
                        + "; move it, or let that user enter the directories above it");
            }
        }
    }

    /** If the calling thread's account was refused a file, adds the reason, which root does not expect. */
    public static void explain(Exception failure) {
        Throwable cause = failure;
        while (cause != null && !(cause instanceof AccessDeniedException)) {
            cause = cause.getCause();
        }
        try {
            if (cause instanceof AccessDeniedException denied
                    && denied.getSuppressed().length == 0
                    && FileIdentity.ofProcess() != null
                    && FileIdentity.ofThread().uid() != 0) {
                cause.addSuppressed(new FileAccess.Note(
                        "\\z",
                        "; root works there as the user "
                                + FileIdentity.ofThread().uid() + ", who may not use "
                                + denied.getFile()
                                + ": remove any link to a file of root, or give that user the files"));
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** For a thread that works as the account. It ends at the account's first own file. */
    static boolean isClosedTo(Owner account, Path path) throws IOException {
        Path reached = path.toAbsolutePath().getRoot();
        try {
            for (Path name : path.toAbsolutePath()) {
                reached = reached.resolve(name);
                if (Files.getAttribute(reached, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                                .equals(account.uid())
                        || Files.getAttribute(reached, "unix:uid").equals(account.uid())) {
                    return false;
                }
            }
            return false;
        } catch (FileSystemException e) {
            return e instanceof AccessDeniedException; // the work reports any other cause
        }
    }

    @Override
    public void close() throws IOException {
        FileIdentity wanted = before == null ? FileIdentity.ofProcess() : before;
        if (wanted != null) {
            wanted.assume();
        }
    }
}
