package io.stele.client.cli;

/**
 * The name under which older scripts start {@code stelectl} without its launcher.
 *
 * @deprecated start {@link io.stele.ctl.Cli}
 */
@Deprecated
public final class Cli {
    private Cli() {}

    /** Exits with the command's exit code. */
    public static void main(String[] arguments) {
        io.stele.ctl.Cli.main(arguments);
    }
}
