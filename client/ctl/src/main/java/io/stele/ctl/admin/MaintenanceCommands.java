package io.stele.ctl.admin;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.Alarm;
import io.stele.client.AlarmResult;
import io.stele.client.DowngradeResult;
import io.stele.client.MaintenanceClient;
import io.stele.client.SnapshotResult;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.Octets;
import io.stele.protocol.DurableFiles;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.protocol.snapshot.SnapshotSummary;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** The commands alarm list and disarm, snapshot save and status, defrag and downgrade. */
public final class MaintenanceCommands {
    private static final String UNFINISHED = ".part";

    /** A snapshot holds all keys and the password hashes. */
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private static final long PROGRESS_BYTES = 64L * 1024 * 1024;

    private MaintenanceCommands() {}

    public static int alarmList(Invocation invocation) {
        invocation.requireArguments(0, "alarm list command accepts no arguments");
        invocation.format().alarms(await(invocation.client().maintenance().alarms()));
        return 0;
    }

    /** Disarms all alarms. */
    public static int alarmDisarm(Invocation invocation) {
        invocation.requireArguments(0, "alarm disarm command accepts no arguments");
        OutputFormat format = invocation.format();
        MaintenanceClient member = invocation.client().maintenance();
        AlarmResult last = await(member.alarms());
        List<Alarm> lifted = new ArrayList<>();
        for (Alarm alarm : last.alarms()) {
            last = await(member.disarm(alarm));
            lifted.addAll(last.alarms());
        }
        format.alarms(new AlarmResult(last.header(), lifted));
        return 0;
    }

    /** Writes a snapshot into a file, and syncs it. */
    @FunctionalInterface
    interface Download {
        void into(Path file) throws IOException;
    }

    public static int snapshotSave(Invocation invocation) {
        Path file = file(invocation, "snapshot save");
        if (invocation.endpoints().size() != 1) {
            throw Invocation.badArguments("snapshot must be requested to one selected node, not multiple "
                    + String.join(" ", invocation.endpoints()));
        }
        publish(file, unfinished -> save(invocation, unfinished));
        invocation.console().println("Snapshot saved at " + Octets.utf8(file.toString()));
        return 0;
    }

    /** The file gets its name only when it is complete, verified and synced. */
    static void publish(Path file, Download download) {
        Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
        try {
            download.into(unfinished);
            if (EtcdSnapshot.matches(unfinished)) {
                EtcdSnapshot.verify(unfinished);
            } else {
                SnapshotReader.open(unfinished, true).close();
            }
            DurableFiles.rename(unfinished, file);
        } catch (IOException | UncheckedIOException e) {
            throw new CliException(CliException.IO, Octets.utf8("cannot write " + unfinished + ": " + reason(e)));
        } catch (SnapshotException e) {
            throw new CliException(CliException.ERROR, Octets.utf8(e.getMessage()));
        } finally {
            unfinished.toFile().delete(); // already renamed, or incomplete
        }
    }

    /** For the two most common failures, Java's message is only the file's name. */
    private static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        if (e instanceof AccessDeniedException) {
            return "Permission denied";
        }
        return e instanceof FileSystemException failed && failed.getReason() != null
                ? failed.getReason()
                : e.getMessage();
    }

    private static void save(Invocation invocation, Path unfinished) throws IOException {
        Files.deleteIfExists(unfinished); // a leftover file may have wider permissions
        Files.createFile(unfinished, OWNER_ONLY);
        try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
            AtomicLong written = new AtomicLong();
            AtomicReference<IOException> unwritable = new AtomicReference<>();
            CompletableFuture<SnapshotResult> all = invocation
                    .client()
                    .maintenance()
                    .snapshot((buffer, offset, length, remaining) -> {
                        byte[] bytes = new byte[length];
                        buffer.getBytes(offset, bytes);
                        try {
                            out.write(bytes);
                        } catch (IOException e) {
                            unwritable.set(e);
                            throw new UncheckedIOException(e);
                        }
                        long total = written.addAndGet(length);
                        if (total % PROGRESS_BYTES < length && remaining > 0) {
                            invocation
                                    .console()
                                    .complain(total / 1_000_000 + " MB, about " + remaining / 1_000_000
                                            + " MB remaining");
                        }
                    });
            try {
                await(all);
            } catch (CliException e) {
                if (unwritable.get() != null) {
                    throw unwritable.get();
                }
                throw e;
            }
            out.getFD().sync();
        }
    }

    public static int snapshotStatus(Invocation invocation) {
        String format = invocation.text(Invocation.WRITE_OUT);
        if (!SnapshotSummary.FORMATS.contains(format)) {
            invocation.anyFormat(); // throws an error that lists the valid formats
        }
        try {
            for (String line :
                    SnapshotSummary.of(file(invocation, "snapshot status")).lines(format)) {
                invocation.console().println(line);
            }
        } catch (SnapshotException e) {
            throw new CliException(CliException.ERROR, Octets.utf8(e.getMessage()));
        }
        return 0;
    }

    private static Path file(Invocation invocation, String command) {
        return Path.of(Octets.text(invocation.argument(command + " expects one argument")));
    }

    public static int defrag(Invocation invocation) {
        List<String> endpoints = EndpointCommands.endpoints(invocation);
        int exitCode = 0;
        for (String endpoint : endpoints) {
            long beginNs = System.nanoTime();
            try {
                await(invocation
                        .connection(List.of(endpoint))
                        .client()
                        .maintenance()
                        .defragment());
                invocation.console().println("Finished defragmenting etcd member[" + endpoint + "]. " + took(beginNs));
            } catch (CliException e) {
                exitCode = CliException.ERROR;
                invocation
                        .console()
                        .complain("Failed to defragment etcd member[" + endpoint + "]. " + took(beginNs) + ". ("
                                + e.getMessage() + ")");
            }
        }
        return exitCode;
    }

    private static String took(long beginNs) {
        return "took " + GoNumber.formatDuration(System.nanoTime() - beginNs);
    }

    public static int downgradeValidate(Invocation invocation) {
        return downgrade(invocation, DowngradeAction.VALIDATE, "validate", target(invocation));
    }

    public static int downgradeEnable(Invocation invocation) {
        return downgrade(invocation, DowngradeAction.ENABLE, "enable", target(invocation));
    }

    public static int downgradeCancel(Invocation invocation) {
        return downgrade(invocation, DowngradeAction.CANCEL, "cancel", "");
    }

    private static int downgrade(Invocation invocation, DowngradeAction action, String verb, String target) {
        OutputFormat format = invocation.format();
        DowngradeResult reply = await(invocation.client().maintenance().downgrade(action.value(), target));
        format.downgraded(
                reply, "Downgrade " + verb + " success, cluster version " + Octets.utf8(reply.clusterVersion()));
        return 0;
    }

    private static String target(Invocation invocation) {
        if (invocation.arguments().isEmpty()) {
            throw Invocation.badArguments("TARGET_VERSION not provided");
        }
        return invocation.argument("too many arguments");
    }
}
