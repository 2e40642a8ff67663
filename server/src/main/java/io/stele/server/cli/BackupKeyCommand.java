package io.stele.server.cli;

import io.stele.backup.BackupException;
import io.stele.backup.IoFailures;
import io.stele.backup.pack.KeyFile;
import io.stele.server.config.ConfigException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele backup key}: creates and changes the file for {@code --backup-key-file}. */
@Command(
        name = "key",
        mixinStandardHelpOptions = true,
        description = {
            "Create or change a key file, and print the IDs of its keys. The primary key encrypts.",
            "  create FILE      Write a new file with one key.",
            "  list FILE        Change nothing.",
            "  add FILE         Add a key that does not encrypt yet.",
            "  promote FILE ID  Make a key the primary, once every member has it.",
            "  rotate FILE      Add and promote, if all members read this one file.",
            "  remove FILE ID   Delete a key. What it encrypted becomes unreadable."
        })
final class BackupKeyCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "ACTION", description = "One of the above.")
    private String action;

    @Parameters(index = "1", paramLabel = "FILE", description = "The key file.")
    private Path path;

    @Parameters(index = "2", arity = "0..1", paramLabel = "ID", description = "The ID of a key.")
    private String id;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (!action.matches(id == null ? "create|list|add|rotate" : "promote|remove")) {
            throw new ConfigException("expected create, list, add or rotate FILE, or promote or remove FILE ID");
        }
        try {
            KeyFile keys = action.equals("create") ? KeyFile.create(path) : KeyFile.read(path);
            switch (action) {
                case "add" -> keys.add();
                case "promote" -> keys.promote(id);
                case "rotate" -> keys.promote(keys.add());
                case "remove" -> keys.remove(id);
                default -> {}
            }
            PrintWriter out = spec.commandLine().getOut();
            for (String each : keys.ids()) {
                out.println(each + (each.equals(keys.primaryId()) ? " primary" : ""));
            }
            out.flush();
        } catch (IOException e) {
            throw new BackupException(IoFailures.describe(e), e);
        }
        return 0;
    }
}
