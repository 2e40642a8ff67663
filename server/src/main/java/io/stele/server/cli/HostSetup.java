package io.stele.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import io.stele.server.config.ConfigException;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.server.host.ClusterCa;
import io.stele.server.host.Contexts;
import io.stele.server.host.Host;
import io.stele.server.host.HostDirectory;
import io.stele.server.host.Owner;
import io.stele.server.host.Preflight;
import io.stele.server.host.SystemUser;
import io.stele.server.host.SystemdUnit;
import io.stele.storage.file.DiskFileStore;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine.Option;

/** The flags and steps that {@code stele init} and {@code stele join} share. */
final class HostSetup {
    private static final int PORT_DEFAULT = 2379;
    private static final int PORT_MAX = 65_532;
    private static final String RESERVED = "name|data-dir|host-dir|config-file|initial-.*|force-new-cluster|discovery.*"
            + "|peer-(cert-file|key-file|trusted-ca-file|cert-allowed-cn)";

    /** Finds the host's address, if no flag names it. */
    interface AddressSource {
        InetAddress find() throws IOException;
    }

    @Option(names = "--name", paramLabel = "NAME", description = "Name of this member (default: the host's name).")
    private String name;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "IP address or DNS name at which members and clients reach this host (default: detected).")
    private String address;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "First of four ports: for clients, peers, metrics and joining hosts (default: 2379).")
    private Integer port;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Data directory (default: /var/lib/stele/data, or 'data' beside another --config-file).")
    private Path dataDirectory;

    @Option(
            names = "--san",
            split = ",",
            paramLabel = "HOST",
            description = "Further names or addresses for the member's certificate, such as a load balancer's.")
    private final List<String> moreNames = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "FLAG=VALUE",
            description = "A server flag for the configuration, such as auto-compaction-retention=1h. Repeatable.")
    private final Map<String, String> moreSettings = new LinkedHashMap<>();

    @Option(
            names = "--ignore-checks",
            split = ",",
            paramLabel = "CHECK",
            description = "Go on although these checks fail: tcp, udp, mtu, address, clock, disk.")
    private final List<String> ignoredChecks = new ArrayList<>();

    /** Empty if the existing configuration stays. */
    private final Map<String, String> settings = new LinkedHashMap<>();

    private HostFile file;
    private Owner owner;

    /** The host as it will be. An earlier set-up's configuration stays, with its edits, unless a flag changes it. */
    Host plan(HostFile configFile, Host existing, AddressSource source) throws IOException {
        file = configFile;
        checkFlags();
        owner = findOwner();
        if (existing != null && existing.directory() == null && existing.hasData()) {
            throw new ConfigException(file.path() + " belongs to a member that was set up by hand, with data in "
                    + existing.config().dataDirectory()
                    + "; to give that member up, stop it and move the directory away");
        }
        if (existing != null && existing.directory() != null && !changesConfiguration()) {
            return existing;
        }
        describe(address == null ? NetUtil.toAddressString(source.find()) : address.replaceAll("^\\[|]$", ""));
        Host planned = planned();
        for (Path directory : planned.dataDirectories()) {
            if (!planned.hasData()
                    && (existing == null
                            || existing.directory() == null
                            || !existing.dataDirectories().contains(directory))) {
                requireEmpty(directory);
            }
        }
        return planned;
    }

    boolean changesConfiguration() {
        return name != null || address != null || port != null || dataDirectory != null || !moreSettings.isEmpty();
    }

    boolean isNameFixed() {
        return name != null || settings.isEmpty();
    }

    /** Takes what the cluster has decided. */
    void adopt(String memberName, Duration certificateValidity) {
        if (!settings.isEmpty()) {
            settings.put("name", memberName);
            settings.putIfAbsent("host-cert-validity", certificateValidity.toSeconds() + "s");
        }
    }

    Preflight preflight(Host host) {
        return new Preflight(host, ignoredChecks, file::print);
    }

    Closeable lock(Host host) throws IOException {
        return host.directory().lock(owner);
    }

    /** Writes the configuration and the certificates, and returns the host as the service will read it. */
    Host write() throws IOException {
        if (!settings.isEmpty()) {
            String text = "# Any flag of `stele --help` can be set here, without its dashes.\n"
                    + new Yaml().dumpAsMap(settings);
            if (Files.exists(file.path()) && !Arrays.equals(Files.readAllBytes(file.path()), text.getBytes(UTF_8))) {
                Path kept = Path.of(file.path() + ".before-" + System.currentTimeMillis());
                Files.copy(file.path(), kept, StandardCopyOption.COPY_ATTRIBUTES);
                file.print("Kept the previous configuration as " + kept + ".");
            }
            Owner.CALLER.write(file.path(), text, Owner.PUBLIC);
        }
        Host host = file.find();
        host.renewCertificates(moreNames);
        for (Path directory : host.dataDirectories()) {
            Owner.CALLER.createDirectories(directory.toAbsolutePath().getParent(), Owner.PUBLIC_DIRECTORY);
            owner.createDirectories(directory, Owner.PRIVATE_DIRECTORY);
        }
        return host;
    }

    /** After this, the member can start. */
    void complete(Host host, SystemdUnit unit, List<InitialMember> members) throws IOException {
        for (Path directory : host.dataDirectories()) {
            owner.takeAll(directory);
        }
        unit.allowWrites(host);
        host.directory().saveMembers(members);
        file.print("Set up member " + host.config().name() + " in " + file.path() + ".");
    }

    /** A home directory that root cannot write, as on NFS, does not fail the set-up. */
    static void writeContexts(HostFile file, Host host) throws IOException {
        Contexts.writeForHost(host);
        if (!SystemdUnit.isPackaged(file.path())) {
            file.print(
                    "For stelectl: export STELECTL_CONTEXT=" + host.directory().context());
            return;
        }
        SystemUser user = SystemUser.behindSudo();
        try {
            if (user != null && Contexts.writeForUser(host, user) == null) {
                file.print("warning: the context of another cluster stays in " + user.home() + "; use 'sudo stelectl'");
            }
        } catch (IOException e) {
            file.print("warning: cannot write a context in " + user.home() + " (" + e + "); use 'sudo stelectl'");
        }
    }

    private void checkFlags() {
        if (name != null && !name.matches(Host.NAME_PATTERN)) {
            throw new ConfigException("--name must consist of letters, digits, dots, dashes and underscores");
        }
        if (port != null && (port < 1 || port > PORT_MAX)) {
            throw new ConfigException("--port must be between 1 and " + PORT_MAX + ", got " + port);
        }
        if (!Preflight.NAMES.containsAll(ignoredChecks)) {
            throw new ConfigException("--ignore-checks takes " + Preflight.NAMES + ", got " + ignoredChecks);
        }
        for (String flag : moreSettings.keySet()) {
            if (flag.matches(RESERVED)) {
                throw new ConfigException("--set cannot change " + flag + ", which this command chooses");
            }
        }
        moreNames.forEach(each -> checkHost("--san", each.replaceFirst("^\\*\\.", "")));
    }

    /** Returns whether it is an IP address. */
    private static boolean checkHost(String flag, String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal == null ? !host.matches(Host.NAME_PATTERN) : literal.isAnyLocalAddress()) {
            throw new ConfigException(flag + " must be one IP address or DNS name, without a port; got '" + host + "'");
        }
        return literal != null;
    }

    /** The service's user gets all that is in it. A member that failed to start has left only its lock. */
    private static void requireEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
            if (entries.map(entry -> entry.getFileName().toString())
                    .anyMatch(entry -> !entry.equals("lock") && !DiskFileStore.isFileSystems(entry))) {
                throw new ConfigException(directory + " is not empty; choose a directory for the member alone");
            }
        }
    }

    private Owner findOwner() throws IOException {
        if (!SystemdUnit.isPackaged(file.path())) {
            return Files.exists(file.path().getParent()) ? Owner.of(file.path().getParent()) : Owner.CALLER;
        }
        SystemUser user = SystemUser.named(SystemdUnit.USER);
        if (user == null) {
            throw new ConfigException(
                    "the service's user does not exist; install the package, or run 'useradd --system stele'");
        }
        return user.owner();
    }

    private void describe(String host) throws IOException {
        // Debian resolves a host's own name to a loopback address.
        String bound = checkHost("--address", host) ? host : "0.0.0.0";
        int first = port == null ? PORT_DEFAULT : port;
        HostDirectory directory = new HostDirectory(file.path().resolveSibling("host"));
        Path usualData = SystemdUnit.isPackaged(file.path())
                ? Path.of("/var/lib/stele/data")
                : file.path().resolveSibling("data");
        settings.put("name", name == null ? hostName() : name);
        settings.put(
                "data-dir",
                (dataDirectory == null
                                ? usualData
                                : dataDirectory.toAbsolutePath().normalize())
                        .toString());
        settings.put("host-dir", directory.path().toString());
        settings.put("listen-client-urls", https(bound, first));
        settings.put("advertise-client-urls", https(host, first));
        settings.put("listen-peer-urls", https(bound, first + 1));
        settings.put("initial-advertise-peer-urls", https(host, first + 1));
        settings.put("listen-metrics-urls", new ListenUrl(bound, first + 2).toString());
        settings.put("initial-cluster-state", "existing");
        settings.put("max-learners", "4");
        for (String prefix : List.of("", "peer-")) {
            settings.put(prefix + "cert-file", directory.member().certFile().toString());
            settings.put(prefix + "key-file", directory.member().keyFile().toString());
            settings.put(prefix + "trusted-ca-file", directory.caCertificate().toString());
            settings.put(prefix + "client-cert-auth", "true");
        }
        settings.put("peer-cert-allowed-cn", ClusterCa.MEMBER_NAME);
        settings.putAll(moreSettings);
    }

    private Host planned() {
        Host host = HostFile.hostOf(HostFile.parse(settings.entrySet().stream()
                .map(each -> "--" + each.getKey() + "=" + each.getValue())
                .toList()));
        if (host.peerUrl().address().isUnresolved()) {
            throw new ConfigException("--address: the name '" + address + "' does not resolve");
        }
        return host;
    }

    private static String https(String host, int port) {
        return new ListenUrl(host, port, ListenUrl.Scheme.HTTPS).toString();
    }

    private static String hostName() throws IOException {
        Path kernel = Path.of("/proc/sys/kernel/hostname");
        String name = Files.isReadable(kernel) ? Files.readAllLines(kernel).get(0) : "";
        return name.matches(Host.NAME_PATTERN) ? name : "member";
    }
}
