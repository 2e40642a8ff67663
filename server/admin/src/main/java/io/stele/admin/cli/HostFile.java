package io.stele.admin.cli;

import io.stele.admin.ErrorLine;
import io.stele.admin.files.Impersonation;
import io.stele.admin.files.Owner;
import io.stele.admin.files.SystemUser;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.JoinRole;
import io.stele.admin.host.TokenStore;
import io.stele.admin.setup.Convergence;
import io.stele.admin.setup.SettingsChange;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.protocol.GoDuration;
import io.stele.server.config.ConfigText;
import io.stele.server.config.DefaultDataDirectory;
import io.stele.server.config.EtcdFlags;
import io.stele.server.config.FlagDefaults;
import io.stele.server.config.ServerOptions;
import io.stele.server.logging.LogOptions;
import io.stele.server.logging.LogSetup;
import io.stele.server.tls.ServerTls;
import io.stele.settings.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The configuration file on which a host's commands work, and what they all print. */
final class HostFile implements SettingsChange.Command {
    static final Duration TOKEN_TTL = Duration.ofHours(2);

    @Option(
            names = "--config-file",
            paramLabel = "FILE",
            defaultValue = SystemdUnit.CONFIG_FILE,
            description = "The member's configuration (default: ${DEFAULT-VALUE}).")
    private Path file;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    private boolean hasChanged;
    private boolean keepsOutputClear;

    /** Reads server flags without this shell's environment, which the service does not have. */
    static CommandLine parse(List<String> flags, CommandLine.IDefaultValueProvider defaults) {
        return parseWith(flags, today -> defaults);
    }

    /** The host of a member that was started with these flags, and with this process's environment. */
    static Host startedWith(List<String> flags) {
        return hostOf(parseHere(flags));
    }

    /** Reads any command's arguments with this process's environment. */
    static CommandLine parseHere(List<String> arguments) {
        return parseWith(arguments, today -> ServerOptions.defaults(System.getenv(), today));
    }

    private static CommandLine parseWith(
            List<String> flags, Function<String[], CommandLine.IDefaultValueProvider> defaults) {
        CommandLine command = Main.commandLine(flags);
        String[] today = EtcdFlags.today(command.getCommandSpec(), flags.toArray(String[]::new));
        command.setDefaultValueProvider(defaults.apply(today));
        try {
            command.parseArgs(today);
        } catch (CommandLine.ParameterException e) {
            throw new ConfigException("in the member's settings: " + ErrorLine.messageOf(e));
        }
        return command;
    }

    /** The same host with other values of some flags. Null unsets a flag. */
    static Host changed(Host host, Map<String, String> changes) {
        Map<String, String> flags = new HashMap<>(host.flags());
        flags.putAll(changes);
        return hostOf(parse(List.of(), argument -> flags.get(nameOf(argument))));
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName().substring(2) : "";
    }

    /** Its directory is null without {@code --host-dir}. */
    static Host hostOf(CommandLine server) {
        ServerOptions options = (ServerOptions) server.getMixins().get("options");
        Path directory = options.host().directory();
        Map<String, String> flags = new HashMap<>();
        for (OptionSpec option : server.getCommandSpec().options()) {
            Object value = option.getValue();
            if (value != null && !option.isMultiValue()) {
                flags.put(nameOf(option), value.toString());
            }
        }
        return new Host(
                options.fromFlags(),
                directory == null ? null : new HostDirectory(directory),
                options.host().certificateValidity(),
                Map.copyOf(flags));
    }

    static Duration duration(String flag, String text) {
        long durationNs = GoDuration.parseNs(text);
        if (durationNs <= 0) {
            throw new ConfigException(flag + " must be a duration such as 30m or 24h, got '" + text + "'");
        }
        return Duration.ofNanos(durationNs);
    }

    /** What a later command needs to work on this file: nothing, or a flag after a space. */
    String flag() {
        return path().equals(Path.of(SystemdUnit.CONFIG_FILE)) ? "" : " --config-file " + path();
    }

    Path path() {
        return file.toAbsolutePath().normalize();
    }

    /** Relative paths begin where the packaged service runs. */
    CommandLine server(ConfigText settings) {
        FlagDefaults values = settings.defaults();
        return parse(List.of(), argument -> {
            String value = values.defaultValue(argument);
            if (!path().equals(Path.of(SystemdUnit.CONFIG_FILE))) {
                return value;
            }
            if (nameOf(argument).equals("data-dir") && (value == null || value.isEmpty())) {
                String name = values.defaultValue(argument.command().findOption("--name"));
                return DefaultDataDirectory.of(name, SystemdUnit.STATE_DIRECTORY)
                        .toString();
            }
            return resolve(SystemdUnit.STATE_DIRECTORY, nameOf(argument), value);
        });
    }

    /** Makes the value absolute if it is a path. */
    static String resolve(Path base, String flag, String value) {
        return value != null && !value.isEmpty() && flag.matches(".*-(dir|file)") && !value.contains("://")
                ? base.resolve(value).normalize().toString()
                : value;
    }

    CommandLine server() {
        return server(HostSettings.read(path()));
    }

    @Override
    public Host describe(ConfigText settings) {
        return hostOf(server(settings));
    }

    /** The host directory that the settings name, or else the usual one. */
    HostDirectory directoryOf(Host host) {
        return host == null || host.directory() == null
                ? new HostDirectory(path().resolveSibling("host"))
                : host.directory();
    }

    /** Null without a file. Throws unless this user may change the host. */
    Host find() {
        return writable(Files.notExists(path()) ? null : hostOf(server()));
    }

    Host writable(Host host) {
        Path changed = host == null || (host.directory() == null && !host.hasData())
                ? path()
                : host.records().path().toAbsolutePath();
        while (Files.notExists(changed)) {
            changed = changed.getParent();
        }
        if (!Files.isWritable(changed)) {
            throw new ConfigException("cannot write " + changed + "; run the command as root, with sudo");
        }
        if (host != null) {
            becomeService(host);
        }
        return host;
    }

    /**
     * For the rest of the command, root uses files as the service's user. It reaches other files, such as the
     * operator's inputs, through {@code FileAccess} and {@link Owner}.
     */
    void becomeService(Host host) {
        try {
            Owner service = SystemdUnit.account(path(), host);
            HostDirectory directory = directoryOf(host);
            if (directory.isSetUp() && service.takeAll(directory.path())) {
                onChange("gave " + directory.path() + " to the service's user");
            }
            List<Path> needed = new ArrayList<>(host.dataDirectories());
            needed.addAll(List.of(path(), directory.path()));
            Owner.CALLER.run(() -> convergence(host).openInstallation(path(), service));
            Impersonation.become(service, needed);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** A member's host, also one that was installed by hand. */
    Host member() {
        Host host = find();
        if (host == null || (host.directory() != null && !host.isSetUp())) {
            throw notSetUp();
        }
        return host;
    }

    /** A host that has its CA. Its certificates are renewed first, so they are valid even after a long stop. */
    Host withCa() throws IOException {
        Host host = member();
        if (host.isKeyless()) {
            throw new ConfigException("this host has joined as a read replica, so it does not have the CA's key; run"
                    + " this command on a voter or a standby");
        }
        if (!host.hasCa()) {
            throw host.hasData()
                    ? new ConfigException("this host does not have its CA's key; give it with 'stele init --ca-key'")
                    : notSetUp();
        }
        return converge();
    }

    ConfigException notSetUp() {
        return new ConfigException("neither 'stele init' nor 'stele join' has set up " + path()
                + "; run this command on a host where one has");
    }

    /** Locks the host against other commands. An installation by hand has only the lock of its data directory. */
    Closeable lock(Host host) throws IOException {
        becomeService(host);
        return host.directory() == null ? () -> {} : host.directory().lock(SystemdUnit.account(path(), host));
    }

    Host converge() throws IOException {
        return converge(HostSettings.read(path()));
    }

    @Override
    public Host converge(ConfigText settings) throws IOException {
        Host host = describe(settings);
        convergence(host).run(settings, SystemdUnit.account(path(), host));
        convergeUserContext(host, false);
        return host;
    }

    @Override
    public Convergence convergence(Host host) {
        return new Convergence(host, this::onChange, this::warn);
    }

    /** Without systemd, the scratch member runs in this process, with the rights of the service's user. */
    @Override
    public void tryStart(ConfigText settings, SystemdUnit service) throws IOException {
        CommandLine server = server(settings);
        ((LogOptions) server.getMixins().get("logOptions")).check();
        Host host = hostOf(server);
        Owner account = SystemdUnit.account(path(), host);
        List<Path> writable = convergence(host).prepare(settings, account);
        if (service.hasUnit()) {
            service.tryOut(host, settings, writable);
        } else {
            LogSetup.level("error");
            account.call(writable, () -> {
                Main.tryOut(host);
                return null;
            });
        }
        print("ok: the member can start");
    }

    /** Before a command restarts a running member, whose file the operator may have edited since its start. */
    void tryEdits(Host host, SystemdUnit service) throws IOException {
        ConfigText settings = HostSettings.read(path());
        if (service.runsWithOther(host, settings)) {
            try {
                tryStart(settings, service);
            } catch (IOException e) {
                throw new IOException(
                        e.getMessage() + "; correct the settings, or stop the member to skip the trial", e);
            }
        }
    }

    /** The members warn at the same age. */
    void warnOfExpiry(ClusterCa ca) {
        if (ca.expiry().isBefore(Instant.now().plus(ServerTls.EXPIRY_WARNING))) {
            warn("the CA expires at " + ca.expiry() + "; replace it before then with 'stele replace-ca'");
        }
    }

    void convergeUserContext(Host host, boolean creates) throws IOException {
        SystemUser user = host.hasCa() && SystemdUnit.isPackaged(path()) ? SystemUser.behindSudo() : null;
        if (user != null) {
            convergence(host).userContext(user, creates);
        }
    }

    /** For a command whose output is a token: changes and warnings go to standard error. */
    HostFile withClearOutput() {
        keepsOutputClear = true;
        return this;
    }

    void onChange(String change) {
        hasChanged = true;
        report("changed: " + change);
    }

    @Override
    public void warn(String warning) {
        report("warning: " + warning);
    }

    void printIfUnchanged() {
        if (!hasChanged) {
            print("Nothing changed.");
        }
    }

    private void report(String line) {
        PrintWriter out = keepsOutputClear
                ? spec.commandLine().getErr()
                : spec.commandLine().getOut();
        out.println(line);
        out.flush();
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
            print("  "
                    + new TokenStore(host.directory())
                            .issue(host.peerUrl(), Instant.now(), TOKEN_TTL, 0, JoinRole.VOTER)
                            .command());
        }
    }
}
