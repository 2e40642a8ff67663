package io.stele.admin.join;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.JoinToken;
import io.stele.admin.setup.ClusterSettings;
import io.stele.admin.setup.SettingFile;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.backup.destination.BackupStorage;
import io.stele.protocol.PrintableText;
import io.stele.server.config.Flag;
import io.stele.server.config.ServerFlags;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Gives a joining host the {@link ClusterSettings} that it does not set itself, or says what it lacks.
 *
 * <p>A file such as {@code /etc/stele/ca.crl} keeps its path if that is free; others go to {@code
 * /etc/stele/host/cluster}. The join stops before the cluster changes if S3 credentials are missing, if a file is
 * unreadable or too long, or if a destination lies in a directory of the system that the service does not own yet. A
 * missing mount, and a certificate of the operator's own, cause only a warning.
 */
public final class Inheritance {
    /** Each of these means nothing without the other, so a host that sets one inherits neither. */
    private static final List<List<String>> PAIRS = List.of(
            List.of(ClusterSettings.MODE, ClusterSettings.RETENTION),
            List.of("heartbeat-interval", "election-timeout"));

    /** Root hands a destination to the service. Another host must not choose one from which programs are run. */
    private static final String SYSTEM_DIRECTORIES =
            "/(etc|usr|s?bin|lib\\w*|boot|run|root|sys|opt/stele|var/(spool|lib))(/.*)?|.*/\\..*";

    /** No name that root itself reads beside the configuration. */
    private static final String PLAIN_NAME = "\\w[\\w.-]*\\.(key|pub|crt|crl|pem|der|ya?ml|json)";

    /** Gets a file from the cluster, by its name in {@link SettingFile}. */
    interface Source {
        byte[] fetch(String name) throws IOException;
    }

    private final Fields cluster;
    private final Source source;
    private final Host host;
    private final Owner service;
    private final List<String> taken = new ArrayList<>();
    private final List<SettingFile> copies = new ArrayList<>();

    Inheritance(Fields cluster, Source source, Host host, Owner service) {
        this.cluster = cluster;
        this.source = source;
        this.host = host;
        this.service = service;
    }

    /** Writes nothing. {@code given}: the flags of the command line, which may also unset a setting. */
    void apply(HostSettings settings, Set<String> given, Consumer<String> warnings) throws IOException {
        Map<String, String> present = ClusterSettings.of(host);
        HostSettings usual = HostSettings.usual(host.directory());
        Set<String> own = present.keySet().stream()
                .filter(flag -> given.contains(flag)
                        || !(settings.value(flag).isEmpty()
                                || settings.value(flag).equals(usual.value(flag))))
                .collect(Collectors.toSet());
        for (String flag : ClusterSettings.reportedIn(cluster)) {
            String value = ClusterSettings.valueIn(cluster, flag);
            if (flag.equals(ClusterSettings.NAMES)) {
                settings.addNames(Host.items(value));
            } else if (!ServerFlags.ofCluster().containsKey(flag)) {
                warnings.accept("this host lacks the cluster's setting " + PrintableText.of(flag)
                        + "; install the cluster's release");
            } else if (!value.equals(present.get(flag)) && isWanted(flag, own)) {
                if (ClusterSettings.isDestination(flag) && !value.isEmpty() && !BackupStorage.isUrl(value)) {
                    checkDestination(flag, Path.of(value), warnings);
                }
                settings.put(
                        flag,
                        value.equals(ClusterSettings.HOST_CA)
                                ? usual.value(flag)
                                : withFiles(flag, value, settings.text().path()));
                taken.add(flag);
            }
        }
        if (cluster.flag(ClusterSettings.OWN_CERTIFICATE) && !ClusterSettings.hasOwnCertificate(host)) {
            warnings.accept("this host lacks a certificate like the one that you gave the token's member for its"
                    + " clients; issue one, and set cert-file and key-file");
        }
    }

    /** Whether a setting was taken with which the member might not start, or its peers might refuse it. */
    public boolean needsTrial() {
        return taken.stream().map(ServerFlags.ofCluster()::get).anyMatch(Flag::needsTrial);
    }

    /** Creates the files that the settings now name. The host directory must exist. */
    public void copyFiles(Consumer<String> changes) throws IOException {
        for (SettingFile copy : copies) {
            byte[] content = source.fetch(copy.name());
            if (!JoinToken.sha256(content).equals(ClusterSettings.digestIn(cluster, copy))) {
                throw new IOException("the cluster's " + copy.name() + " has just changed; run the command again");
            }
            service.createDirectories(copy.path().getParent(), Owner.PRIVATE_DIRECTORY);
            service.write(copy.path(), content, Owner.PRIVATE);
            changes.accept("copied the cluster's " + copy.name() + " to " + copy.path());
        }
    }

    private boolean isWanted(String flag, Set<String> own) {
        if (own.contains(flag)
                || PAIRS.stream()
                        .anyMatch(pair -> pair.contains(flag) && pair.stream().anyMatch(own::contains))) {
            return false;
        }
        if (!flag.startsWith("backup-") || !own.contains(ClusterSettings.BACKUP)) {
            return true;
        }
        String destination = host.flag(ClusterSettings.BACKUP);
        return flag.equals("backup-s3-endpoint") ? BackupStorage.isUrl(destination) : !destination.isEmpty();
    }

    private String withFiles(String flag, String value, Path configFile) throws IOException {
        Map<SettingFile, Path> places = new HashMap<>();
        for (SettingFile file : SettingFile.in(flag, value)) {
            String digest = ClusterSettings.digestIn(cluster, file);
            if (digest.isEmpty()) {
                throw new ConfigException("this host lacks the cluster's " + file.name() + ", and the token's member"
                        + " cannot send " + PrintableText.of(file.path().toString()) + "; repair that file, or copy it"
                        + " here and add --set " + flag + "=...");
            }
            places.put(file, placeOf(file, digest, configFile));
        }
        return SettingFile.replace(flag, value, places::get);
    }

    /**
     * A file beside the configuration keeps its path, so that the operator can update it alike on all hosts. No file is
     * replaced, because it may be the last key of an earlier cluster's backup.
     */
    private Path placeOf(SettingFile file, String digest, Path configFile) throws IOException {
        Path same = file.path();
        if (configFile.getParent().equals(same.getParent())
                && !same.equals(configFile)
                && same.getFileName().toString().matches(PLAIN_NAME)) {
            if (FileAccess.use(same, path -> Files.notExists(path, LinkOption.NOFOLLOW_LINKS))) {
                copies.add(file);
                return same;
            }
            if (digest.equals(file.digest()) && service.mayRead(same)) {
                return same;
            }
        }
        Path directory = host.directory().path().resolve("cluster");
        for (int number = 1; ; number++) {
            SettingFile copy =
                    new SettingFile(file.name(), directory.resolve(file.name() + (number == 1 ? "" : "-" + number)));
            if (!Files.exists(copy.path(), LinkOption.NOFOLLOW_LINKS)) {
                copies.add(copy);
                return copy.path();
            }
            if (copy.digest().equals(digest)) {
                return copy.path();
            }
        }
    }

    private void checkDestination(String flag, Path path, Consumer<String> warnings) throws IOException {
        String shown = PrintableText.of(path.toString());
        try (FileAccess access = FileAccess.to(path)) {
            Path real = access.realPath();
            if (service.isOther()
                    && access.account().uid() != service.uid()
                    && !real.normalize().startsWith(SystemdUnit.STATE_DIRECTORY)
                    && real.toString().matches(SYSTEM_DIRECTORIES)) {
                throw new ConfigException("this host lacks the cluster's " + flag + ", " + shown + ", which is in a"
                        + " directory of the system; to use it or another, add --set " + flag + "=PATH");
            }
        }
        Path mount = Path.of(cluster.text(ClusterSettings.BACKUP_MOUNT));
        if (flag.equals(ClusterSettings.BACKUP)
                && mount.getParent() != null
                && !Owner.CALLER.call(() -> isMounted(mount))) {
            warnings.accept("this host lacks the mount " + PrintableText.of(mount.toString())
                    + " of the token's member," + " so its backup in " + shown
                    + " goes to its own disk; if the members share a volume, mount it");
        }
    }

    private static boolean isMounted(Path directory) throws IOException {
        return Files.exists(directory)
                && !Files.getAttribute(directory, "unix:dev")
                        .equals(Files.getAttribute(directory.getParent(), "unix:dev"));
    }
}
