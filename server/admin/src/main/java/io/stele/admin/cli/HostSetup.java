package io.stele.admin.cli;

import io.netty.util.NetUtil;
import io.stele.admin.files.Owner;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.FormerSettings;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostSettings;
import io.stele.admin.setup.Adoption;
import io.stele.admin.setup.ClusterSettings;
import io.stele.admin.setup.Convergence;
import io.stele.admin.setup.Preflight;
import io.stele.admin.setup.SettingsChange;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags and steps that {@code stele init}, {@code stele join} and {@code stele configure} share. */
final class HostSetup {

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
            description = "A server flag for the configuration, such as auto-compaction-retention=1h. An empty value"
                    + " unsets it. Repeatable.")
    private final Map<String, String> moreSettings = new LinkedHashMap<>();

    @Option(
            names = "--ignore-checks",
            split = ",",
            paramLabel = "CHECK",
            description = "Go on although these checks fail: tcp, udp, mtu, address, clock, disk, quorum, trial.")
    private final List<String> ignoredChecks = new ArrayList<>();

    @Mixin
    private UnitOptions unit;

    @Mixin
    private HostFile file;

    private HostSettings settings;
    private Host present;
    private boolean isNameFixed;

    HostFile file() {
        return file;
    }

    HostSettings settings() {
        return settings;
    }

    SystemdUnit service() {
        return unit.of(file);
    }

    /** Those of {@code --set}. */
    Set<String> givenFlags() {
        return moreSettings.keySet();
    }

    boolean isNameFixed() {
        return isNameFixed;
    }

    /**
     * Returns the host as it is; null without a configuration. If a host that was set up has lost settings, they are
     * restored.
     */
    Host open() throws IOException {
        checkFlags();
        new FormerSettings(file.path()).settle(file::warn);
        settings = new HostSettings(file.path());
        present = describePresent();
        HostDirectory directory = file.directoryOf(present);
        if ((present == null || present.directory() == null)
                && directory.isSetUp()
                && !directory.setUpBy().equals(HostDirectory.SET_UP_BY_ADOPTION)) {
            InitialMember self = directory.members().get(0);
            settings.dropExample();
            settings.putIfAbsent("name", self.name());
            complete(self.peerUrls().get(0).host(), self.peerUrls().get(0).port() - 1);
            present = file.describe(settings.text());
        }
        return present;
    }

    /**
     * The host's planned settings for a new member. A setting comes from a flag, the file or a default, in that order.
     */
    Host planNewMember(AddressSource source) throws IOException {
        boolean isFirst = present == null
                || !present.flag("peer-cert-file")
                        .equals(file.directoryOf(present).member().certFile().toString());
        if (isFirst && (present == null || !present.hasData())) {
            settings.dropExample();
        }
        isNameFixed = name != null || !settings.value("name").isEmpty();
        if (isFirst || present.directory() == null) {
            settings.putIfAbsent("name", hostName());
            ListenUrl own = settings.peerUrl();
            if (own != null) {
                complete(own.host(), own.port() - 1);
            } else if (address != null) {
                complete(address, HostSettings.PORT_DEFAULT);
            } else {
                String detected = NetUtil.toAddressString(source.find());
                complete(detected, HostSettings.PORT_DEFAULT);
                settings.put(HostSettings.DETECTED_ADDRESS, detected);
            }
        }
        Host planned = applyFlags();
        file.becomeService(planned);
        for (Path directory : planned.dataDirectories()) {
            boolean isOwn = present != null
                    && present.directory() != null
                    && present.dataDirectories().contains(directory);
            if (!planned.hasData() && !isOwn && !Convergence.isUnused(directory, planned)) {
                throw new ConfigException(directory + " is not empty; choose a directory for the member alone");
            }
        }
        return planned;
    }

    /** The host's planned settings if it keeps its existing member. */
    Host planSameMember() throws IOException {
        Host planned = applyFlags();
        for (Path directory : planned.dataDirectories()) {
            boolean lacksData = !planned.hasData() || Convergence.isUnused(directory, planned);
            if (present.hasData() && !present.dataDirectories().contains(directory) && lacksData) {
                throw new ConfigException("the member's data is in " + present.dataDirectories()
                        + "; stop it, move its files to " + directory + ", and run the command again");
            }
        }
        if (hasWal(present) && present.hasData() && !hasWal(planned)) {
            throw new ConfigException("the member's WAL is in none of " + planned.dataDirectories()
                    + "; stop it, move the files wal-* and wal.* there, and run the command again");
        }
        if (name != null
                && present.members().stream()
                        .skip(1)
                        .anyMatch(other -> other.name().equals(name))) {
            throw new ConfigException("the cluster already has a member named " + name);
        }
        preflight(planned).checkPorts(present);
        return planned;
    }

    private static boolean hasWal(Host host) {
        return host.dataDirectories().stream().anyMatch(directory -> Files.exists(directory.resolve("wal.headers")));
    }

    /** Applies the flags to the host's existing member, and starts it. {@code adoption} may be null. */
    Host reconfigure(Adoption adoption) throws IOException {
        return reconfigure(adoption, false);
    }

    Host reconfigure(Adoption adoption, boolean restarts) throws IOException {
        Host planned = planSameMember();
        Closeable lock = file.lock(planned);
        try (lock) {
            if (adoption != null) {
                keepPreviousFile();
            }
            return new SettingsChange(file, service(), preflight(planned), settings.text(), adoption).run(restarts);
        }
    }

    Host converge() throws IOException {
        return file.converge(settings.text());
    }

    Preflight preflight(Host host) {
        return new Preflight(host, ignoredChecks, file::print);
    }

    /** A first set-up replaces the TLS and cluster settings that the file had. */
    void keepPreviousFile() throws IOException {
        if (present != null && !present.flag("peer-cert-file").equals(settings.value("peer-cert-file"))) {
            Path kept = Path.of(file.path() + ".before-" + System.currentTimeMillis());
            Owner.of(file.path()).write(kept, HostSettings.read(file.path()).text(), Owner.PRIVATE);
            file.onChange("kept the previous configuration as " + kept);
        }
    }

    /** After this, the new member can start. */
    Host finish(Host host, List<InitialMember> members) throws IOException {
        converge();
        host.directory().saveMembers(members);
        file.print("Set up member " + host.config().name() + " in " + file.path() + ".");
        return host;
    }

    /** The last step of all three commands. */
    void conclude(Host host) throws IOException {
        file.convergeUserContext(host, true);
        if (host.hasCa() && !SystemdUnit.isPackaged(file.path())) {
            file.print(
                    "For stelectl: export STELECTL_CONTEXT=" + host.directory().context());
        }
        if (host.hasCa()) {
            file.warnOfExpiry(ClusterCa.loadNewest(host.directory()));
        }
        if (host.hasCa() || host.isKeyless()) {
            ClusterSettings.differences(host).forEach(file::warn);
        }
        file.printIfUnchanged();
    }

    /** A file may be usable only with what the command adds: certificates, or a corrected value. */
    private Host describePresent() {
        try {
            return file.find();
        } catch (ConfigException e) {
            Map<String, String> added = new HashMap<>(moreSettings);
            added.putAll(Map.of("auto-tls", "true", "peer-auto-tls", "true"));
            return file.writable(file.describe(settings.text().with(added)));
        }
    }

    private void complete(String host, int firstPort) {
        settings.putIfAbsent(
                "data-dir",
                SystemdUnit.isPackaged(file.path())
                        ? SystemdUnit.STATE_DIRECTORY.resolve("data")
                        : file.path().resolveSibling("data"));
        settings.completeAt(host, firstPort, file.directoryOf(present));
    }

    Host applyFlags() throws IOException {
        if (name != null) {
            settings.put("name", name);
        }
        if (dataDirectory != null) {
            settings.put("data-dir", dataDirectory.toAbsolutePath().normalize());
        }
        if (address != null) {
            settings.put(HostSettings.DETECTED_ADDRESS, "");
        }
        settings.followAddress();
        settings.moveTo(address, port);
        moreSettings.forEach(
                (flag, value) -> settings.put(flag, HostFile.resolve(Path.of("").toAbsolutePath(), flag, value)));
        settings.addNames(moreNames);
        Host.items(settings.value("host-san")).forEach(each -> checkHost("host-san", each.replaceFirst("^\\*\\.", "")));
        Host planned = file.describe(settings.text());
        if (planned.peerUrl().address().isUnresolved()) {
            throw new ConfigException(
                    "--address: the name '" + planned.peerUrl().host() + "' does not resolve");
        }
        return planned;
    }

    private void checkFlags() {
        if (address != null) {
            address = address.replaceAll("^\\[|]$", "");
            checkHost("--address", address);
        }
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
            String value = moreSettings.get(flag);
            if (!value.isEmpty()) {
                HostFile.parse(List.of("--" + flag + "=" + value), null);
            }
            if (flag.endsWith("-file")
                    && !flag.equals("audit-log-file")
                    && !value.isEmpty()
                    && !value.startsWith("/run/credentials/") // systemd puts it there for the trial and the next start
                    && !Files.isReadable(Path.of(value))) {
                throw new ConfigException("--set " + flag + ": cannot read " + value);
            }
        }
        moreNames.forEach(each -> checkHost("--san", each.replaceFirst("^\\*\\.", "")));
    }

    private static void checkHost(String flag, String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal == null ? !host.matches(Host.NAME_PATTERN) : literal.isAnyLocalAddress()) {
            throw new ConfigException(flag + " must be one IP address or DNS name, without a port; got '" + host + "'");
        }
    }

    private static String hostName() throws IOException {
        Path kernel = Path.of("/proc/sys/kernel/hostname");
        String name = Files.isReadable(kernel) ? Files.readAllLines(kernel).get(0) : "";
        return name.matches(Host.NAME_PATTERN) ? name : "member";
    }
}
