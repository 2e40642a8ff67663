package io.stele.server.cli;

import io.stele.server.config.ConfigException;
import io.stele.server.config.EtcdFlags;
import io.stele.server.config.ServerOptions;
import io.stele.server.host.Host;
import io.stele.server.host.HostDirectory;
import io.stele.server.host.SystemdUnit;
import io.stele.server.host.TokenStore;
import io.stele.transport.GoDuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The configuration file on which a host's commands work, and what they all print. */
final class HostFile {
    static final Duration TOKEN_TTL = Duration.ofHours(2);

    @Option(
            names = "--config-file",
            paramLabel = "FILE",
            defaultValue = SystemdUnit.CONFIG_FILE,
            description = "The member's configuration (default: ${DEFAULT-VALUE}).")
    private Path file;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** Reads server flags without this shell's environment, which the service does not have. */
    static CommandLine parse(List<String> flags) {
        CommandLine command = Main.commandLine(flags);
        String[] today = EtcdFlags.today(command.getCommandSpec(), flags.toArray(String[]::new));
        command.setDefaultValueProvider(ServerOptions.defaults(Map.of(), today));
        try {
            command.parseArgs(today);
        } catch (CommandLine.ParameterException e) {
            throw new ConfigException("in the member's settings: " + ErrorLine.messageOf(e));
        }
        return command;
    }

    /** Its directory is null without {@code --host-dir}. */
    static Host hostOf(CommandLine server) {
        ServerOptions options = (ServerOptions) server.getMixins().get("options");
        Path directory = options.host().directory();
        return new Host(
                options.fromFlags(),
                directory == null ? null : new HostDirectory(directory),
                options.host().certificateValidity());
    }

    static Duration duration(String flag, String text) {
        long durationNs = GoDuration.parseNs(text);
        if (durationNs <= 0) {
            throw new ConfigException(flag + " must be a duration such as 30m or 24h, got '" + text + "'");
        }
        return Duration.ofNanos(durationNs);
    }

    Path path() {
        return file.toAbsolutePath().normalize();
    }

    CommandLine server() {
        return parse(List.of("--config-file=" + path()));
    }

    /** Null without a file. Throws unless this user may change the host. */
    Host find() {
        Host host = Files.notExists(path()) ? null : hostOf(server());
        Path changed = host == null || host.directory() == null
                ? path()
                : host.directory().path();
        while (Files.notExists(changed)) {
            changed = changed.getParent();
        }
        if (!Files.isWritable(changed)) {
            throw new ConfigException("cannot write " + changed + "; run the command as root, with sudo");
        }
        return host;
    }

    /** A host that is set up, with valid certificates even if its member has long been stopped. */
    Host read() throws IOException {
        Host host = find();
        if (host == null || host.directory() == null || !host.directory().isSetUp()) {
            throw new ConfigException("neither 'stele init' nor 'stele join' has set up " + path()
                    + "; run this command on a host where one has");
        }
        host.renewCertificates(List.of());
        return host;
    }

    void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    /** Issues a token for each of so many hosts. */
    void printJoinCommands(Host host, int count) throws IOException {
        if (count > 0) {
            print("On each other host, run one of these as root. Each admits one host, within " + TOKEN_TTL.toHours()
                    + " hours:");
        }
        for (int i = 0; i < count; i++) {
            print("  stele join "
                    + new TokenStore(host.directory())
                            .issue(host.peerUrl(), Instant.now(), TOKEN_TTL, 0)
                            .encode());
        }
    }
}
