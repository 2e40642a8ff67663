package io.stele.backup;

import java.io.EOFException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Classifies I/O errors, and has words for those whose message is only a path. */
public final class IoFailures {
    private IoFailures() {}

    /** Whether a failure is likely to last until an operator acts. It is still no proof of damage. */
    public static boolean isRefusal(Throwable failure) {
        return failure instanceof AccessDeniedException
                || failure instanceof NotDirectoryException
                || (failure instanceof RefusedException refused && refused.isLasting());
    }

    /** One line that says what failed. */
    public static String describe(Exception failure) {
        String message = failure.getMessage();
        if (failure instanceof NoSuchFileException) {
            return message + " does not exist";
        }
        if (failure instanceof AccessDeniedException) {
            return message + ": permission denied";
        }
        if (failure instanceof NotDirectoryException) {
            return message + " is not a directory";
        }
        if (failure instanceof EOFException) {
            return "unexpected end of file";
        }
        return message == null ? failure.toString() : message;
    }
}
