package io.stele.admin.backup;

import io.stele.backup.etcd.ScratchDirectory;
import io.stele.index.AbsentKeyIndex;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MachineLimits;
import io.stele.node.log.NodeIdentity;
import io.stele.node.snapshot.PinnedState;
import io.stele.node.snapshot.SnapshotStream;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotHeader;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.layout.Slice;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes the last checkpoint of a page file as a snapshot file. It works on a copy, so the page file stays unchanged.
 */
public final class SnapshotSalvage {
    /** A page file names neither its cluster nor its member. */
    private static final NodeIdentity UNKNOWN = new NodeIdentity(0, 0);

    private SnapshotSalvage() {}

    public static InputStream open(Path pageFile) throws IOException {
        if (!Files.isRegularFile(pageFile)) {
            throw new SnapshotException(pageFile + " is not a file");
        }
        return Files.newInputStream(pageFile);
    }

    /** The output appears only when it is complete and durable. It must not exist yet. */
    public static SnapshotHeader write(Path pageFile, InputStream content, Path output) {
        try (ScratchDirectory scratch = ScratchDirectory.beside(output);
                PageStore store = PageStore.open(scratch.filesWith(content), new PageStoreContext());
                FileChannel file = scratch.createOutput()) {
            StateMachine machine = new StateMachine(store, new AbsentKeyIndex(), new MachineLimits());
            PinnedState state = new PinnedState(UNKNOWN, machine, store.pin());
            try (SnapshotStream stream = new SnapshotStream(state, store.spaceUsed())) {
                copy(stream, file);
            }
            scratch.publish();
            return state.header();
        } catch (StorageException | IOException e) {
            throw new SnapshotException(
                    "cannot make a snapshot of the page file " + pageFile + ": " + e.getMessage(), e);
        }
    }

    private static void copy(SnapshotStream stream, FileChannel file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SnapshotStream.PIECE_BYTES);
        while (!stream.isDone()) {
            Slice piece = stream.nextPiece();
            piece.buffer().getBytes(piece.offset(), bytes.clear(), piece.length());
            bytes.flip();
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        }
        file.force(true);
    }
}
