package io.stele.backup.etcd;

import io.stele.machine.MachineFixture;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;

/** Loads etcd snapshot files into a state machine. */
final class EtcdFiles {
    private EtcdFiles() {}

    /** The snapshot that {@link EtcdSnapshotTest} describes. */
    static byte[] savedByEtcd() throws IOException {
        try (InputStream in = new GZIPInputStream(EtcdFiles.class.getResourceAsStream("etcd-3.4.db.gz"))) {
            return in.readAllBytes();
        }
    }

    static MachineFixture load(Path file, boolean checksHash) {
        try (EtcdSnapshot snapshot = EtcdSnapshot.open(file, checksHash, line -> {})) {
            MachineFixture state = new MachineFixture();
            state.store().expectBulkLoad(); // as a restore does
            snapshot.load(state.store());
            state.checkpointAndRestart();
            state.settle();
            state.check();
            return state;
        }
    }

    static List<Reply.Pair> get(MachineFixture state, String key, long revision) {
        return ((Reply.Range) state.ask(Request.rangeAt(key, "", revision))).pairs();
    }
}
