package io.stele.ctl.platform;

import io.stele.ctl.text.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The command line as the shell passed it. */
public final class RawArguments {
    public static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private RawArguments() {}

    /**
     * The raw bytes of main's arguments. The JVM decodes them by the locale and loses what it cannot decode, in the C
     * locale all non-ASCII bytes. If there are any, the arguments are taken from the end of the kernel's copy.
     */
    public static String[] of(String[] decoded, Path commandLine) {
        boolean ascii = true;
        for (String argument : decoded) {
            ascii &= Octets.isAscii(argument);
        }
        if (ascii) {
            return decoded;
        }
        String[] arguments = new String[decoded.length];
        try {
            String[] all = Octets.of(Files.readAllBytes(commandLine)).split("\0", -1);
            int first = all.length - 1 - decoded.length;
            System.arraycopy(all, first, arguments, 0, arguments.length);
        } catch (IOException | IndexOutOfBoundsException e) {
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = Octets.utf8(decoded[i]);
            }
        }
        return arguments;
    }
}
