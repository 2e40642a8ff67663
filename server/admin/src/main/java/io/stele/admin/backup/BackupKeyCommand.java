package io.stele.admin.backup;

import io.stele.admin.ExitCode;
import io.stele.admin.files.OutputFile;
import io.stele.backup.BackupException;
import io.stele.backup.IoFailures;
import io.stele.backup.KeyRing;
import io.stele.backup.destination.BackupStores;
import io.stele.backup.destination.KeyUse;
import io.stele.backup.pack.KeyFile;
import io.stele.backup.restore.Times;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele backup key}: creates and changes the file for {@code --backup-key-file}. */
@Command(
        name = "key",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Create or change a key file, and print the IDs of its keys. The primary key encrypts.",
            "  create FILE      Write a new file with one key.",
            "  list FILE        Change nothing.",
            "  add FILE         Add a key that does not encrypt yet.",
            "  promote FILE ID  Make a key the primary, once every member has it.",
            "  rotate FILE      Add and promote, if all members read this one file.",
            "  status FILE      Say which keys --backup-dir still needs, and what to store off site.",
            "  remove FILE ID   Delete a key, unless --backup-dir still needs it."
        })
final class BackupKeyCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "ACTION", description = "One of the above.")
    private String action;

    @Parameters(index = "1", paramLabel = "FILE", description = "The key file.")
    private Path path;

    @Parameters(index = "2", arity = "0..1", paramLabel = "ID", description = "The ID of a key.")
    private String id;

    @Option(
            names = "--backup-dir",
            paramLabel = "DIR",
            description = "For status and remove: the backup directory, or s3://BUCKET/PREFIX.")
    private String destination;

    @Mixin
    private BackupAccess access;

    @Option(names = "--force", description = "Remove a key even if the files that need it become unreadable.")
    private boolean isForced;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (!action.matches(id == null ? "create|list|add|rotate|status" : "promote|remove")) {
            throw new ConfigException(
                    "expected create, list, add, rotate or status FILE, or promote or remove FILE ID");
        }
        if (id != null && !id.matches("\\d{1,10}")) {
            throw new ConfigException("ID must be a number from 'stele backup key list'");
        }
        if (action.equals("status") && destination == null) {
            throw new ConfigException("status needs --backup-dir");
        }
        try (LongTask task = new LongTask(spec.commandLine())) {
            KeyFile keys = action.equals("create")
                    ? OutputFile.create(path, KeyFile::create)
                    : KeyFile.read(path, BackupAccess.KEYS);
            if (action.equals("status")) {
                return status(keys, use(task), task);
            }
            String nextStep = change(keys, task);
            for (String each : keys.ids()) {
                task.print(each + (each.equals(keys.primaryId()) ? " primary" : ""));
            }
            if (nextStep != null) {
                task.warn(nextStep);
            }
        } catch (IOException e) {
            throw new BackupException(IoFailures.describe(e), e);
        }
        return 0;
    }

    /** Returns what the operator has to do next, or null. */
    private String change(KeyFile keys, LongTask task) throws IOException {
        String whenOldKeyCanGo = "'stele backup key status " + path + " --backup-dir DIR' says when the old key can go";
        return switch (action) {
            case "create" -> "store a copy of " + path + " off site: nothing restores without it";
            case "add" ->
                "replace the off-site copy of " + path + " and the copy on every member, then run 'stele"
                        + " backup key promote " + path + " " + keys.add() + "'";
            case "promote" -> {
                keys.promote(id);
                yield "copy " + path + " to every member. The off-site copy must have key " + id + ", or it cannot"
                        + " restore new writes. " + whenOldKeyCanGo;
            }
            case "rotate" -> {
                keys.promote(keys.add());
                yield "replace the off-site copy of " + path + " now: it cannot restore new writes. " + whenOldKeyCanGo;
            }
            case "remove" -> remove(keys, task);
            default -> null;
        };
    }

    private String remove(KeyFile keys, LongTask task) throws IOException {
        boolean isChecked = destination != null && !isForced && !id.equals(keys.primaryId());
        KeyUse.Need file = isChecked ? use(task).newestNeedOf(id) : null;
        if (file != null) {
            throw new BackupException(
                    "key " + id + " was not removed: it is " + neededBy(file) + "; --force removes it anyway");
        }
        keys.remove(id);
        return (isChecked ? "" : "no backup was checked for files that need key " + id + "; ")
                + "keep the previous off-site copy of " + path + " for as long as you keep older copies of the backup";
    }

    private KeyUse use(LongTask task) throws IOException {
        BackupStores stores = access.stores(destination, path.toString());
        return new KeyUse(stores.forReading(access.open(stores, false, task), false, task::warn), task, task::warn);
    }

    private int status(KeyFile keys, KeyUse use, LongTask task) {
        KeyRing ring = keys.ring();
        Set<String> all = new LinkedHashSet<>(ring.ids());
        all.addAll(use.neededIds());
        List<String> offSite = new ArrayList<>();
        for (String each : all) {
            KeyUse.Need file = use.newestNeedOf(each);
            boolean canGo = file == null && ring.isRetired(each);
            task.print(each + " " + (canGo ? "can be removed: no file needs it" : stateOf(each, ring, file)));
            if (!canGo) {
                offSite.add(each);
            }
        }
        task.print("the off-site copy of " + path + " must have " + (offSite.size() == 1 ? "key " : "keys ")
                + String.join(", ", offSite));
        return all.size() == ring.ids().size() ? 0 : ExitCode.FAILED;
    }

    private String stateOf(String key, KeyRing ring, KeyUse.Need file) {
        if (!ring.ids().contains(key)) {
            return "is missing from " + path + ", but is " + neededBy(file);
        }
        if (key.equals(ring.primary())) {
            return "primary: " + (file == null ? "no member has used it yet" : neededBy(file));
        }
        if (file == null) {
            return "is not promoted yet";
        }
        return "must stay: it is " + neededBy(file)
                + "; retention deletes them --backup-retention after the next snapshot, and 'stele backup prune' those"
                + " of an old timeline";
    }

    private static String neededBy(KeyUse.Need newest) {
        String files = newest.timeMs() == 0 ? "an idle mark" : "files up to " + Times.format(newest.timeMs());
        return "needed by " + files + " in series " + newest.series();
    }
}
