package io.stele.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.admin.host.Host;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.lifecycle.HostStop;
import io.stele.admin.systemd.SystemdNotifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele wait-to-stop}. */
@Command(
        name = "wait-to-stop",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Wait until the quorum can spare this host's member, as the packaged service does before it"
                + " stops. Exits with 1 if it cannot. Hosts that ask together take turns. Stop the member at once.")
final class WaitToStopCommand implements Callable<Integer> {
    /** After the upgrade of a package, this command stops a member that the previous release has started. */
    private static final String MAIN_UNTIL_0_10 = "io.stele.server.cli.Main";

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Give up once nothing has changed for this long (default: 90s).")
    private String timeout;

    /** From the packaged unit, which stops the member whatever the outcome. */
    @Option(names = "--before-stop", hidden = true)
    private boolean isBeforeStop;

    @Mixin
    private HostFile file;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Duration patience = timeout == null ? HostStop.PATIENCE : HostFile.duration("--timeout", timeout);
        String systemd = isBeforeStop ? System.getenv(SystemdNotifier.VARIABLE) : null;
        Host host = isBeforeStop ? unitsMember() : file.member();
        SystemdNotifier.send(
                systemd, "EXTEND_TIMEOUT_USEC=" + TimeUnit.MICROSECONDS.convert(HostStop.WAIT_MAX.plusMinutes(1)));
        String obstacle = new HostLifecycle(host)
                .awaitTurn(patience, isBeforeStop ? HostStop.Fallback.STOP : HostStop.Fallback.REPORT, line -> {
                    file.print(line + (isBeforeStop ? "; 'systemctl kill stele' stops it at once" : ""));
                    SystemdNotifier.send(systemd, "STATUS=" + line);
                })
                .obstacle();
        if (obstacle != null) {
            throw new IOException(obstacle + (isBeforeStop ? "; stopping it all the same" : ""));
        }
        return 0;
    }

    /** A drop-in may give the member other flags, another file or variables. A wrapper's process hides the flags. */
    private Host unitsMember() throws IOException {
        Path process = Path.of("/proc", System.getenv().getOrDefault("MAINPID", "0"), "cmdline");
        List<String> flags =
                Files.isReadable(process) ? memberFlags(new String(Files.readAllBytes(process), UTF_8)) : null;
        return flags == null ? file.member() : HostFile.startedWith(flags);
    }

    /** The flags in a {@code /proc/PID/cmdline}, or null if the process is not a member. */
    static List<String> memberFlags(String commandLine) {
        List<String> words = List.of(commandLine.split("\0", -1));
        int main = Math.max(words.indexOf(Main.class.getName()), words.indexOf(MAIN_UNTIL_0_10));
        List<String> flags = main < 0 ? null : words.subList(main + 1, words.size() - 1);
        return flags == null || Subcommands.isFirst(flags) ? null : flags;
    }
}
