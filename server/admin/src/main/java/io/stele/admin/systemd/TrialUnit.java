package io.stele.admin.systemd;

import java.nio.file.Path;
import java.time.Duration;

/**
 * A copy of the service's unit and its drop-ins that runs one {@code ServiceTrial}, also while the service runs.
 *
 * <p>Beside a running member, the copy runs none of the operator's hooks.
 */
public final class TrialUnit {
    /** Makes a start of the server a trial, of the configuration file that it names. */
    public static final String VARIABLE = "STELE_HOST_TRIAL";

    static final String NAME = "stele-trial";
    static final Path FILE = Path.of("/run/systemd/system/" + NAME + ".service");

    /** The service's supervision, and its output and sockets, which are the member's alone. */
    private static final String NOT_COPIED = "Type|Restart\\w*|RemainAfterExit|SuccessExitStatus|PIDFile|WatchdogSec"
            + "|Exec(StartPost|Stop\\w*|Reload)|\\w+Action|Standard\\w+|LogNamespace|Sockets|BusName";

    /** The settings may name the service's credentials, which systemd hides from other units. */
    private static final String CREDENTIALS =
            "BindReadOnlyPaths=-/run/credentials/" + NAME + ".service:/run/credentials/stele.service\n";

    private TrialUnit() {}

    /**
     * @param service the output of {@code systemctl cat}
     * @param sandbox replaces the service's {@link Sandbox}
     * @param isBesideMember whether to leave out the operator's commands, which expect that no member runs
     */
    static String text(String service, String sandbox, Path settings, boolean isBesideMember, Duration timeout) {
        StringBuilder text = new StringBuilder(
                "[Unit]\nDescription=Trial of Stele's settings\nCollectMode=inactive-or-failed\n[Service]\n");
        boolean hasSandbox = false;
        for (String file : service.split("(?m)^(?=# /\\S+/(stele\\.)?service(\\.d/.*\\.conf)?$)", -1)) {
            boolean isSandbox = file.startsWith("# " + Sandbox.FILE + "\n");
            boolean isService = false;
            for (String line : file.replaceAll("(?m)^\\s*[#;].*\n", "")
                    .replace("\\\n", " ")
                    .lines()
                    .toList()) {
                if (line.strip().startsWith("[")) {
                    isService = line.strip().equals("[Service]");
                } else if (isService && isCopied(line, isBesideMember) && !(isSandbox && Sandbox.isDerived(line))) {
                    text.append(withServicesName(line)).append('\n');
                }
            }
            text.append(isSandbox ? sandbox : "");
            hasSandbox |= isSandbox;
        }
        return text + (hasSandbox ? "" : sandbox) + CREDENTIALS
                + "Type=oneshot\nRuntimeDirectoryPreserve=yes\nOOMScoreAdjust=1000\nTimeoutStartSec="
                + timeout.toMillis() + "ms\nEnvironment=" + VARIABLE + "=" + settings + "\n";
    }

    /** As in {@code EnvironmentFile=/etc/default/%p}. */
    private static String withServicesName(String line) {
        return line.replaceAll("(?<!%)%n", "stele.service").replaceAll("(?<!%)%[Npj]", "stele");
    }

    private static boolean isCopied(String line, boolean isBesideMember) {
        String key = line.split("=", 2)[0].strip();
        return !key.isEmpty()
                && !key.matches(NOT_COPIED)
                && !(key.matches("ExecStartPre|ExecCondition") && (isBesideMember || line.endsWith(" --before-start")));
    }
}
