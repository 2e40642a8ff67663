package io.stele.admin.setup;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.FileMode;
import io.stele.admin.files.Owner;
import io.stele.admin.files.SystemUser;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.MemberStatus;
import io.stele.admin.systemd.Sandbox;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.protocol.TextFile;
import io.stele.server.config.ConfigText;
import io.stele.server.directory.DataDirectory;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives everything on a host from its settings. Each step compares before it writes, replaces a file atomically and
 * reports what it has changed. So a run completes an interrupted one, and a second run changes nothing.
 *
 * <p>A command takes all steps. The service takes them in two parts: {@link #system} as root before the member starts,
 * and {@link #credentials} in the member, which also {@linkplain LocalAdmin#publish publishes} its URLs.
 *
 * <p>The member cannot take root's steps itself, because it can neither create a directory on a new disk nor widen its
 * own sandbox. So the unit runs them in {@code ExecStartPre}, at the cost of a second JVM for each start.
 */
public final class Convergence {
    private final Host host;
    private final Consumer<String> changes;
    private final Consumer<String> warnings;

    public Convergence(Host host, Consumer<String> changes, Consumer<String> warnings) {
        this.host = host;
        this.changes = changes;
        this.warnings = warnings;
    }

    /** {@code settings} describe this host. They are written last, when all that they name exists. */
    public void run(ConfigText settings, Owner service) throws IOException {
        Owner.CALLER.run(() -> installation(settings, service));
        credentials(false);
        configuration(settings, service);
    }

    /** The steps that need root. */
    public void system(ConfigText settings, Owner service) throws IOException {
        Owner.CALLER.run(() -> installation(settings, service));
        configuration(settings, service);
    }

    /** A certificate loses a name only as the member starts, because a running member may still be reached under it. */
    public void credentials(boolean isStarting) throws IOException {
        if (host.isKeyless()) {
            try {
                certificates(isStarting);
            } catch (IOException e) { // the command may be the repair, and the member tries again
                warnings.accept("cannot renew the member's certificate: " + e.getMessage());
            }
        }
        if (!host.hasCa()) {
            return;
        }
        certificates(isStarting);
        if (Contexts.updateForHost(host)) {
            changes.accept("wrote " + host.directory().context());
        }
    }

    public void certificates(boolean isStarting) throws IOException {
        HostDirectory directory = host.directory();
        ClusterCa.exclusively(directory, () -> {
            keepOwnNames(host, List.of(directory.member().certFile()));
            List<String> names = new ArrayList<>(host.certificateNames());
            try (InputStream own = Files.newInputStream(directory.names(), LinkOption.NOFOLLOW_LINKS)) {
                names.addAll(Host.items(TextFile.read(own).replaceAll("\\R", ",")));
            }
            if (host.isKeyless()) {
                if (new KeylessClient(host).renewIfDue(names, isStarting)) {
                    changes.accept(
                            "renewed the certificate " + directory.member().certFile());
                }
                return;
            }
            ClusterCa ca = ClusterCa.load(directory);
            dropForbidden(ca, names);
            ca.renew(names, isStarting, Instant.now(), host.certificateValidity())
                    .forEach(file -> changes.accept("renewed the certificate " + file));
        });
        for (Path key : List.of(
                directory.caKey(),
                directory.member().keyFile(),
                directory.admin().keyFile())) {
            if (Files.isRegularFile(key, LinkOption.NOFOLLOW_LINKS)
                    && !FileMode.of(key).endsWith("---")) {
                Owner.view(key).setPermissions(PosixFilePermissions.fromString(Owner.PRIVATE));
                changes.accept("closed " + key + " to other users");
            }
        }
    }

    /** One name that the CA's constraints forbid would make all ends refuse the certificate. */
    private void dropForbidden(ClusterCa ca, List<String> names) {
        Set<String> present = ClusterCa.namesIn(host.directory().member().certFile());
        for (String name : List.copyOf(names)) {
            String problem = present.contains(ClusterCa.canonical(name)) ? "" : ca.problemWith(List.of(name));
            if (!problem.isEmpty() && ca.problemWith(List.of()).isEmpty()) {
                warnings.accept("the member's certificate cannot have the name " + name + ": " + problem);
                names.remove(name);
            }
        }
    }

    /** Once: records the names that only a certificate has, because the operator or release 0.6.0 has issued it. */
    static void keepOwnNames(Host host, List<Path> certificates) throws IOException {
        if (!Files.exists(host.directory().names())) {
            Set<String> names = new TreeSet<>();
            certificates.forEach(file -> names.addAll(ClusterCa.namesIn(file)));
            host.certificateNames().forEach(name -> names.remove(ClusterCa.canonical(name)));
            if (host.isSetUp()) { // the address that the member is just leaving
                names.remove(ClusterCa.canonical(
                        host.directory().members().get(0).peerUrls().get(0).host()));
            }
            host.directory()
                    .owner()
                    .write(
                            host.directory().names(),
                            names.stream().map(name -> name + "\n").collect(Collectors.joining()),
                            Owner.PUBLIC);
        }
    }

    /** A home directory that root cannot write, as on NFS, does not fail the command. */
    public void userContext(SystemUser user, boolean creates) {
        try {
            if (Contexts.isFromHost(host, user) || (creates && !Files.exists(Contexts.fileOf(user)))) {
                if (Contexts.updateForUser(host, user)) {
                    changes.accept("wrote " + Contexts.fileOf(user));
                }
            } else if (creates) {
                warnings.accept("the context of another cluster stays in " + user.home() + "; use 'sudo stelectl'");
            }
        } catch (IOException e) {
            warnings.accept("cannot write a context in " + user.home() + " (" + e + "); use 'sudo stelectl'");
        }
    }

    /** Creates the directories that the settings name, which does not disturb a member that runs with others. */
    public List<Path> prepare(ConfigText settings, Owner service) throws IOException {
        return Owner.CALLER.call(() -> directories(settings, service));
    }

    /** Likewise, and returns whether the member has started with these settings and all that is derived from them. */
    boolean isInEffect(ConfigText settings, Owner service) throws IOException {
        List<Path> writable = prepare(settings, service);
        return isUsed(settings)
                && (!SystemdUnit.isPackaged(settings.path())
                        || Owner.CALLER.call(() -> hasSandbox(Sandbox.text(host, writable))));
    }

    private void installation(ConfigText settings, Owner service) throws IOException {
        List<Path> writable = directories(settings, service);
        if (host.directory() != null && SystemdUnit.isPackaged(settings.path())) {
            sandbox(Sandbox.text(host, writable), isUsed(settings));
        }
    }

    /** Whether the member has started with these settings. If not, it needs a restart anyway. */
    private boolean isUsed(ConfigText settings) throws IOException {
        return host.directory() != null
                && FileAccess.use(
                        host.directory().path(), path -> MemberStatus.isCurrent(new HostDirectory(path), settings));
    }

    /** Returns their real paths. */
    private List<Path> directories(ConfigText settings, Owner service) throws IOException {
        openInstallation(settings.path(), service);
        boolean isUsed = isUsed(settings);
        List<Path> writable = new ArrayList<>();
        for (Path directory : host.dataDirectories()) {
            writable.add(
                    directory(directory, isUsed, service, Owner.PRIVATE_DIRECTORY, real -> giveData(real, service)));
        }
        if (host.directory() == null) {
            return writable; // in a manual installation, the operator does the other steps
        }
        writable.add(directory(
                host.directory().path(),
                isUsed,
                service,
                Owner.PUBLIC_DIRECTORY,
                real -> (hasFile(real, "setup") || isUnused(real, host)) && service.takeAll(real)));
        for (Path directory : host.outputDirectories()) {
            boolean isBackup = directory.equals(host.config().backup().directory());
            try {
                writable.add(directory(
                        directory,
                        isUsed,
                        service,
                        isBackup ? Owner.PRIVATE_DIRECTORY : Owner.PUBLIC_DIRECTORY,
                        real -> Owner.isRoots(real)
                                && !FileMode.of(real).substring(3).contains("w")
                                && Owner.entries(real).stream().allMatch(ownDirectories(host)::contains)
                                && service.take(real)));
            } catch (IOException e) { // on NFS, the service's user may do what root may not
                warnings.accept("cannot prepare " + directory + ": " + e);
                writable.add(directory);
            }
        }
        return writable;
    }

    /** Creates a missing directory, and returns its real path. {@code handover} tells whether an owner changed. */
    private Path directory(Path directory, boolean isUsed, Owner service, String mode, FileAccess.Use<Boolean> handover)
            throws IOException {
        Path real;
        try (FileAccess access = FileAccess.toConfigured(directory)) {
            if (access.endsAtLink()) {
                return directory;
            }
            real = access.realPath();
        }
        if (!Files.isDirectory(directory)) {
            requireRestart(isUsed);
            Owner.CALLER.createDirectories(real.toAbsolutePath().getParent(), Owner.PUBLIC_DIRECTORY);
            service.createDirectories(real, mode);
            changes.accept("created " + directory);
        }
        if (service.user() != null && handover.on(real)) {
            changes.accept("gave " + directory + " to the service's user");
        }
        return real;
    }

    /**
     * Changes the owner of the member's files. The directory's owner changes only if it holds no other files and is not
     * open to all users.
     */
    private boolean giveData(Path directory, Owner service) throws IOException {
        List<Path> entries = Owner.entries(directory);
        List<Path> own = entries.stream()
                .filter(entry -> ownDirectories(host).contains(entry)
                        || entry.getFileName().toString().matches(DataDirectory.MEMBER_FILES))
                .toList();
        boolean isMembers = hasFile(directory, Superblock.NAME)
                || hasFile(directory, "wal.headers")
                || isUnused(directory, host)
                || service.user().equals(Files.getOwner(directory));
        if (!isMembers) {
            return false;
        }
        boolean isChanged = false;
        for (Path entry : own) {
            isChanged |= service.takeAll(entry);
        }
        boolean isShared = !own.equals(entries)
                || Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
        return (!isShared && service.take(directory)) || isChanged;
    }

    private static boolean hasFile(Path directory, String name) {
        return Files.isRegularFile(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
    }

    private static List<Path> ownDirectories(Host host) {
        return Stream.concat(host.dataDirectories().stream(), host.outputDirectories().stream())
                .toList();
    }

    /** Whether a directory has no more than the host's other directories, and what a member leaves behind. */
    public static boolean isUnused(Path directory, Host host) throws IOException {
        List<Path> own = ownDirectories(host);
        return !Files.exists(directory)
                || Owner.entries(directory).stream()
                        .filter(entry -> !own.contains(entry))
                        .allMatch(entry -> entry.getFileName()
                                .toString()
                                .matches(
                                        "lock|before-restore-\\d+|backup-destination|\\.(trial|warm-up|stop-contact)"));
    }

    private static boolean hasSandbox(String text) throws IOException {
        return Files.exists(Sandbox.FILE) && Files.readString(Sandbox.FILE).equals(text);
    }

    private void sandbox(String text, boolean isUsed) throws IOException {
        boolean differs = !hasSandbox(text);
        if (differs) {
            requireRestart(isUsed);
            Owner.CALLER.createDirectories(Sandbox.FILE.getParent(), Owner.PUBLIC_DIRECTORY);
            if (Sandbox.keepEdits(Sandbox.FILE)) {
                changes.accept("moved your lines of " + Sandbox.FILE + " to " + Sandbox.EDITS);
            }
            Owner.CALLER.write(Sandbox.FILE, text, Owner.PUBLIC);
            changes.accept("wrote " + Sandbox.FILE);
        }
        SystemdUnit.reload(differs);
    }

    /** A running member keeps the sandbox with which it has started. */
    private void requireRestart(boolean isUsed) throws IOException {
        if (isUsed) {
            Owner.delete(host.directory().startedWith());
        }
    }

    /** Under a strict umask, a tarball's directories and the class archive are root's alone. */
    public void openInstallation(Path configFile, Owner service) throws IOException {
        if (!SystemdUnit.isPackaged(configFile)) {
            return;
        }
        List<Path> paths = Stream.of("/etc/stele", "/opt/stele", "/opt/stele/lib/cds")
                .map(Path::of)
                .filter(Files::isDirectory)
                .toList();
        for (Path path : paths) {
            if (!service.mayRead(path)) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(Owner.PUBLIC_DIRECTORY));
                changes.accept("opened " + path + " for the service's user");
            }
        }
    }

    /** Writes the file only if the settings were edited, and only if it still has the text from before the edit. */
    private void configuration(ConfigText wanted, Owner service) throws IOException {
        if (!Files.exists(wanted.path())) {
            Owner.CALLER.write(wanted.path(), wanted.text(), Owner.PUBLIC);
            changes.accept("wrote " + wanted.path());
            return;
        }
        Path file;
        try (FileAccess access = FileAccess.toTarget(wanted.path())) {
            file = access.realPath();
        }
        ConfigText present = HostSettings.read(file);
        if (!wanted.text().equals(wanted.original()) && !wanted.text().equals(present.text())) {
            if (!present.text().equals(wanted.original())) {
                throw new IOException(wanted.path() + " was edited while this command ran; run it again");
            }
            FileMode.rewrite(file, wanted.text());
            Set<String> flags = new TreeSet<>(present.values().keySet());
            flags.addAll(wanted.values().keySet());
            flags.removeIf(flag -> present.value(flag).equals(wanted.value(flag)));
            changes.accept("set " + String.join(", ", flags) + " in " + wanted.path());
        }
        if (host.directory() != null && !service.mayRead(file)) {
            new Owner(Owner.of(file).uid(), service.gid())
                    .write(file, HostSettings.read(file).text(), "rw-r-----");
            changes.accept("opened " + file + " for the service's group");
        }
    }
}
