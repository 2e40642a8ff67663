package io.stele.admin.cli;

import io.stele.admin.backup.CommandStore;
import io.stele.admin.files.FileAccess;
import io.stele.admin.lifecycle.ReplicaProgress;
import io.stele.server.inquiry.KnownRevision;
import io.stele.settings.ServerConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What {@code stele recover} tells from the member's own disk and backup. */
final class RecoveryNotes {
    static final String DRY_RUN =
            "Change nothing. Print each member's state, what would be lost, and the command to run.";

    private RecoveryNotes() {}

    static List<String> of(ServerConfig config, boolean isReplica) throws IOException {
        List<String> notes = new ArrayList<>();
        if (isReplica) {
            notes.add(FileAccess.use(config.dataDirectory(), data -> new ReplicaProgress(data).describe()));
        }
        long backedUp = new KnownRevision(config)
                .readBackup(stores -> new CommandStore(stores.destination(false), stores.directory()))
                .await();
        long stored = backedUp > 0 ? new KnownRevision(config).readDisks().await() : 0;
        if (backedUp > stored) {
            notes.add("The backup is newer: it has revision " + backedUp + ", and this member at most " + stored
                    + ". 'stele restore' may lose fewer writes; 'stele backup list' shows whether that revision is"
                    + " this cluster's.");
        }
        return notes;
    }
}
