package io.stele.admin.files;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/** The condition of tests in which root works in another user's directory. */
public final class OtherUsers {
    public static final String REQUIREMENT = "needs root, and a checkout and a JDK that every user can reach";

    private OtherUsers() {}

    /** False also for a checkout below {@code /root}, where {@link Impersonation} refuses. */
    public static boolean areAvailable() throws IOException {
        Path classes = Path.of(URI.create(
                Owner.class.getProtectionDomain().getCodeSource().getLocation().toString()));
        return Owner.isRoot() && isOpen(classes) && isOpen(Path.of(System.getProperty("java.home")));
    }

    private static boolean isOpen(Path directory) throws IOException {
        for (Path each = directory; each != null; each = each.getParent()) {
            if (Files.isDirectory(each)
                    && !Files.getPosixFilePermissions(each).contains(PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
        }
        return true;
    }
}
