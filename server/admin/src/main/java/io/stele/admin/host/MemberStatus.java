package io.stele.admin.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.admin.files.Owner;
import io.stele.backup.agent.BackupProgress;
import io.stele.node.Node;
import io.stele.server.config.ConfigText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * What a running member tells the commands on its host. It is a file, so it needs no credentials.
 *
 * @param hasBackup whether the backup can be restored; true if none is configured
 * @param backupProblem empty while the destination works
 */
public record MemberStatus(boolean isReady, boolean hasBackup, String backupProblem) {
    public static MemberStatus of(Node node) {
        BackupProgress backup =
                node.backupFeed() == null ? null : node.backupFeed().progress();
        return new MemberStatus(
                node.status().ready(),
                backup == null || backup.isTipRestorable,
                backup == null ? "" : Objects.requireNonNullElse(backup.problem, ""));
    }

    public static MemberStatus read(HostDirectory directory) throws IOException {
        Fields fields = Fields.parse(Files.exists(directory.status()) ? Files.readString(directory.status()) : "");
        return new MemberStatus(fields.flag("ready"), fields.flag("backup"), fields.text("backup-problem"));
    }

    /** Replaces the status of the member's last run. */
    public static void onStart(Host host) throws IOException {
        new MemberStatus(false, false, "").save(host.directory());
        if (!host.flag("config-file").isEmpty()) {
            host.directory()
                    .owner()
                    .update(
                            host.directory().startedWith(),
                            hash(ConfigText.read(Path.of(host.flag("config-file")))),
                            Owner.PRIVATE);
        }
    }

    /** Whether the member has started since its settings and its sandbox last changed. */
    public static boolean isCurrent(HostDirectory directory, ConfigText settings) throws IOException {
        return hasHash(directory.startedWith(), settings);
    }

    /** Whether these are the last settings with which the member was ready. */
    static boolean hasServed(HostDirectory directory, ConfigText settings) throws IOException {
        return hasHash(directory.servedWith(), settings);
    }

    private static boolean hasHash(Path file, ConfigText settings) throws IOException {
        return Files.exists(file) && Files.readString(file).equals(hash(settings));
    }

    private static String hash(ConfigText settings) {
        return JoinToken.sha256(settings.values().toString().getBytes(UTF_8));
    }

    public void save(HostDirectory directory) throws IOException {
        if (!equals(read(directory))) {
            if (isReady && Files.exists(directory.startedWith())) {
                directory
                        .owner()
                        .update(directory.servedWith(), Files.readString(directory.startedWith()), Owner.PRIVATE);
            }
            Fields fields = new Fields()
                    .with("ready", isReady)
                    .with("backup", hasBackup)
                    .with("backup-problem", backupProblem);
            directory.owner().write(directory.status(), fields.encode(), Owner.PRIVATE);
        }
    }
}
