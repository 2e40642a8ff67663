package io.stele.admin;

import io.stele.protocol.Secrets;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.UnmatchedArgumentException;

/** The one line with which a command fails. It holds no secret, wherever that was given. */
public final class ErrorLine {
    /** A flag, or a misspelt command. Anything else among unexpected arguments may be a password. */
    private static final Pattern QUOTABLE = Pattern.compile("--?[A-Za-z][\\w-]{0,60}|[a-z][a-z-]{0,15}");

    private ErrorLine() {}

    public static String of(String message, List<String> arguments) {
        String redacted = Secrets.of(System.getenv(), arguments).redact(message);
        return "stele: " + redacted.lines().findFirst().orElse(redacted);
    }

    /** picocli quotes all the arguments that it did not expect, with the values of unknown flags. */
    public static String messageOf(Exception failure) {
        if (failure instanceof AccessDeniedException denied && denied.getReason() == null) {
            return denied.getMessage() + ": permission denied";
        }
        if (!(failure instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
        String first = unmatched.getUnmatched().get(0);
        boolean isFlag = first.startsWith("-");
        String name = isFlag ? first.split("=", 2)[0] : first;
        return (isFlag ? "Unknown option: '" : "Unmatched argument: '")
                + (QUOTABLE.matcher(name).matches() ? name : "[redacted]") + "'";
    }
}
