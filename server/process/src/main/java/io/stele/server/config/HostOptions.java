package io.stele.server.config;

import io.stele.protocol.GoDuration;
import io.stele.settings.ConfigException;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The flags that {@code stele init} and {@code stele join} write. They act only in the {@code stele} command. */
public final class HostOptions {
    private static final Duration VALIDITY_MIN = Duration.ofSeconds(10);

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.HOST)
    @Option(
            names = "--host-dir",
            paramLabel = "DIR",
            description =
                    "Directory with the CA and the member list, from 'stele init' or 'stele join'. The member then"
                            + " renews its certificates, admits hosts on the TCP port two above its peer port, and"
                            + " never bootstraps.")
    private Path directory;

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.CLUSTER)
    @Option(
            names = "--host-cert-validity",
            paramLabel = "DURATION",
            defaultValue = "8760h",
            description = "Lifetime of the certificates in --host-dir, which are renewed after half of it"
                    + " (default: ${DEFAULT-VALUE}).")
    private String validity;

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.CLUSTER, needsTrial = false)
    @Option(
            names = "--host-san",
            paramLabel = "HOSTS",
            defaultValue = "",
            description = "Further names or addresses for the member's certificate in --host-dir, such as a load"
                    + " balancer's.")
    @SuppressWarnings("UnusedVariable") // read by its name
    private String moreNames;

    @Flag(topic = HelpTopic.MEMBER, scope = FlagClass.HOST)
    @Option(
            names = "--host-detected-address",
            paramLabel = "IP",
            defaultValue = "",
            description = "The address that 'stele init' or 'stele join' has detected. If the host gets another in the"
                    + " same subnet instead, the packaged service moves the member there as it starts.")
    @SuppressWarnings("UnusedVariable") // read by its name
    private String detectedAddress;

    /** Null if the flag is not set. */
    public Path directory() {
        return directory == null || directory.toString().isEmpty() ? null : directory;
    }

    public Duration certificateValidity() {
        long validityNs = GoDuration.parseNs(validity);
        if (validityNs < VALIDITY_MIN.toNanos()) {
            throw new ConfigException(
                    "--host-cert-validity must be a duration of at least 10s, got '" + validity + "'");
        }
        return Duration.ofNanos(validityNs);
    }
}
