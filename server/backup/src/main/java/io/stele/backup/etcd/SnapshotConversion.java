package io.stele.backup.etcd;

import io.stele.backup.snapshot.SteleSnapshotSource;
import io.stele.index.AbsentKeyIndex;
import io.stele.index.KeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.layout.Slice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Converts a Stele snapshot file to an etcd snapshot file. The state is first loaded into a scratch page store beside
 * the output, which verifies it as a restore does.
 */
public final class SnapshotConversion {
    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long MEGABYTE = 1_000_000;

    private final Consumer<String> progress;
    private final Consumer<String> warnings;
    private long reportedNs = System.nanoTime();

    /** {@code warnings} gets a line for each thing that etcd will not have, or cannot use as it is. */
    public SnapshotConversion(Consumer<String> progress, Consumer<String> warnings) {
        this.progress = progress;
        this.warnings = warnings;
    }

    /** Opens the input of {@link #toEtcd}. */
    public static SnapshotReader open(Path input) {
        if (EtcdSnapshot.recognizes(input)) {
            throw new SnapshotException(input + " is already an etcd snapshot");
        }
        return SnapshotReader.stream(input);
    }

    /** The output appears only when it is complete and durable. It must not exist yet. */
    public void toEtcd(SnapshotReader snapshot, Path output) {
        try (ScratchDirectory scratch = ScratchDirectory.beside(output)) {
            String contents = convert(snapshot, scratch);
            scratch.publish();
            progress.accept("wrote " + output + ": " + contents);
        } catch (IOException e) {
            throw new SnapshotException("cannot write " + output + ": " + e, e);
        }
    }

    private String convert(SnapshotReader snapshot, ScratchDirectory scratch) throws IOException {
        try (PageStore store = PageStore.open(scratch.files(), new PageStoreContext());
                KeyIndex index = new AbsentKeyIndex()) {
            long entryCount = snapshot.header().entryCount();
            new SteleSnapshotSource(snapshot)
                    .load(store, loaded -> report(() -> "loaded " + loaded + " of " + entryCount + " entries"));
            StateMachine machine = new StateMachine(store, index, new MachineLimits());
            try (EtcdExport export = new EtcdExport(machine, store.pin(), warnings);
                    FileChannel file = scratch.createOutput()) {
                write(export, file);
                return export.contents();
            }
        }
    }

    private void write(EtcdExport export, FileChannel file) throws IOException {
        Supplier<String> state = () -> export.remainingBytes() == 0
                ? "measured " + export.versionCount() + " key versions"
                : "wrote " + export.versionCount() + " key versions, " + export.remainingBytes() / MEGABYTE
                        + " MB remaining";
        while (!export.isDone()) {
            report(state);
            Slice piece = export.nextPiece();
            ByteBuffer bytes = ByteBuffer.wrap(piece.buffer().byteArray(), piece.offset(), piece.length());
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        }
        file.force(true);
    }

    private void report(Supplier<String> line) {
        long nowNs = System.nanoTime();
        if (nowNs - reportedNs >= PROGRESS_NS) {
            reportedNs = nowNs;
            progress.accept(line.get());
        }
    }
}
