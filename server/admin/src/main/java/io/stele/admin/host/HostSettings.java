package io.stele.admin.host;

import io.netty.util.NetUtil;
import io.stele.admin.files.FileAccess;
import io.stele.server.config.ConfigText;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings that a command wants: those in the file, and its changes to them. Nothing is written here. */
public final class HostSettings {
    public static final int PORT_DEFAULT = 2379;
    public static final String PEER_URLS = "initial-advertise-peer-urls";
    public static final String DETECTED_ADDRESS = "host-detected-address";

    private static final String HEADER = "# Any flag of `stele --help` can be set here, without its dashes.\n";
    private static final String ANY = "0.0.0.0";

    /** Each flag with the offset of its port from the first of the host's four ports. */
    private static final List<Map.Entry<String, Integer>> URL_FLAGS = List.of(
            Map.entry("listen-client-urls", 0),
            Map.entry("advertise-client-urls", 0),
            Map.entry("listen-peer-urls", 1),
            Map.entry(PEER_URLS, 1),
            Map.entry("listen-metrics-urls", 2));

    private final Map<String, String> changes = new LinkedHashMap<>();
    private ConfigText file;

    public HostSettings(Path path) {
        file = Files.notExists(path) ? new ConfigText(path, HEADER) : read(path);
    }

    private HostSettings(ConfigText file) {
        this.file = file;
    }

    /** What a set-up chooses by itself. */
    public static HostSettings usual(HostDirectory directory) {
        HostSettings settings = new HostSettings(new ConfigText(directory.path(), HEADER));
        settings.completeAt(ANY, PORT_DEFAULT, directory);
        return settings;
    }

    /** Reads a configuration file, also one that the service's user cannot read. */
    public static ConfigText read(Path path) {
        return new ConfigText(path, FileAccess.read(path, ConfigText::read).text());
    }

    public static boolean isWildcard(String host) {
        return host.equals(ANY) || host.equals("::");
    }

    public ConfigText text() {
        return file.with(changes);
    }

    /** Empty if it is not set. */
    public String value(String flag) {
        return changes.getOrDefault(flag, file.value(flag));
    }

    public void put(String flag, Object value) {
        changes.put(flag, value.toString());
    }

    public void putIfAbsent(String flag, Object value) {
        if (value(flag).isEmpty()) {
            put(flag, value);
        }
    }

    public void addNames(List<String> names) {
        Set<String> all = new LinkedHashSet<>(Host.items(value("host-san")));
        if (all.addAll(names)) {
            put("host-san", String.join(",", all));
        }
    }

    /** Unsets what the operator has left as it is in the packaged example. */
    public void dropExample() {
        String home = System.getProperty("stele.home");
        if (home == null || !Files.isReadable(Path.of(home, "deploy/stele.yaml"))) {
            return;
        }
        Map<String, String> example =
                ConfigText.read(Path.of(home, "deploy/stele.yaml")).values();
        if (example.equals(file.values())) {
            file = file.replacedBy(HEADER);
        } else if (example.get("initial-cluster").equals(value("initial-cluster"))) {
            example.forEach((flag, value) -> {
                if (value.equals(value(flag))) {
                    put(flag, "");
                }
            });
        }
    }

    /** The advertised peer URL, or else the one to listen on. Null if neither names an address. */
    public ListenUrl peerUrl() {
        return Stream.of(PEER_URLS, "listen-peer-urls")
                .flatMap(flag -> urls(flag).stream())
                .filter(url -> !isWildcard(url.host()))
                .findFirst()
                .orElse(null);
    }

    /** Completes the settings for a new member with mutual TLS. */
    public void completeAt(String address, int firstPort, HostDirectory directory) {
        for (Map.Entry<String, Integer> each : URL_FLAGS) {
            String flag = each.getKey();
            boolean isTls = !flag.contains("metrics");
            if (isTls) {
                put(flag, value(flag).replace("http://", "https://"));
            }
            putIfAbsent(
                    flag,
                    new ListenUrl(
                            hostFor(flag, address),
                            firstPort + each.getValue(),
                            isTls ? ListenUrl.Scheme.HTTPS : ListenUrl.Scheme.HTTP));
        }
        useDirectory(directory);
        useCertificates(directory);
        put("peer-cert-allowed-cn", ClusterCa.MEMBER_NAME);
    }

    /** The host directory has the members, and such a member never begins a cluster by a setting. */
    public void useDirectory(HostDirectory directory) {
        putIfAbsent("host-dir", directory.path());
        put("initial-cluster-state", "existing");
        file.values().keySet().stream()
                .filter(flag -> flag.matches("initial-cluster|force-new-cluster|discovery.*"))
                .forEach(flag -> put(flag, ""));
    }

    public void useCertificates(HostDirectory directory) {
        putIfAbsent("max-learners", 4);
        for (String prefix : List.of("", "peer-")) {
            put(prefix + "cert-file", directory.member().certFile());
            put(prefix + "key-file", directory.member().keyFile());
            put(prefix + "trusted-ca-file", directory.caCertificate());
            put(prefix + "client-cert-auth", true);
            put(prefix + "client-cert-file", "");
            put(prefix + "client-key-file", "");
        }
    }

    /** Moves the URLs that have the member's address or ports. Null keeps either. Other URLs stay. */
    public void moveTo(String address, Integer firstPort) {
        ListenUrl old = peerUrl();
        if (old == null) {
            return;
        }
        List<Map.Entry<String, Integer>> flags = new ArrayList<>(URL_FLAGS);
        flags.add(Map.entry("listen-client-http-urls", 0));
        for (Map.Entry<String, Integer> each : flags) {
            List<ListenUrl> urls = urls(each.getKey());
            List<ListenUrl> moved = urls.stream()
                    .map(url -> new ListenUrl(
                            address != null
                                            && !address.equals(old.host())
                                            && url.host().equals(old.host())
                                    ? hostFor(each.getKey(), address)
                                    : url.host(),
                            firstPort != null && url.port() == old.port() - 1 + each.getValue()
                                    ? firstPort + each.getValue()
                                    : url.port(),
                            url.scheme()))
                    .distinct()
                    .toList();
            if (!moved.equals(urls)) {
                put(each.getKey(), moved.stream().map(ListenUrl::toString).collect(Collectors.joining(",")));
            }
        }
    }

    /** A detected address is updated when the host's address changes. One that the operator has given stays. */
    public void followAddress() throws IOException {
        ListenUrl url = peerUrl();
        InetAddress next =
                url != null && url.host().equals(value(DETECTED_ADDRESS)) ? HostAddress.successorOf(url) : null;
        if (next != null) {
            moveTo(NetUtil.toAddressString(next), null);
            put(DETECTED_ADDRESS, NetUtil.toAddressString(next));
        }
    }

    private List<ListenUrl> urls(String flag) {
        return value(flag).isEmpty() ? List.of() : ListenUrl.parseClientList("--" + flag, value(flag));
    }

    /** A member with a name listens on all addresses, because Debian resolves a host's own name to loopback. */
    private static String hostFor(String flag, String address) {
        return flag.startsWith("listen") && NetUtil.createInetAddressFromIpAddressString(address) == null
                ? ANY
                : address;
    }
}
